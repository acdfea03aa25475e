package dev.memdi.edge.grpc.admin;

import static dev.memdi.edge.grpc.admin.ScriptedSnapshots.entry;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.memdi.access.Access;
import dev.memdi.access.AuditLog;
import dev.memdi.access.FixedAccess;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.NodeId;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.edge.grpc.GrpcEdgeFixture;
import dev.memdi.edge.http.FakeAdministration;
import dev.memdi.grpc.v1.DrainRequest;
import dev.memdi.grpc.v1.LossesRequest;
import dev.memdi.grpc.v1.LossesResponse;
import dev.memdi.grpc.v1.MembershipGrpc;
import dev.memdi.grpc.v1.MoveRequest;
import dev.memdi.grpc.v1.NodesRequest;
import dev.memdi.grpc.v1.NodesResponse;
import dev.memdi.grpc.v1.OperationsRequest;
import dev.memdi.grpc.v1.OperationsResponse;
import dev.memdi.grpc.v1.RemoveRequest;
import dev.memdi.grpc.v1.ReplicasRequest;
import dev.memdi.grpc.v1.ReplicationGrpc;
import dev.memdi.grpc.v1.SnapshotRequest;
import dev.memdi.grpc.v1.SnapshotResponse;
import dev.memdi.grpc.v1.TransferRequest;
import dev.memdi.routing.Routers;
import dev.memdi.routing.ShardCopy.Next;
import dev.memdi.testing.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Membership and Replication on a real port, with a fake cluster. */
class AdminServicesTest extends GrpcEdgeFixture {
  private static final SnapshotRequest SHARD_0 = SnapshotRequest.newBuilder().setShard(0).build();

  private final FixedAccess access = new FixedAccess();
  private final ScriptedSnapshots snapshots = new ScriptedSnapshots();
  private final List<Object> commands = new CopyOnWriteArrayList<>();
  private volatile List<ClusterOperation> history = List.of();
  private volatile boolean catalogIsSilent;

  @Override
  public Access access() {
    return access;
  }

  @Override
  public Routers routers() {
    return new Routers(List.of(snapshots));
  }

