package dev.memdi.edge.grpc.data;

import dev.memdi.access.Need;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.config.RequestDefaults;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.Rpc;
import dev.memdi.grpc.v1.Ack;
import dev.memdi.grpc.v1.BatchRequest;
import dev.memdi.grpc.v1.BatchResponse;
import dev.memdi.grpc.v1.DeleteRequest;
import dev.memdi.grpc.v1.DeleteResponse;
import dev.memdi.grpc.v1.GetManyRequest;
import dev.memdi.grpc.v1.GetManyResponse;
import dev.memdi.grpc.v1.GetRequest;
import dev.memdi.grpc.v1.GetResponse;
import dev.memdi.grpc.v1.IncrementRequest;
import dev.memdi.grpc.v1.IncrementResponse;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.Read;
import dev.memdi.grpc.v1.ScanRequest;
import dev.memdi.grpc.v1.ScanResponse;
import dev.memdi.grpc.v1.SetRequest;
import dev.memdi.grpc.v1.SetResponse;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The service {@code KeyValue}: each call but a watch is one operation of a router. */
public final class KeyValueService {
  private KeyValueService() {}

  public static List<Rpc<?, ?>> calls() {
    return List.of(
        Rpc.unary(KeyValueGrpc.getGetMethod(), Need.READ, KeyValueService::get),
        Rpc.unary(KeyValueGrpc.getGetManyMethod(), Need.READ, KeyValueService::getMany),
        Rpc.unary(KeyValueGrpc.getScanMethod(), Need.READ, KeyValueService::scan),
        Rpc.unary(KeyValueGrpc.getSetMethod(), Need.WRITE, KeyValueService::set),
        Rpc.unary(KeyValueGrpc.getDeleteMethod(), Need.WRITE, KeyValueService::delete),
        Rpc.unary(KeyValueGrpc.getIncrementMethod(), Need.WRITE, KeyValueService::increment),
        Rpc.unary(KeyValueGrpc.getBatchMethod(), Need.WRITE, KeyValueService::batch),
        Rpc.stream(KeyValueGrpc.getWatchMethod(), Need.READ, WatchResponses::open));
  }

  private static CompletionStage<GetResponse> get(GrpcCall call, GetRequest request) {
    return read(
        call,
        request.getKeyspace(),
        request.getRead(),
        OperationMessages.get(request.getKey(), request.getSiblings()),
        done -> ResultMessages.get(request.getKey(), done));
  }

  private static CompletionStage<GetManyResponse> getMany(GrpcCall call, GetManyRequest request) {
    return read(
        call,
        request.getKeyspace(),
        request.getRead(),
        OperationMessages.getMany(request, call.limits()),
        done -> ResultMessages.getMany(request.getKeysList(), done));
  }

  private static CompletionStage<ScanResponse> scan(GrpcCall call, ScanRequest request) {
    Operation.Scan scan =
        OperationMessages.scan(
            request.getPrefix(),
            request.hasAfter() ? request.getAfter() : null,
            request.getLimit(),
            call.limits());
    return read(call, request.getKeyspace(), request.getRead(), scan, ResultMessages::scan);
  }

  private static CompletionStage<SetResponse> set(GrpcCall call, SetRequest request) {
    Operation.Set set = OperationMessages.set(request);
    return write(call, request.getKeyspace(), request.getAck(), set, ResultMessages::set);
  }

  private static CompletionStage<DeleteResponse> delete(GrpcCall call, DeleteRequest request) {
    Operation.Delete delete = OperationMessages.delete(request);
    return write(call, request.getKeyspace(), request.getAck(), delete, ResultMessages::delete);
  }

  private static CompletionStage<IncrementResponse> increment(
      GrpcCall call, IncrementRequest request) {
    Operation.Increment add = OperationMessages.increment(request);
    return write(call, request.getKeyspace(), request.getAck(), add, ResultMessages::increment);
  }

  private static CompletionStage<BatchResponse> batch(GrpcCall call, BatchRequest request) {
    Operation.Batch batch = OperationMessages.batch(request, call.limits());
    return write(call, request.getKeyspace(), request.getAck(), batch, ResultMessages::batch);
  }

  private static <R> CompletionStage<R> read(
      GrpcCall call,
      String keyspace,
      Read read,
      Operation.Read operation,
      Function<Outcome.Done, R> message) {
    return submit(call, keyspace, operation, Ack.ACK_UNSPECIFIED, read, message);
  }

  private static <R> CompletionStage<R> write(
      GrpcCall call,
      String keyspace,
      Ack ack,
      Operation.Write operation,
      Function<Outcome.Done, R> message) {
    return submit(call, keyspace, operation, ack, Read.READ_UNSPECIFIED, message);
  }

  private static <R> CompletionStage<R> submit(
      GrpcCall call,
      String keyspace,
      Operation operation,
      Ack ack,
      Read read,
      Function<Outcome.Done, R> message) {
    Router router = call.router(keyspace);
    RequestDefaults defaults = call.settings().requests(router.keyspace());
    PendingResponse<R> response = new PendingResponse<>(message);
    router.submit(
        new Request(
            operation,
            OperationMessages.ack(ack, defaults.ack()),
            OperationMessages.consistency(read, defaults.read()),
            call.timeout()),
        response);
    return response;
  }
}
