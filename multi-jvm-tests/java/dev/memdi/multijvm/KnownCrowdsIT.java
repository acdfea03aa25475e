package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdGenerator.GET;
import static dev.memdi.multijvm.CrowdGenerator.KEYS;
import static dev.memdi.multijvm.CrowdGenerator.MGET;
import static dev.memdi.multijvm.CrowdGenerator.PUBLISH;
import static dev.memdi.multijvm.CrowdGenerator.SET;
import static dev.memdi.multijvm.CrowdGenerator.SUBSCRIBE;
import static dev.memdi.multijvm.CrowdSocket.OK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.multijvm.Crowd.Form;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Layout;
import dev.memdi.multijvm.Crowd.Protocol;
import dev.memdi.multijvm.Crowd.Reading;
import dev.memdi.multijvm.CrowdCall.Data;
import dev.memdi.multijvm.CrowdCall.Template;
import dev.memdi.multijvm.CrowdCluster.Shape;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Chosen crowds at three nodes. */
@Tag("long")
class KnownCrowdsIT extends ServingCrowds {
  private static final Shape THREE_NODES = new Shape(3, HEAP_MIB, true);

  @Test
  void concurrentLargeWritesAllSucceed() throws Exception {
    Group writers = Group.of(150, SET, MIB).times(2);
    assertAnswers(THREE_NODES, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 54, writers), 300, OK);
  }

  @Test
  void concurrentLargeWritesOverGrpcEndNoNode() throws Exception {
    Crowd crowd =
        Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 54, Group.of(150, SET, MIB).over(Protocol.GRPC));
    on(
        THREE_NODES,
        test,
        nodes -> CrowdRun.serve(nodes, test, crowd.atOneNode(), Duration.ofSeconds(8)));
  }

  @Test
  @Tag("soak")
  void largeWritesAtManyShardsDoNotCongestTheLinks() throws Exception {
    Template set = new Template(Data.NONE, "SET <own> <value>");
    Group writers = Group.of(1000, set, 1_044_298).times(2).thatRead(Reading.NEVER);
    Crowd crowd = Crowd.of(Layout.EIGHT_SHARDS_ON_DISK, 95, writers).with(Crowd.Event.SNAPSHOT);
    on(
        new Shape(3, HEAP_MIB, false),
        test,
        nodes -> CrowdRun.serve(nodes, test, crowd, Duration.ofSeconds(7)));
  }

  @Test
  void concurrentCopiesSucceedOrFindTheNodesFull() throws Exception {
    Group copiers = Group.of(60, new Template(Data.STRING, "COPY <data> <own>"), 8 * MIB);
    assertAnswers(THREE_NODES, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 0, copiers), 60, OK, "OOM");
  }

  @Test
  void largestWritesOfAllProtocolsEndNoNode() throws Exception {
    int bytes = 11_000_000; // about the most that memdi.limits.command-memory admits at this fill
    Crowd crowd =
        Crowd.of(
            Layout.EIGHT_SHARDS_ON_DISK,
            67,
            Group.of(3, SET, 16_000_000),
            Group.of(3, SET, bytes),
            Group.of(3, SET, bytes).over(Protocol.HTTP),
            Group.of(3, SET, bytes).over(Protocol.GRPC),
            Group.of(3, SET, bytes).over(Protocol.JAVA),
            Group.of(3, new Template(Data.NONE, "ZINCRBY <own> 1 <value>"), 6_800_000),
            Group.of(3, new Template(Data.NONE, "MSET <key> <half> <own> <half>"), 6_700_000));
    on(THREE_NODES, test, nodes -> CrowdRun.serve(nodes, test, crowd, Duration.ofSeconds(15)));
  }

  @Test
  void readersAreServedBesideClientsThatNeverRead() throws Exception {
    Crowd crowd =
        Crowd.of(
            Layout.ONE_SHARD_IN_MEMORY,
            60,
            Group.of(200, GET, MIB).thatRead(Reading.NEVER),
            Group.of(8, GET, 8 * MIB).over(Protocol.HTTP).thatRead(Reading.NEVER),
            Group.of(20, SUBSCRIBE, 0).thatRead(Reading.NEVER),
            Group.of(1, PUBLISH, 100_000).times(200),
            Group.of(20, GET, 8 * MIB),
            Group.of(1, GET, 200_000).in(Form.PIPELINE, 1000),
            Group.of(50, new Template(Data.LIST, "LRANGE <data> 0 -1"), 5_000_000));
    assertAnswers(THREE_NODES, crowd.atOneNode(), 1270, OK);

    StringBuilder logs = new StringBuilder();
    long disconnects = 0;
    for (Node node : running.orElseThrow().nodes) {
      logs.append(node.said());
      disconnects += CrowdCluster.metric(node, "memdi_client_memory_disconnects_total");
    }
    assertThat(disconnects).isPositive();
    assertThat(logs)
        .contains("disconnected the slow Redis client", "disconnected the slow HTTP client");
  }

  @Test
  void watchersOfLargeWritesEndNoNode() throws Exception {
    Template watch = new Template(Data.NONE, CrowdCall.WATCH_CHANGES);
    Crowd crowd =
        Crowd.of(
            Layout.EIGHT_SHARDS_IN_MEMORY,
            60,
            Group.of(150, watch, 0).over(Protocol.HTTP),
            Group.of(150, watch, 0).over(Protocol.HTTP).thatRead(Reading.NEVER),
            Group.of(2, SET, MIB).times(20));
    on(
        THREE_NODES,
        test,
        nodes -> CrowdRun.serve(nodes, test, crowd.atOneNode(), Duration.ofSeconds(8)));
  }

  @Test
  void largeRepliesOfWritesAndScriptsAreServed() throws Exception {
    Template getEx = new Template(Data.STRING, "GETEX <data> EX 9999");
    Template publish =
        new Template(
            Data.STRING,
            "EVAL return(redis.call('publish','news',redis.call('get',KEYS[1]))) 1 <data>");
    Crowd crowd =
        Crowd.of(
            Layout.EIGHT_SHARDS_IN_MEMORY,
            60,
            Group.of(20, getEx, 8 * MIB),
            Group.of(100, getEx, MIB).in(Form.MULTI, 1),
            Group.of(100, getEx, MIB).in(Form.SCRIPT, 1),
            Group.of(50, publish, MIB).in(Form.PIPELINE, 5));
    assertAnswers(THREE_NODES, crowd.atOneNode(), 470, OK);
  }

  @Test
  void readsOfSeveralShardsAndListsOfKeysAreServed() throws Exception {
    for (Group readers :
        List.of(
            Group.of(200, MGET, 3_200_000),
            Group.of(60, KEYS, 4_000_000),
            Group.of(60, KEYS, 360_000))) {
      Crowd crowd = Crowd.of(Layout.EIGHT_SHARDS_IN_MEMORY, 60, readers);
      assertAnswers(THREE_NODES, crowd.atOneNode(), readers.clients(), OK);
    }

    Group[] fewer = {Group.of(20, MGET, 10 * MIB), Group.of(40, KEYS, 200_000)};
    assertAnswers(THREE_NODES, Crowd.of(Layout.LEADERLESS_IN_MEMORY, 60, fewer), 60, OK);
  }

  @Test
  void readersOfLeaderlessKeyspacesAreServed() throws Exception {
    Group[] readers = {
      Group.of(200, GET, MIB),
      Group.of(20, GET, 8 * MIB),
      Group.of(100, new Template(Data.STRING, "GETEX <data> EX 9999"), MIB)
    };
    for (Layout layout : List.of(Layout.LEADERLESS_IN_MEMORY, Layout.LEADERLESS_WITH_ONE_COPY)) {
      assertAnswers(THREE_NODES, Crowd.of(layout, 0, readers).atOneNode(), 320, OK);
    }
  }
}
