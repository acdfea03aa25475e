package dev.memdi.edge.grpc.admin;

import static dev.memdi.edge.grpc.admin.MembershipService.command;
import static dev.memdi.edge.grpc.admin.MembershipService.node;

import dev.memdi.access.Need;
import dev.memdi.admin.QuorumRead;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.edge.grpc.data.OperationMessages;
import dev.memdi.grpc.v1.LossesResponse;
import dev.memdi.grpc.v1.MoveRequest;
import dev.memdi.grpc.v1.ReplicasRequest;
import dev.memdi.grpc.v1.ReplicasResponse;
import dev.memdi.grpc.v1.ReplicationGrpc;
import dev.memdi.grpc.v1.ShardsResponse;
import dev.memdi.grpc.v1.SnapshotRequest;
import dev.memdi.grpc.v1.TransferRequest;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The service {@code memdi.v1.Replication}. */
public final class ReplicationService {
  /** A replica that is down must not delay the answers of the others until the deadline. */
  private static final Duration WAIT_FOR_REPLICAS = Duration.ofSeconds(2);

  private ReplicationService() {}

  public static List<Rpc<?, ?>> calls() {
    return List.of(
        Rpc.unary(ReplicationGrpc.getShardsMethod(), Need.STATUS, (call, _) -> shards(call)),
        Rpc.unary(ReplicationGrpc.getLossesMethod(), Need.STATUS, (call, _) -> losses(call)),
        command(ReplicationGrpc.getTransferMethod(), ReplicationService::transfer),
        command(ReplicationGrpc.getMoveMethod(), ReplicationService::move),
        Rpc.unary(ReplicationGrpc.getReplicasMethod(), Need.STATUS, ReplicationService::replicas),
        Rpc.stream(
            ReplicationGrpc.getSnapshotMethod(), Need.OPERATE, ReplicationService::snapshot));
  }

  private static CompletionStage<ShardsResponse> shards(GrpcCall call) {
    return call.query(call.administration().cluster())
        .thenApplyAsync(all -> ClusterMessages.shards(all, call.routers()), call.executor());
  }

  private static CompletionStage<LossesResponse> losses(GrpcCall call) {
    return call.query(call.administration().losses())
        .thenApplyAsync(all -> ClusterMessages.losses(all, call.routers()), call.executor());
  }

  private static AdminCommand transfer(TransferRequest request) {
    return new AdminCommand.TransferLeadership(
        shard(request.hasShard(), request.getShard()), node("node", request.getNode()));
  }

  private static AdminCommand move(MoveRequest request) {
    int shard = shard(request.hasShard(), request.getShard());
    if (!request.getCancel()) {
      return new AdminCommand.MoveReplica(
          shard, node("from", request.getFrom()), node("to", request.getTo()));
    }
    if (!request.getFrom().isEmpty() || !request.getTo().isEmpty()) {
      throw CallFailure.invalid("'cancel' ends any move of the shard: leave 'from' and 'to' empty");
    }
    return new AdminCommand.CancelMove(shard);
  }

  private static CompletionStage<ReplicasResponse> replicas(
      GrpcCall call, ReplicasRequest request) {
    GuardedRouter router = call.router(request.getKeyspace());
    Key key = OperationMessages.key(request.getKey());
    CallFailure.throwIf(router.checks().refuseRead(key));
    CallFailure.throwIf(router.keyspace().refuseLeadersWork("a read of each replica"));
    Router pinned = router.pinned();
    int shard = pinned.keyspace().first() + pinned.shardOf(key);
    CompletableFuture<Copies> copies = new CompletableFuture<>();
    Duration wait = Collections.min(List.of(WAIT_FOR_REPLICAS, call.patience().dividedBy(2)));
    new QuorumRead(key, true, wait).start(call.administration(), router, copies::complete);
    return call.query(copies)
        .thenApply(found -> ClusterMessages.replicas(shard, request.getKey(), found));
  }

  private static SnapshotResponses snapshot(GrpcCall call, SnapshotRequest request) {
    return new SnapshotResponses(call, shard(request.hasShard(), request.getShard()));
  }

  /** Java reads an unsigned number from 2^31 on as negative. */
  private static int shard(boolean given, int shard) {
    if (!given || shard < 0) {
      throw CallFailure.invalid("'shard' is missing or too large: give the number of a shard");
    }
    return shard;
  }
}
