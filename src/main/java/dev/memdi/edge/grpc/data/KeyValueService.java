package dev.memdi.edge.grpc.data;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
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
import dev.memdi.grpc.v1.RunCommandRequest;
import dev.memdi.grpc.v1.RunCommandResponse;
import dev.memdi.grpc.v1.ScanRequest;
import dev.memdi.grpc.v1.ScanResponse;
import dev.memdi.grpc.v1.SetRequest;
import dev.memdi.grpc.v1.SetResponse;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.command.CommandSubmission;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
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
        Rpc.unary(KeyValueGrpc.getRunCommandMethod(), Need.READ_OR_WRITE, KeyValueService::command),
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

  private static CompletionStage<RunCommandResponse> command(
      GrpcCall call, RunCommandRequest request) {
    Router router = call.router(request.getKeyspace());
    PendingResponse<RunCommandResponse> response = new PendingResponse<>(ResultMessages::command);
    CommandSubmission.submit(
            router,
            /* database= */ 0,
            request.getWordsList().stream().map(word -> Bytes.wrap(word.toByteArray())).toList(),
            System.currentTimeMillis(),
            ThreadLocalRandom.current().nextLong(),
            operation -> request(call, router, operation, request.getAck(), request.getRead()),
            call.limits().batchOperations(),
            new CommandSubmission.Recipient(
                call.settings().redelivers(router.keyspace()),
                response::isAbandoned,
                Pacing.WAIT,
                response.sent()),
            response)
        .ifPresent(waiting -> {
          var timer =
              call.loop()
                  .schedule(
                      waiting::timeOut,
                      waiting.request().timeout().toMillis(),
                      TimeUnit.MILLISECONDS);
          var _ = response.whenComplete((_, _) -> timer.cancel(false));
          response.stopsBy(waiting::cancel);
        });
    return response;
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
    PendingResponse<R> response = new PendingResponse<>(message);
    router.submit(request(call, router, operation, ack, read), response);
    return response;
  }

  private static Request request(
      GrpcCall call, Router router, Operation operation, Ack ack, Read read) {
    RequestDefaults defaults = call.settings().requests(router.keyspace());
    return new Request(
            operation,
            OperationMessages.ack(ack, defaults.ack()),
            OperationMessages.consistency(read, defaults.read()),
            call.timeout())
        .with(call.hasDeadline() ? Request.Patience.NONE : Request.Patience.QUEUES);
  }
}
