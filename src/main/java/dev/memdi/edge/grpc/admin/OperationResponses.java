package dev.memdi.edge.grpc.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.memdi.api.ClusterOperation;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.GrpcCall;
import dev.memdi.edge.grpc.call.ResponseSource;
import dev.memdi.grpc.v1.OperationsRequest;
import dev.memdi.grpc.v1.OperationsResponse;
import io.grpc.Status.Code;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams the history of the cluster. To follow it, it polls this node's cached catalog while the
 * client reads. All its state belongs to the call's event loop.
 */
final class OperationResponses implements ResponseSource<OperationsResponse> {
  private static final long POLL_MILLIS = 250;

  private final GrpcCall call;
  private final OperationsRequest request;
  private Iterator<ClusterOperation> unsent = Collections.emptyIterator();
  private @Nullable ClusterOperation last; // that was sent
  private boolean closed;

  OperationResponses(GrpcCall call, OperationsRequest request) {
    if (request.getFrom() < 0) {
      throw CallFailure.invalid("'from' is too large: revisions are below 2^63");
    }
    this.call = call;
    this.request = request;
  }

  @Override
  public CompletionStage<Optional<OperationsResponse>> next() {
    if (unsent.hasNext() || (last != null && !request.getFollow())) {
      return completedFuture(take());
    }
    CompletableFuture<Optional<OperationsResponse>> next = new CompletableFuture<>();
    poll(next);
    return next;
  }

  private Optional<OperationsResponse> take() {
    if (!unsent.hasNext()) {
      return Optional.empty();
    }
    last = unsent.next();
    return Optional.of(ClusterMessages.operation(last));
  }

  /** Polls are not composed: the chain of stages would grow for as long as nothing happens. */
  private void poll(CompletableFuture<Optional<OperationsResponse>> next) {
    if (closed) {
      return;
    }
    long from = last == null ? request.getFrom() : last.revision().index();
    var _ =
        completedFuture(from)
            .thenComposeAsync(
                first -> call.query(call.administration().operations(first)), call.executor())
            .thenAcceptAsync(operations -> arrived(operations, next), call.loop())
            .exceptionally(failure -> {
              next.completeExceptionally(failure);
              return null;
            });
  }

  /** Each poll includes the last operation that was sent, which shows that there is no gap. */
  private void arrived(
      List<ClusterOperation> operations, CompletableFuture<Optional<OperationsResponse>> next) {
    int sent = last == null ? 0 : operations.lastIndexOf(last) + 1;
    if (last != null && sent == 0) {
      throw CallFailure.refused(
          Code.ABORTED,
          "the history no longer has revision %s: the catalog was rebuilt, or the client was too slow; read it again from 0"
              .formatted(last.revision()));
    }
    unsent = operations.listIterator(sent);
    if (unsent.hasNext() || !request.getFollow()) {
      next.complete(take());
    } else {
      var _ = call.loop().schedule(() -> poll(next), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
