package dev.memdi.edge.grpc.admin;

import static dev.memdi.edge.grpc.GrpcEdgeFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.memdi.KeyValues;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.grpc.v1.DrainRequest;
import dev.memdi.grpc.v1.LossesRequest;
import dev.memdi.grpc.v1.MembershipGrpc;
import dev.memdi.grpc.v1.MoveRequest;
import dev.memdi.grpc.v1.NodesRequest;
import dev.memdi.grpc.v1.OperationsRequest;
import dev.memdi.grpc.v1.OperationsResponse;
import dev.memdi.grpc.v1.RemoveRequest;
import dev.memdi.grpc.v1.ReplicasRequest;
import dev.memdi.grpc.v1.ReplicasResponse;
import dev.memdi.grpc.v1.ReplicationGrpc;
import dev.memdi.grpc.v1.ShardsRequest;
import dev.memdi.grpc.v1.ShardsResponse;
import dev.memdi.grpc.v1.SnapshotRequest;
import dev.memdi.grpc.v1.SnapshotResponse.Type;
import dev.memdi.grpc.v1.TransferRequest;
import dev.memdi.routing.Router;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testkit.MemdiTestKit;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Membership and Replication on three real nodes, which the tests leave as they were. */
@Tag("cluster")
@SharesClusters
class AdminClusterTest {
  private static MemdiTestKit nodes;
  private static ManagedChannel channel;

  private final MembershipGrpc.MembershipBlockingStub membership =
      MembershipGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);
  private final ReplicationGrpc.ReplicationBlockingStub replication =
      ReplicationGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);

  @BeforeAll
  static void connect() {
    nodes = SharedClusters.threeNodes().nodes();
    channel = GrpcEdgeFixture.channelTo(nodes.node(1).serveGrpc().orElseThrow().getPort());
  }

  @AfterAll
  static void disconnect() {
    channel.shutdownNow();
  }

  private static String name(int node) {
    return nodes.node(node).id().name();
  }

  private ShardsResponse.Shard shard(int number) {
    return Await.value(
        "the shard has a leader and three voters",
        () -> replication.shards(ShardsRequest.getDefaultInstance()).getShards(number),
        shard ->
            !shard.getLeader().isEmpty()
                && shard.getReplicasList().stream().filter(each -> each.getVoter()).count() == 3);
  }

  @Test
  void nodesShardsAndLossesDescribeTheCluster() {
    assertThat(shard(4).getKeyspace()).isEqualTo("cache");
    assertThat(membership.nodes(NodesRequest.getDefaultInstance()).getNodesList())
        .allMatch(node -> node.getHoldsData() && node.getState().equals("up"))
        .extracting(node -> node.getName())
        .containsExactlyInAnyOrder(name(0), name(1), name(2));
    var losses = replication.losses(LossesRequest.getDefaultInstance());
    assertThat(losses.getNodesCount() + losses.getSilentCount()).isEqualTo(3);
  }

  @Test
  void transferChangesTheLeaderAndReachesAFollowerOfTheHistory() {
    String before = shard(5).getLeader();
    String other = before.equals(name(0)) ? name(2) : name(0);
    Iterator<OperationsResponse> history =
        membership.operations(OperationsRequest.newBuilder().setFollow(true).build());
    assertThat(history.next().getRevision()).isPositive();

    for (String leader : List.of(other, before)) {
      replication.transfer(TransferRequest.newBuilder().setShard(5).setNode(leader).build());

      OperationsResponse recorded = history.next();
      while (!recorded.getTarget().equals("shard 5 to " + leader)) {
        recorded = history.next();
      }
      assertThat(recorded.getAction()).isEqualTo("transfer-leadership");
      Await.that(leader + " leads", () -> shard(5).getLeader().equals(leader));
    }
  }

  @Test
  void commandsThatCannotBeDoneAreRefused() {
    var drain = DrainRequest.newBuilder().setNode("nobody").build();
    var remove = RemoveRequest.newBuilder().setNode("nobody").setGone(true).build();
    var move =
        MoveRequest.newBuilder()
            .setShard(shard(0).getShard())
            .setFrom(name(0))
            .setTo(name(1))
            .build();

    assertThat(failure(() -> membership.drain(drain)).getStatus().getCode())
        .isEqualTo(Code.NOT_FOUND);
    assertThat(failure(() -> membership.remove(remove)).getStatus().getCode())
        .isEqualTo(Code.NOT_FOUND);
    assertThat(failure(() -> replication.move(move)).getStatus().getCode())
        .isEqualTo(Code.FAILED_PRECONDITION);
  }

  @Test
  void eachReplicaReportsItsStateOfAKey() {
    Key key = Key.utf8("color");
    long revision =
        nodes
            .node(0)
            .keyspace("cache")
            .set(key, Bytes.utf8("red"))
            .toCompletableFuture()
            .join()
            .revision()
            .index();
    var request =
        ReplicasRequest.newBuilder().setKey(ByteString.copyFromUtf8("color")).setKeyspace("cache");

    ReplicasResponse response =
        Await.value(
            "all replicas have the key",
            () -> replication.replicas(request.build()),
            all -> all.getReplicasList().stream().filter(each -> each.hasEntry()).count() == 3);

    assertThat(response.getShard())
        .isEqualTo(4 + nodes.node(0).routers().home("cache").shardOf(key));
    assertThat(response.getVoters()).isEqualTo(3);
    assertThat(response.getReplicasList())
        .allMatch(each -> each.getEntry().getValue().toStringUtf8().equals("red"))
        .allMatch(each -> each.getEntry().getRevision() == revision);
    assertThat(
            failure(() -> replication.replicas(request.setKeyspace("carts").build()))
                .getStatus()
                .getCode())
        .isEqualTo(Code.FAILED_PRECONDITION);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cache", "carts"})
  @Tag("long")
  void snapshotHasValuesHashesAndSets(String keyspace) {
    Router router = nodes.node(0).routers().home(keyspace);
    KeyValues store =
        nodes
            .node(0)
            .keyspace(keyspace)
            .with(router.keyspace().isLeaderless() ? Ack.ALL : Ack.QUORUM);
    String large = "0123456789".repeat(60_000);
    Bytes one = Bytes.utf8("1");
    store
        .set(Key.utf8("{t}v"), Bytes.utf8(large), Duration.ofHours(1))
        .toCompletableFuture()
        .join();
    store.hashes().set(Key.utf8("{t}h"), Bytes.utf8("f"), one).toCompletableFuture().join();
    store
        .sets()
        .addAll(Key.utf8("{t}s"), List.of(one, Bytes.utf8("2")))
        .toCompletableFuture()
        .join();
    int shard = router.keyspace().first() + router.shardOf(Key.utf8("{t}"));

    SnapshotStreamReader snapshot =
        new SnapshotStreamReader()
            .read(replication.snapshot(SnapshotRequest.newBuilder().setShard(shard).build()));

    assertThat(snapshot.heads.values())
        .extracting(head -> head.getType())
        .containsExactly(Type.TYPE_HASH, Type.TYPE_SET, Type.TYPE_VALUE);
    assertThat(snapshot.keys.get("{t}h")).isEqualTo(Map.of("f", "1"));
    assertThat(snapshot.keys.get("{t}s")).isEqualTo(Map.of("1", "", "2", ""));
    assertThat(snapshot.keys.get("{t}v").equals(Map.of("", large))).isTrue();
    assertThat(snapshot.heads.get("{t}v").getTtl().getSeconds()).isBetween(3_000L, 3_601L);
  }
}
