package dev.memdi.edge.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.StoredData;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspace;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.http.InMemoryRouter;
import dev.memdi.routing.Routers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceRoutesTest extends HttpEdgeFixture {
  private final InMemoryRouter cache = InMemoryRouter.cache();

  @Override
  public Routers routers() {
    return new Routers(List.of(router, cache));
  }

  @BeforeEach
  void emptyTheCache() {
    cache.reset();
    administration.stored = Map.of();
  }

  @Test
  void aKeyIsInTheKeyspaceThatIsNamed() {
    put("/kv/a?keyspace=cache", "there").is(201);
    put("/kv/a", "here").is(201);

    assertThat(get("/kv/a?keyspace=cache").text()).isEqualTo("there");
    assertThat(get("/kv/a").text()).isEqualTo("here");
    assertThat(get("/kv/a?keyspace=default").text()).isEqualTo("here");
  }

  @Test
  void requestHasTheDefaultsOfItsKeyspace() {
    put("/kv/a?keyspace=cache", "1").is(201);
    assertThat(cache.lastRequest().ack()).isEqualTo(Ack.LEADER);
    get("/kv/a?keyspace=cache").is(200);
    assertThat(cache.lastRequest().consistency()).isEqualTo(Consistency.LOCAL);
    get("/kv/a?keyspace=cache&read=linearizable").is(200);
    assertThat(cache.lastRequest().consistency()).isEqualTo(Consistency.LINEARIZABLE);
    put("/kv/a", "1").is(201);
    assertThat(router.lastRequest().ack()).isEqualTo(Ack.QUORUM);
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /kv/a",
    "HEAD, /kv/a",
    "PUT, /kv/a",
    "DELETE, /kv/a",
    "POST, /kv/a/incr",
    "POST, /kv/a/append",
    "POST, /kv/a/cas",
    "GET, /kv",
    "GET, /watch",
    "POST, /batch",
    "POST, /mget",
    "POST, /mset",
    "POST, /set/a",
    "GET, /get/a",
    "GET, /cluster/shards"
  })
  void unknownKeyspaceIsNamed(String method, String path) {
    Answer answer =
        send(method, path + "?keyspace=cahce" + (path.endsWith("shards") ? "&key=a" : ""), "");

    if (method.equals("HEAD")) {
      answer.is(400);
    } else {
      answer.isProblem(400, "no-such-keyspace", "refused", "there is no keyspace 'cahce'");
    }
    assertThat(router.requests).isEmpty();
    assertThat(cache.requests).isEmpty();
  }

  @Test
  void aKeysShardHasItsNumberInTheCluster() {
    get("/cluster/shards?keyspace=cache&key=a")
        .isJson(
            200,
            "{\"shard\":4,\"keyspace\":\"cache\",\"leader\":null,\"term\":0,\"commitIndex\":0,"
                + "\"replicas\":[]}");
  }

  @Test
  void aShardIsCopiedByItsNumberInTheCluster() {
    get("/cluster/shards/5/copy").is(200);
    get("/cluster/shards/6/copy").isProblem(404, "not-found", "refused", "there is no shard 6");
  }

  @Test
  void aQuotaIsTakenAwayOnlyByDelete() {
    String quota = "/cluster/keyspaces/orders/quota";
    put(quota + "?bytes=2kB", "")
        .isJson(202, "{\"message\":\"keyspace orders has a quota of 2000 bytes\"}");
    put(quota, "").isProblem(400, "invalid", "refused", "give a limit");
    put(quota + "?bytes=2kB&keys=0", "")
        .isProblem(400, "invalid", "refused", "keys: 0 is no limit: use 1 or more");
    delete(quota).isJson(202, "{\"message\":\"keyspace orders has a quota of 0 bytes\"}");
  }

  @Test
  void listNamesUnusedDataWithItsNodes() {
    StoredData data = new StoredData(List.of("lists"), List.of("carts"));
    administration.stored = Map.of("n1", data, "n2", data, "n3", StoredData.NONE);

    assertThat(get("/cluster/keyspaces").text())
        .contains("],\"unused\":[{\"keyspace\":\"carts\",\"nodes\":[\"n1\",\"n2\"]}]}");
  }

  /** A backup restores what is listed. Without a policy, the cluster's default would apply. */
  @Test
  void explicitNoevictionIsListed() {
    LiveSettings settings = LiveSettings.of(ConfigFactory.empty());
    Keyspace keyspace = settings.get().cluster().keyspaces().inOrder().getFirst();
    assertThat(KeyspaceRoutes.listedEviction(settings, keyspace)).isEmpty();

    var set = new TreeMap<>(Map.of(LiveSettings.evictionKey(keyspace.name()), "noeviction"));
    assertThat(settings.follow(set, List.of(), Map.of())).isEmpty();
    assertThat(KeyspaceRoutes.listedEviction(settings, keyspace)).isEqualTo("noeviction");
  }

  @Test
  void theKeyspacesAreListed() {
    get("/cluster/keyspaces")
        .isJson(
            200,
            "{\"keyspaces\":[{\"keyspace\":\"default\",\"firstShard\":0,\"shards\":3,"
                + "\"durability\":\"sync\",\"onMajorityLoss\":\"wait\",\"ack\":\"quorum\","
                + "\"read\":\"linearizable\",\"mode\":\"leader\",\"redeliver\":\"on\"},{\"keyspace\":\"cache\",\"firstShard\":3,"
                + "\"shards\":3,\"durability\":\"memory\",\"onMajorityLoss\":\"wait\","
                + "\"ack\":\"leader\",\"read\":\"local\",\"mode\":\"leader\",\"redeliver\":\"on\"}]}");
  }
}
