package dev.memdi.edge.http.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DOUBLE;

import com.sun.management.ThreadMXBean;
import dev.memdi.edge.http.HttpEdgeFixture;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class ClusterRoutesTest extends HttpEdgeFixture {

  @Test
  void statusDescribesThisNode() {
    get("/status")
        .isJson(
            200,
            "{\"node\":\"n1\",\"incarnation\":\"feed\",\"version\":\"0.1.0\",\"uptimeMillis\":1234,"
                + "\"ready\":true,\"readiness\":\"serving\",\"shards\":[{\"shard\":0,\"keyspace\":\"default\","
                + "\"role\":\"leader\",\"recall\":\"complete\",\"term\":3,"
                + "\"votedFor\":{\"node\":\"n1\",\"incarnation\":\"feed\"},"
                + "\"leader\":{\"node\":\"n1\",\"incarnation\":\"feed\"},"
                + "\"commitIndex\":41,\"appliedIndex\":40,\"lastIndex\":42,\"keys\":7,\"peers\":["
                + "{\"node\":\"n1\",\"incarnation\":\"feed\",\"voter\":true,\"lag\":0},"
                + "{\"node\":\"n2:25521\",\"incarnation\":\"ffffffffffffffff\",\"voter\":false,"
                + "\"lag\":null}]}],\"memory\":{\"used\":1200,\"limit\":5000}}");
  }

  @Test
  void theClusterIsItsNodesAndItsShards() {
    get("/cluster")
        .isJson(
            200,
            "{\"nodes\":[{\"node\":\"n1\",\"incarnation\":\"feed\",\"address\":\"127.0.0.1:25521\","
                + "\"http\":\"127.0.0.1:3001\",\"state\":\"up\",\"reachable\":true},"
                + "{\"node\":\"n2:25521\",\"incarnation\":\"ffffffffffffffff\","
                + "\"address\":\"127.0.0.1:25522\",\"http\":null,\"state\":\"leaving\","
                + "\"reachable\":false}],\"shards\":[{\"shard\":0,\"keyspace\":\"default\","
                + "\"leader\":{\"node\":\"n1\",\"incarnation\":\"feed\"},\"term\":3,"
                + "\"commitIndex\":41,\"replicas\":[{\"node\":\"n2:25521\","
                + "\"incarnation\":\"ffffffffffffffff\",\"voter\":false,\"lag\":null}]}]}");
  }

  @Test
  void loadHasEachNode() {
    get("/cluster/load")
        .isJson(
            200,
            """
            {"nodes":[{"node":"n1","seconds":2.0,"requestsPerSecond":1250.5,"latencyMillis":{"median":0.416,"p99":3.072},
            "processors":0.35,"heap":{"used":40000,"limit":90000},"memory":{"used":1200,"limit":5000},"disk":900,"leads":[{"shard":0,"keys":7,"bytes":800}]},
            {"node":"n2:25521","seconds":1.0,"requestsPerSecond":0.0,"latencyMillis":{"median":null,"p99":null},
            "processors":0.0,"heap":{"used":0,"limit":0},"memory":{"used":0,"limit":0},"disk":0,"leads":[]}]}\
            """
                .replace("\n", ""));
  }

  @Test
  void lostWritesAndSilentNodesAreListed() {
    get("/cluster/losses")
        .isJson(
            200,
            "{\"nodes\":[{\"node\":\"n1\",\"incarnation\":\"feed\",\"lost\":1,\"dropped\":0,"
                + "\"writes\":[{\"shard\":0,\"keyspace\":\"default\",\"key\":\"color\",\"revision\":17,\"state\":\"lost\",\"removedAt\":\"2023-11-14T22:13:20Z\",\"why\":\"n1"
                + " leads\"},"
                + "{\"shard\":0,\"keyspace\":\"default\",\"keyBase64\":\"/w==\",\"revision\":18,\"state\":\"undecided\",\"removedAt\":\"2023-11-14T22:13:20.001Z\",\"why\":\"a"
                + " snapshot may hold it\"}]}],"
                + "\"silent\":[{\"node\":\"n2:25521\",\"incarnation\":\"ffffffffffffffff\"}]}");
    administration.silent = true;
    get("/cluster/losses").isProblem(503, "unavailable", "refused", "no cluster yet");
  }

  @Test
  void replicaIsMovedAndTheMoveCancelled() {
    post("/cluster/moves?shard=0&from=n1&to=n2:25521", "")
        .isJson(202, "{\"message\":\"shard 0 moves from n1 to n2:25521\"}");
    get("/cluster/moves")
        .isJson(
            200,
            "{\"moves\":[{\"shard\":0,\"keyspace\":\"default\",\"from\":[\"n1\"],"
                + "\"to\":[\"n2:25521\"],\"lag\":1200,\"why\":\"drain\",\"percent\":40,"
                + "\"copied\":320,\"bytes\":800,\"bytesPerSecond\":160,"
                + "\"waitsFor\":\"the snapshot\"}]}");
    post("/cluster/moves?shard=7&from=n1&to=n2:25521", "")
        .isProblem(404, "not-found", "refused", "there is no shard 7");
    post("/cluster/moves?from=n1&to=n2", "").isProblem(400, "invalid", "refused", "'shard'");
    post("/cluster/moves?shard=0&from=n1", "").isProblem(400, "invalid", "refused", "'to'");
  }

  @Test
  void aSettingIsCheckedAndChangedForTheCluster() {
    String timeout = "/cluster/settings/memdi.requests.timeout";
    get("/cluster/settings")
        .isJson(
            200,
            "{\"settings\":[{\"key\":\"memdi.requests.timeout\",\"value\":\"9s\","
                + "\"differing\":[{\"node\":\"n2:25521\",\"value\":\"7s\"}]}]}");
    put(timeout, "8s\n")
        .isJson(202, "{\"message\":\"memdi.requests.timeout = 8s for the cluster\"}");
    put(timeout, "61s").isProblem(400, "invalid", "refused", "at most 1 minute");
    put("/cluster/settings/memdi.raft.lease", "1s")
        .isProblem(400, "invalid", "refused", "can't change while nodes run");
    delete(timeout)
        .isJson(202, "{\"message\":\"memdi.requests.timeout = default for the cluster\"}");
    delete("/cluster/settings/memdi.limits.scan")
        .isProblem(404, "not-found", "refused", "is not set for the cluster");
  }

  @Test
  void theOperationsOfTheClusterAreListedFromARevisionOn() {
    get("/cluster/operations")
        .isJson(
            200,
            "{\"operations\":[{\"revision\":4,\"at\":\"2023-11-14T22:13:20Z\",\"node\":\"n1\","
                + "\"action\":\"join\",\"target\":\"n2:25521\"},"
                + "{\"revision\":7,\"at\":\"2023-11-14T22:14:20Z\",\"node\":\"n1\",\"user\":\"alice\","
                + "\"action\":\"remove-node\",\"target\":\"n2:25521\"}],\"next\":8}");
    get("/cluster/operations?from=8").isJson(200, "{\"operations\":[],\"next\":8}");
    administration.silent = true;
    get("/cluster/operations").isProblem(503, "unavailable", "refused", "no catalog yet");
  }

  @Test
  void shardOfAKeyIsReturned() {
    get("/cluster/shards?key=%7Bc%7Dat")
        .isJson(
            200,
            "{\"shard\":0,\"keyspace\":\"default\",\"leader\":{\"node\":\"n1\",\"incarnation\":\"feed\"},\"term\":3,"
                + "\"commitIndex\":41,\"replicas\":[{\"node\":\"n2:25521\","
                + "\"incarnation\":\"ffffffffffffffff\",\"voter\":false,\"lag\":null}]}");
    get("/cluster/shards?key=a")
        .isJson(
            200,
            "{\"shard\":1,\"keyspace\":\"default\",\"leader\":null,\"term\":0,\"commitIndex\":0,\"replicas\":[]}");
    get("/cluster/shards").isProblem(400, "invalid", "refused", "'key' is missing");
    get("/cluster/shards?key=").isProblem(400, "invalid", "refused", "the key is empty");
  }

  @Test
  void leadershipIsTransferred() {
    post("/cluster/shards/0/leader?node=n1", "")
        .isJson(202, "{\"message\":\"n1 already leads shard 0\"}");
    post("/cluster/shards/9/leader?node=n1", "")
        .isProblem(404, "not-found", "refused", "there is no shard 9");
    post("/cluster/shards/0/leader?node=n2%3A25521", "")
        .isProblem(409, "impossible", "refused", "a learner");
    post("/cluster/shards/x/leader?node=n1", "")
        .isProblem(400, "invalid", "refused", "'x' is not the number of a shard");
    post("/cluster/shards/0/leader", "").isProblem(400, "invalid", "refused", "'node' is missing");
  }

  @Test
  void aNodeIsRemoved() {
    delete("/cluster/nodes/n2:25521")
        .isJson(202, "{\"message\":\"1 of 2 shards still have n2:25521\"}");
    delete("/cluster/nodes/n2%3a25521").is(202);
    delete("/cluster/nodes/n3").isProblem(404, "not-found", "refused", "there is no node n3");
    delete("/cluster/nodes/n2:25521?gone=true")
        .isJson(202, "{\"message\":\"n2:25521 is marked as down\"}");
    delete("/cluster/nodes/n2:25521?gone=false")
        .isJson(202, "{\"message\":\"1 of 2 shards still have n2:25521\"}");
    delete("/cluster/nodes/n2:25521?gone=yes")
        .isProblem(400, "invalid", "refused", "gone: 'yes' is not true or false");
  }

  @Test
  void unresponsiveClusterIsReported() {
    administration.silent = true;
    get("/status?timeout=1ms").isProblem(503, "unavailable", "refused", "not within 1ms");
    get("/cluster")
        .isProblem(503, "unavailable", "refused", "the cluster did not answer: no cluster yet");
    post("/cluster/shards/0/leader?node=n1&timeout=1ms", "")
        .isProblem(504, "unknown", "unknown", "not within 1ms");
  }

  @Test
  void aNodeLivesBeforeItIsReady() {
    administration.ready = false;
    get("/health/live").isJson(200, "{\"status\":\"live\"}");
    get("/health/ready").isProblem(503, "not-ready", "refused", "shard 0 has no leader");
    get("/health").is(503);
    administration.ready = true;
    get("/health").isJson(200, "{\"status\":\"ready\"}");
    get("/health/ready").isJson(200, "{\"status\":\"ready\"}");
    get("/health/ready?ignore=majority-lost").isJson(200, "{\"status\":\"ready\"}");
    get("/health/ready?ignore=all").is(400);
    get("/health/serving?keyspace=default").isJson(200, "{\"status\":\"serving\"}");
    administration.silent = true;
    get("/health/ready?timeout=1ms").isProblem(503, "not-ready", "refused", "did not answer");
  }

  @Test
  void metricsCountRequestsByRouteAndOutcome() {
    put("/kv/a", "1").is(201);
    put("/kv/a", "1", "If-None-Match", "*").is(412);
    get("/nowhere").is(404);

    Answer metrics = get("/metrics").is(200);
    assertThat(metrics.header("Content-Type")).startsWith("text/plain; version=0.0.4");
    assertThat(metrics.text())
        .contains("method=\"PUT\",outcome=\"done\",route=\"/kv/{key}\"")
        .contains("method=\"PUT\",outcome=\"condition-failed\",route=\"/kv/{key}\"")
        .contains("method=\"none\",outcome=\"no-such-route\",route=\"none\"")
        .contains("memdi_http_watches");
  }

  @Test
  void firstScrapeHasTheBytesThatWereAllocatedBeforeIt() {
    long earlier =
        ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
    String name = "jvm_gc_memory_allocated_bytes_total ";
    assertThat(get("/metrics").text().lines().filter(line -> line.startsWith(name)))
        .singleElement()
        .extracting(line -> Double.parseDouble(line.substring(name.length())), DOUBLE)
        .isGreaterThanOrEqualTo(earlier);
  }

  @Test
  void metersOfOthersAreServedToo() {
    meters.counter("memdi.test.things").increment(3);
    assertThat(get("/metrics").text()).contains("memdi_test_things_total 3.0");
  }
}
