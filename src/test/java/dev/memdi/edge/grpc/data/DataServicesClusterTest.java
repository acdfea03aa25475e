package dev.memdi.edge.grpc.data;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.assertRefused;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.change;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.get;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.keys;
import static dev.memdi.edge.grpc.data.KeyValueServiceTest.set;
import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Key;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.grpc.v1.Ack;
import dev.memdi.grpc.v1.BatchRequest;
import dev.memdi.grpc.v1.Condition;
import dev.memdi.grpc.v1.GetResponse;
import dev.memdi.grpc.v1.IncrementRequest;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.Read;
import dev.memdi.grpc.v1.RunCommandRequest;
import dev.memdi.grpc.v1.SetRequest;
import dev.memdi.grpc.v1.StorageGetRequest;
import dev.memdi.grpc.v1.StorageGrpc;
import dev.memdi.grpc.v1.StorageScanRequest;
import dev.memdi.grpc.v1.WatchResponse;
import dev.memdi.routing.Router;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Four real nodes, of which three have a replica of each key. */
@Tag("cluster")
@Tag("long")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DataServicesClusterTest {
  private static final String SETTINGS =
      """
      memdi.node.grpc { enabled = on, port = 0 }
      memdi.cluster { shards = 1, leaders = spread, rebalance-after = 10m }
      memdi.requests.timeout = 1m
      memdi.keyspaces = [
        { name = default }
        { name = spread, mode = leaderless, copies = 3 }
        { name = lists, mode = leaderless, merge = siblings, read = quorum }
      ]
      """;

  private MemdiTestKit nodes;
  private List<ManagedChannel> channels;
  private WatchReader quiet; // opened early, since its second token takes some seconds
  private String firstToken;

  @BeforeAll
  void start() throws InterruptedException {
    nodes = MemdiTestKit.start(4, ConfigFactory.parseString(SETTINGS));
    channels =
        IntStream.range(0, 4)
            .mapToObj(
                i -> GrpcEdgeFixture.channelTo(nodes.node(i).serveGrpc().orElseThrow().getPort()))
            .toList();
    quiet = new WatchReader(channels.getFirst(), "", "quiet", "");
    firstToken = quiet.token();
    store(0).set(set("loud", "").build());
  }

  @AfterAll
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    nodes.close();
  }

  private KeyValueGrpc.KeyValueBlockingStub store(int node) {
    return KeyValueGrpc.newBlockingStub(channels.get(node));
  }

  private StorageGrpc.StorageBlockingStub storage(int node) {
    return StorageGrpc.newBlockingStub(channels.get(node));
  }

  @Test
  void leaderlessKeyspaceRunsCommandsThatMerge() {
    RunCommandRequest.Builder set = inSpread("HSET", "merges", "f", "1").setAck(Ack.ACK_ALL);
    var written = store(0).runCommand(set.build());
    assertThat(written.getReply().getInteger()).isEqualTo(1);
    assertThat(written.getAck()).isEqualTo(Ack.ACK_ALL);
    assertThat(written.hasFreshness()).isFalse();
    for (int node = 0; node < 4; node++) { // one of them has no replica
      var got = store(node).runCommand(inSpread("HGET", "merges", "f").build());
      assertThat(got.getReply().getValue()).isEqualTo(copyFromUtf8("1"));
    }
  }

  private static RunCommandRequest.Builder inSpread(String... arguments) {
    return RunCommandRequest.newBuilder()
        .setKeyspace("spread")
        .addAllWords(Stream.of(arguments).map(ByteString::copyFromUtf8).toList());
  }

  @Test
  void leaderlessKeyspaceRefusesOtherCommands() {
    RunCommandRequest request = inSpread("LPOP", "a").build();
    assertThat(GrpcEdgeFixture.failure(() -> store(0).runCommand(request)).getMessage())
        .startsWith("FAILED_PRECONDITION")
        .contains("can't merge");
  }

  /** What Get and Scan of a node's replica return for the key {@code stored}. */
  private String stored(int node, String keyspace) {
    Router router = nodes.node(node).routers().home(keyspace);
    int shard = router.keyspace().first() + router.shardOf(Key.utf8("stored"));
    StorageGetRequest get =
        StorageGetRequest.newBuilder().setKeyspace(keyspace).setKey(copyFromUtf8("stored")).build();
    StorageScanRequest scan =
        StorageScanRequest.newBuilder().setShard(shard).setPrefix(get.getKey()).build();
    String value;
    try {
      value = storage(node).get(get).getEntry().getValue().toStringUtf8();
    } catch (StatusRuntimeException e) {
      value = e.getStatus().getCode().name();
    }
    try {
      return value + " " + keys(storage(node).scan(scan).getEntriesList());
    } catch (StatusRuntimeException e) {
      return value + " " + e.getStatus().getCode();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "spread"})
  void storageRefusesAtTheNodeWithoutAReplica(String keyspace) {
    store(3).set(set("stored", "v").setKeyspace(keyspace).build());
    List<String> expected =
        List.of(
            "FAILED_PRECONDITION FAILED_PRECONDITION", "v [stored]", "v [stored]", "v [stored]");
    Await.value(
        "three replicas have the key",
        () -> IntStream.range(0, 4).mapToObj(node -> stored(node, keyspace)).sorted().toList(),
        expected::equals);
    for (int node = 0; node < 4; node++) { // KeyValue forwards
      assertThat(store(node).get(get("stored").setKeyspace(keyspace).build()).hasEntry()).isTrue();
    }
    assertRefused(
        NOT_FOUND,
        "no shard 4294967295",
        () -> storage(0).scan(StorageScanRequest.newBuilder().setShard(-1).build()));
  }

  @Test
  void aWriteWithTheContextReplacesAllSiblings() {
    GetResponse none = store(0).get(get("k").setKeyspace("lists").setSiblings(true).build());
    assertThat(none.hasEntry()).isFalse();
    for (int node = 0; node < 2; node++) {
      store(node).set(seen(none, "from " + node).setAck(Ack.ACK_ALL).build());
    }
    assertRefused(
        FAILED_PRECONDITION,
        "2 versions",
        () -> store(2).get(get("k").setKeyspace("lists").build()));
    GetResponse both = store(2).get(get("k").setKeyspace("lists").setSiblings(true).build());
    assertThat(both.getSiblingsList())
        .extracting(entry -> entry.getValue().toStringUtf8())
        .containsExactlyInAnyOrder("from 0", "from 1");
    assertThat(both.getEntry()).isEqualTo(both.getSiblings(0));

    assertThat(store(2).set(seen(both, "merged").setAck(Ack.ACK_ALL).build()).getAck())
        .isEqualTo(Ack.ACK_ALL);
    GetResponse one = store(3).get(get("k").setKeyspace("lists").setRead(Read.READ_ALL).build());
    assertThat(one.getEntry().getValue()).isEqualTo(copyFromUtf8("merged"));
    assertThat(one.getFreshness().getReplicasAsked()).isEqualTo(4);

    Condition.Builder rubbish = Condition.newBuilder().setContext(copyFromUtf8("rubbish"));
    assertRefused(
        INVALID_ARGUMENT,
        "context",
        () -> store(0).set(seen(both, "x").setCondition(rubbish).build()));
    assertRefused(
        INVALID_ARGUMENT,
        "has leaders",
        () -> store(0).set(seen(both, "x").clearKeyspace().build()));
    assertRefused(
        INVALID_ARGUMENT, "has leaders", () -> store(0).get(get("k").setSiblings(true).build()));
  }

  private static SetRequest.Builder seen(GetResponse read, String value) {
    return set("k", value)
        .setKeyspace("lists")
        .setCondition(Condition.newBuilder().setContext(read.getContext()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "spread"})
  void batchesAndIncrementsWorkInBothModes(String keyspace) {
    IncrementRequest.Builder add = IncrementRequest.newBuilder().setKey(copyFromUtf8("{b}n"));
    BatchRequest batch =
        BatchRequest.newBuilder()
            .setKeyspace(keyspace)
            .addChanges(
                change()
                    .setSet(set("{b}k", "v").setCondition(Condition.newBuilder().setExists(false))))
            .addChanges(change().setIncrement(add))
            .build();
    assertThat(store(3).batch(batch).getResults(1).getIncrement().getValue()).isEqualTo(1);
    assertRefused(FAILED_PRECONDITION, "{b}k", () -> store(1).batch(batch));
    IncrementRequest other =
        add.setKey(copyFromUtf8("m")).setDelta(-7).setKeyspace(keyspace).build();
    assertThat(store(2).increment(other).getValue()).isEqualTo(-7);
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void theTokenOfAQuietWatchFollowsTheShard() throws Exception {
    assertThat(Long.parseLong(quiet.token())).isGreaterThan(Long.parseLong(firstToken));
  }

  @Test
  @Order(Integer.MAX_VALUE) // it ends a node
  void watchesMissNothingWhenTheLeaderIsKilled() throws Exception {
    int leader = nodes.leaderOf(Key.utf8("w"));
    int other = (leader + 1) % 4;
    try (WatchReader atLeader = new WatchReader(channels.get(leader), "", "w", "");
        WatchReader atOther = new WatchReader(channels.get(other), "", "w", "")) {
      atLeader.token();
      atOther.token();
      store(other).set(set("w1", "").build());
      WatchResponse last = atLeader.next();
      store(other).set(set("w2", "").build());
      nodes.kill(leader);
      store(other).set(set("w3", "").build());

      assertThat(List.of(atOther.nextKey(), atOther.nextKey(), atOther.nextKey()))
          .containsExactly("w1", "w2", "w3");
      try (WatchReader resumed =
          new WatchReader(channels.get((leader + 2) % 4), "", "w", last.getResumeToken())) {
        assertThat(List.of(resumed.nextKey(), resumed.nextKey())).containsExactly("w2", "w3");
      }
    }
  }
}
