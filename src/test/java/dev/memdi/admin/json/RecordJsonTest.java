package dev.memdi.admin.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeLoad;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Quota;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Revision;
import dev.memdi.api.Siblings;
import dev.memdi.api.Status;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** The exact JSON of the admin routes, which scripts and the commands of other releases read. */
class RecordJsonTest {
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final NodeId A = new NodeId("a", -1);
  private static final IntFunction<String> KEYSPACES = shard -> shard == 0 ? "default" : "";
  private static final Status.Memory MEMORY = new Status.Memory(1, 2);

  private static String written(Record record) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = MAPPER.createGenerator(text)) {
      RecordJson.write(json, record);
    }
    return text.toString();
  }

  private static <T> T read(String json, Class<T> type) throws IOException {
    return RecordJson.read(json, type);
  }

  private static void assertJson(Record record, String lines) throws IOException {
    String expected = lines.replace("\n", "");
    assertThat(written(record)).isEqualTo(expected);
    assertThat(read(expected, record.getClass())).isEqualTo(record);
  }

  @Test
  void statusHasNullForUnknownValues() throws IOException {
    var peers = List.of(new Status.Peer(A, true, Optional.empty()));
    var replica =
        new Status.Replica(
            1,
            Status.Role.FOLLOWER,
            Status.Recall.MAJORITY_LOST,
            2,
            Optional.empty(),
            Optional.of(A),
            3,
            4,
            5,
            6,
            peers);
    var node = new Status.Node(A, "1", Duration.ZERO, true, "", List.of(replica), MEMORY);
    assertJson(
        StatusJson.Node.of(node, Optional.empty(), KEYSPACES),
"""
{"node":"a","incarnation":"ffffffffffffffff","version":"1","uptimeMillis":0,"ready":true,
"readiness":"","shards":[{"shard":1,"keyspace":null,"role":"follower",
"recall":"majority-lost","term":2,"votedFor":null,
"leader":{"node":"a","incarnation":"ffffffffffffffff"},"commitIndex":3,"appliedIndex":4,
"lastIndex":5,"keys":6,"peers":[{"node":"a","incarnation":"ffffffffffffffff",
"voter":true,"lag":null}]}],"memory":{"used":1,"limit":2}}
""");
  }

  @Test
  void lossHasBase64AndTextWhereJsonWouldLoseData() throws IOException {
    Key key = new Key(Bytes.wrap(new byte[] {-1}));
    var loss = new Status.Loss(0, key, new Revision(1L << 53), 1, 1, 0, true, "w");
    assertJson(
        StatusJson.Loss.of(loss, KEYSPACES),
"""
{"shard":0,"keyspace":"default","keyBase64":"/w==","revision":9007199254740992,
"revisionText":"9007199254740992","state":"lost","removedAt":"1970-01-01T00:00:00Z",
"why":"w"}
""");
  }

  @Test
  void placementHasNullForUnknownValues() throws IOException {
    var space = ClusterPlacement.Space.UNKNOWN;
    var node =
        new ClusterPlacement.Node(
            "a", "", "draining", Optional.of(0L), true, space, space, 1, 0, false, true);
    var shard =
        new ClusterPlacement.Shard(
            0, List.of("a"), List.of(), Optional.empty(), "", Optional.empty(), Optional.empty());
    var placement = new ClusterPlacement(7, List.of(node), List.of(shard), Optional.empty());
    assertJson(
        PlacementJson.of(placement, KEYSPACES),
"""
{"epoch":7,"nodes":[{"node":"a","zone":null,"state":"draining",
"since":"1970-01-01T00:00:00Z","reachable":true,"memory":{"used":null,"capacity":null},
"disk":{"used":null,"capacity":null},"holds":1,"leads":0,"drained":false}],
"shards":[{"shard":0,"keyspace":"default","seats":["a"],"members":[],"leader":null,
"why":null,"since":null,"keys":null,"bytes":null}],"balancer":null}
""");
  }

  @Test
  void loadIsRounded() throws IOException {
    var load =
        new NodeLoad(
            Duration.ofSeconds(3), 10, Duration.ZERO, Duration.ofMillis(2), Duration.ZERO, MEMORY);
    var leads = List.of(new NodeUsage.ShardSize(0, 1, 2));
    var usage = new NodeUsage(A, MEMORY, 0, leads, List.of(), load);
    assertJson(
        LoadJson.of(List.of(usage)),
"""
{"nodes":[{"node":"a","seconds":3.0,"requestsPerSecond":3.33,
"latencyMillis":{"median":null,"p99":2.0},"processors":0.0,"heap":{"used":1,"limit":2},
"memory":{"used":1,"limit":2},"disk":0,"leads":[{"shard":0,"keys":1,"bytes":2}]}]}
""");
  }

  @Test
  void moveLeavesOutUnknownProgress() throws IOException {
    var move =
        new ReplicaMove(
            0,
            List.of("a"),
            List.of(),
            Optional.of(0L),
            "",
            Optional.empty(),
            Optional.empty(),
            "");
    assertJson(
        MovesJson.of(List.of(move), KEYSPACES),
"""
{"moves":[{"shard":0,"keyspace":"default","from":["a"],"to":[],"lag":0}]}
""");
  }

  @Test
  void keyspaceHasOnlyTheFieldsOfItsMode() throws IOException {
    var orders =
        new Keyspace(
            "orders",
            8,
            4,
            Durability.SYNC,
            OnMajorityLoss.WAIT,
            Ack.DISK,
            Consistency.LOCAL,
            new Quota(0, 9, 0));
    var carts =
        new LeaderlessKeyspace(
            "carts",
            Keyspaces.FIRST_CREATED,
            Durability.MEMORY,
            Ack.ONE,
            Consistency.QUORUM,
            Siblings.HIDDEN,
            2);

    assertThat(
            written(
                KeyspacesJson.Entry.of(
                    orders, Optional.empty(), Optional.empty(), "memory", "", "", "", false)))
        .isEqualTo(
            """
            {"keyspace":"orders","firstShard":8,"shards":4,"durability":"sync",\
            "onMajorityLoss":"wait","ack":"disk","read":"local","mode":"leader","quota":{"keys":9}}\
            """);
    var size = Optional.of(new KeyspaceSize(1, 2));
    assertThat(
            written(
                KeyspacesJson.Entry.of(
                    carts.view(), Optional.of(carts), size, "memory", "", "", "", false)))
        .startsWith("{\"keyspace\":\"carts\",\"firstShard\":")
        .endsWith(
            "\"read\":\"quorum\",\"mode\":\"leaderless\",\"copies\":2,\"merge\":\"last\",\"keys\":1,\"bytes\":2}");
  }

  @Test
  void missingFieldsAreEmptyAndUnknownOnesAreIgnored() throws IOException {
    assertThat(read("{\"well\":true,\"later\":{\"a\":[1]}}", HealthJson.class))
        .isEqualTo(
            new HealthJson(
                true,
                "",
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of()));
    assertThatThrownBy(() -> read("{}", PlacementJson.Node.class)).hasMessageContaining("memory");
  }

  @Test
  void emptyKeyIsNotLeftOut() throws IOException {
    var loss = new Status.Loss(0, new Key(Bytes.EMPTY), new Revision(1), 1, 1, 0, true, "w");

    assertThat(written(StatusJson.Loss.of(loss, KEYSPACES))).contains("\"key\":\"\"");
  }
}