  /** The usual fake, with the test's history. It notes each command. */
  @Override
  public ClusterAdministration administration() {
    FakeAdministration fake = new FakeAdministration();
    return (ClusterAdministration)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ClusterAdministration.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "within" -> proxy;
                  case "operations" ->
                      completedFuture(
                          history.stream()
                              .filter(each -> each.revision().index() >= (long) arguments[0])
                              .toList());
                  case "execute" -> {
                    commands.add(arguments[0]);
                    yield catalogIsSilent
                        ? CompletableFuture.failedFuture(new IllegalStateException("timed out"))
                        : method.invoke(fake, arguments);
                  }
                  default -> method.invoke(fake, arguments);
                });
  }

  @BeforeEach
  void anOperatorAndAViewer() {
    access.reset();
    access.with("op", "s", "operate", "status").with("viewer", "s", "status", "read default/a");
    snapshots.reset();
    commands.clear();
    catalogIsSilent = false;
  }

  private Channel as(String user) {
    return channelAs(user, "s");
  }

  private MembershipGrpc.MembershipBlockingStub membership() {
    return MembershipGrpc.newBlockingStub(as("op"));
  }

  private ReplicationGrpc.ReplicationBlockingStub replication() {
    return ReplicationGrpc.newBlockingStub(as("op"));
  }

  private static Code code(Runnable call) {
    return failure(call::run).getStatus().getCode();
  }

  private static ClusterOperation operation(long revision, String target) {
    return new ClusterOperation(new Revision(revision), 1_500, "n1", "op", "join", target);
  }

  private Iterator<OperationsResponse> operations(long from, boolean follow) {
    return membership()
        .operations(OperationsRequest.newBuilder().setFrom(from).setFollow(follow).build());
  }

  @Test
  void nodesCombineMembershipAndPlacement() {
    assertThat(membership().nodes(NodesRequest.getDefaultInstance()).getNodesList())
        .extracting(
            NodesResponse.Node::getName,
            NodesResponse.Node::getHttp,
            NodesResponse.Node::getZone,
            NodesResponse.Node::getReachable,
            NodesResponse.Node::getDraining,
            NodesResponse.Node::getLeads)
        .containsExactly(
            tuple("n1", "127.0.0.1:3001", "east", true, false, 1),
            tuple("n2:25521", "", "", false, true, 0));
  }

  @Test
  void nodeWithoutDataIsListedAsSuch() {
    var edge = new Status.Member(new NodeId("e1", 1), "", Optional.empty(), "up", true, false);
    var unknown = new ClusterPlacement(0, List.of(), List.of(), Optional.empty());

    NodesResponse nodes =
        ClusterMessages.nodes(new Status.Cluster(List.of(edge), List.of()), unknown);

    assertThat(nodes.getNodes(0).getHoldsData()).isFalse();
  }

  @Test
  void eachRequestBecomesItsCommandAndIsAudited() {
    String n2 = "n2:25521";
    assertThat(membership().drain(DrainRequest.newBuilder().setNode(n2).build()).getObstaclesList())
        .hasSize(1);
    membership().drain(DrainRequest.newBuilder().setNode(n2).setCancel(true).build());
    membership().remove(RemoveRequest.newBuilder().setNode(n2).build());
    membership().remove(RemoveRequest.newBuilder().setNode(n2).setGone(true).build());
    replication().transfer(TransferRequest.newBuilder().setShard(0).setNode("n1").build());
    replication().move(MoveRequest.newBuilder().setShard(0).setFrom("n1").setTo(n2).build());
    replication().move(MoveRequest.newBuilder().setShard(0).setCancel(true).build());

    List<AdminCommand> expected =
        List.of(
            new AdminCommand.DrainNode(n2),
            new AdminCommand.CancelDrain(n2),
            new AdminCommand.RemoveNode(n2),
            new AdminCommand.RemoveGoneNode(n2),
            new AdminCommand.TransferLeadership(0, "n1"),
            new AdminCommand.MoveReplica(0, "n1", n2),
            new AdminCommand.CancelMove(0));
    assertThat(commands).isEqualTo(expected);
    assertThat(access.records())
        .filteredOn(record -> record.outcome() == AuditLog.Outcome.DONE)
        .extracting(AuditLog.Entry::action)
        .containsSubsequence(expected.stream().map(AdminCommand::action).toList());
  }

  @Test
  void commandThatMayBeDoneIsUnknownAndARefusedOneIsNot() {
    var transfer = TransferRequest.newBuilder().setShard(0);
    assertThat(code(() -> replication().transfer(transfer.setNode("n9").build())))
        .isEqualTo(Code.NOT_FOUND);
    assertThat(code(() -> replication().transfer(transfer.setNode("n2:25521").build())))
        .isEqualTo(Code.FAILED_PRECONDITION);

    catalogIsSilent = true;
    StatusRuntimeException unknown =
        failure(() -> membership().drain(DrainRequest.newBuilder().setNode("n1").build()));

    assertThat(unknown.getStatus().getCode()).isEqualTo(Code.UNKNOWN);
    assertThat(outcome(unknown)).isEqualTo("unknown");
    assertThat(access.records().getLast().outcome()).isEqualTo(AuditLog.Outcome.UNKNOWN);
  }

  @Test
  void incompleteRequestsAreInvalidAndDoNothing() {
    var transfer = TransferRequest.newBuilder().setNode("n1");
    var move = MoveRequest.newBuilder().setShard(0).setFrom("n1");
    List<Runnable> calls =
        List.of(
            () -> membership().drain(DrainRequest.getDefaultInstance()),
            () -> membership().remove(RemoveRequest.getDefaultInstance()),
            () -> operations(-1, false).next(),
            () -> replication().transfer(transfer.build()),
            () -> replication().transfer(transfer.clone().setShard(-1).build()),
            () -> replication().move(move.build()),
            () -> replication().move(move.clone().setCancel(true).build()),
            () -> replication().replicas(ReplicasRequest.getDefaultInstance()),
            () -> replication().snapshot(SnapshotRequest.getDefaultInstance()).next());

    assertThat(calls.stream().map(AdminServicesTest::code)).containsOnly(Code.INVALID_ARGUMENT);
    assertThat(commands).isEmpty();
    var none = SnapshotRequest.newBuilder().setShard(99).build();
    assertThat(code(() -> replication().snapshot(none).next())).isEqualTo(Code.NOT_FOUND);
  }

  @Test
  void viewerSeesNoKeyThatItMayNotRead() {
    var viewer = ReplicationGrpc.newBlockingStub(as("viewer"));
    var color = ReplicasRequest.newBuilder().setKey(ByteString.copyFromUtf8("color")).build();

    LossesResponse all = replication().losses(LossesRequest.getDefaultInstance());
    assertThat(all.getSilentList()).containsExactly("n2:25521");
    assertThat(all.getNodes(0).getLosses(0).getKey().toStringUtf8()).isEqualTo("color");
    assertThat(all.getNodes(0).getLosses(1).getTime().getNanos()).isEqualTo(1_000_000);
    LossesResponse.Node narrowed = viewer.losses(LossesRequest.getDefaultInstance()).getNodes(0);
    assertThat(narrowed.getLost()).isEqualTo(1);
    assertThat(narrowed.getLossesList()).isEmpty();
    assertThat(code(() -> viewer.replicas(color))).isEqualTo(Code.PERMISSION_DENIED);
    assertThat(code(() -> viewer.snapshot(SHARD_0).next())).isEqualTo(Code.PERMISSION_DENIED);
    var follower = MembershipGrpc.newBlockingStub(as("viewer"));
    assertThat(code(() -> follower.operations(OperationsRequest.getDefaultInstance()).next()))
        .isEqualTo(Code.PERMISSION_DENIED);
  }

  @Test
  void operationsEndAfterTheLastOneUnlessTheyFollow() {
    history = List.of(operation(4, "a"), operation(7, "b"), operation(7, "c"));

    assertThat(operations(5, false))
        .toIterable()
        .extracting(OperationsResponse::getTarget)
        .containsExactly("b", "c");
    assertThat(operations(8, false).hasNext()).isFalse();
  }

  @Test
  void followerGetsEachOperationOnceAndLearnsOfAGap() {
    history = List.of(operation(4, "a"));
    Iterator<OperationsResponse> stream = operations(0, true);
    assertThat(stream.next().getTarget()).isEqualTo("a");

    history = List.of(operation(4, "a"), operation(9, "b"));
    assertThat(stream.next().getTarget()).isEqualTo("b");

    history = List.of(operation(2, "a"), operation(2, "b")); // of a rebuilt catalog
    assertThat(code(stream::next)).isEqualTo(Code.ABORTED);
  }

  @Test
  @Tag("long")
  void largeValuesAndPagesFitAClientWithDefaultSettings() {
    String large = "0123456789".repeat(500_000);
    List<Element> members =
        IntStream.range(0, 5_000)
            .mapToObj(number -> Element.named(Bytes.utf8("m".repeat(1_000) + number)))
            .toList();
    Element field = new Element(Bytes.utf8(large), Bytes.utf8(large + "!"));
    List<Next> pages =
        List.of(
            new Next.Page(List.of(entry("v", Bytes.utf8(large)), entry("w", Bytes.EMPTY)), false),
            new Next.Page(List.of(), false),
            collection("s", new CollectionPart(CollectionType.SET, true, members)),
            collection(
                "s",
                new CollectionPart(CollectionType.SET, false, List.of(Element.named(Bytes.EMPTY)))),
            collection("h", new CollectionPart(CollectionType.HASH, true, List.of(field))),
            new Next.Page(List.of(), true));
    snapshots.pages = pages::get;

    SnapshotStreamReader snapshot =
        new SnapshotStreamReader().read(replication().snapshot(SHARD_0));

    assertThat(snapshot.largestResponse).isLessThan(1 << 20);
    assertThat(snapshot.keys.keySet()).containsExactly("h", "s", "v", "w");
    assertThat(snapshot.keys.get("v").equals(Map.of("", large))).isTrue();
    assertThat(snapshot.keys.get("h").equals(Map.of(large, large + "!"))).isTrue();
    assertThat(snapshot.keys.get("s").size()).isEqualTo(5_001);
    assertThat(snapshot.keys.get("w")).isEqualTo(Map.of("", ""));
    Await.that("the snapshot is released", () -> snapshots.open.get() == 0);
  }

  private static Next collection(String key, CollectionPart part) {
    return new Next.Page(List.of(entry(key, part.toBytes())), true, false);
  }

  @Test
  void emptyShardReportsItsRevisionAndALostSnapshotDoesNotEndWithOk() {
    snapshots.pages = _ -> new Next.Page(List.of(), true);
    assertThat(new SnapshotStreamReader().read(replication().snapshot(SHARD_0)).revision)
        .isEqualTo(7);

    snapshots.pages = _ -> new Next.Lost("the replica is gone");
    assertThat(code(() -> replication().snapshot(SHARD_0).next())).isEqualTo(Code.ABORTED);
  }

  /** Starts a call that takes no response. */
  private ClientCall<SnapshotRequest, SnapshotResponse> snapshotThatIsNeverRead() {
    var call = as("op").newCall(ReplicationGrpc.getSnapshotMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(SHARD_0);
    call.halfClose();
    return call;
  }

  @Test
  @Tag("long")
  void readerThatNeverReadsGetsFewPagesAndItsCancelReleasesTheSnapshot() {
    var call = snapshotThatIsNeverRead();
    Await.that("a page is read", () -> snapshots.pagesOfFirst() > 0);

    // Meanwhile a client that reads gets 32 pages of 1 MiB on the same connection.
    var other = Context.current().withCancellation();
    other.run(() -> {
      Iterator<SnapshotResponse> responses = replication().snapshot(SHARD_0);
      IntStream.range(0, 32 * 4).forEach(_ -> responses.next());
    });
    other.close();
    Await.that("only one snapshot is open", () -> snapshots.open.get() == 1);

    assertThat(snapshots.pagesOfFirst()).isBetween(1, 10); // the client's window is at most 8 MiB
    call.cancel("enough", null);
    Await.that("the snapshot is released", () -> snapshots.open.get() == 0);
  }

  @Test
  void snapshotThatOpensAfterTheCancelIsReleased() {
    snapshots.opens = new CompletableFuture<>();
    var call = snapshotThatIsNeverRead();
    Await.that("the snapshot is asked for", () -> snapshots.pagesOfFirst() == 0);
    call.cancel("too slow", null);
    membership().nodes(NodesRequest.getDefaultInstance()); // the cancel arrives before this call

    snapshots.opens.complete(null);

    Await.that("the snapshot is released", () -> snapshots.open.get() == 0);
  }
}
