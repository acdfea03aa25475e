package dev.memdi.edge.grpc.data;

import dev.memdi.access.Need;
import dev.memdi.api.Operation;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.grpc.v1.GetResponse;
import dev.memdi.grpc.v1.ScanResponse;
import dev.memdi.grpc.v1.StorageGetRequest;
import dev.memdi.grpc.v1.StorageGrpc;
import dev.memdi.grpc.v1.StorageScanRequest;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardNumbers;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The service {@code Storage}: reads of the replicas on this node. */
public final class StorageService {
  private StorageService() {}

  public static List<Rpc<?, ?>> calls() {
    return List.of(
        Rpc.unary(StorageGrpc.getGetMethod(), Need.READ, StorageService::get),
        Rpc.unary(StorageGrpc.getScanMethod(), Need.READ, StorageService::scan));
  }

  private static CompletionStage<GetResponse> get(GrpcCall call, StorageGetRequest request) {
    Router router = call.router(request.getKeyspace()).pinned();
    Operation.Read get = OperationMessages.get(request.getKey(), request.getSiblings());
    PendingResponse<GetResponse> response =
        new PendingResponse<>(done -> ResultMessages.get(request.getKey(), done));
    router.readOwnReplica(router.shardOf(get.keys().getFirst()), get, call.timeout(), response);
    return response;
  }

  private static CompletionStage<ScanResponse> scan(GrpcCall call, StorageScanRequest request) {
    int shard = ShardNumbers.resolve(call.routers(), request.getShard());
    Router router = router(call, shard);
    Operation.Scan scan =
        OperationMessages.scan(
            request.getPrefix(),
            request.hasAfter() ? request.getAfter() : null,
            request.getLimit(),
            call.limits());
    PendingResponse<ScanResponse> response = new PendingResponse<>(ResultMessages::scan);
    router.readOwnReplica(shard - router.keyspace().first(), scan, call.timeout(), response);
    return response;
  }

  /** The router of a shard, by the shard's number in the cluster. */
  public static Router router(GrpcCall call, int shard) {
    return call.routers()
        .of(shard)
        .map(Router::pinned)
        .filter(router -> router.keyspace().holds(shard))
        .orElseThrow(() ->
            CallFailure.refused(
                Status.Code.NOT_FOUND, "there is no shard " + Integer.toUnsignedString(shard)));
  }
}
