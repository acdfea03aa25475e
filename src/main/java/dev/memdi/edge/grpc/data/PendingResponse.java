package dev.memdi.edge.grpc.data;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.edge.grpc.call.CallFailure;
import dev.memdi.edge.grpc.call.Rpc;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The response to an operation. One object is both the router's callback and the result of the
 * call, so the most frequent calls build no chain of stages.
 */
final class PendingResponse<R> extends CompletableFuture<R>
    implements Consumer<Outcome>, Rpc.Waiting, Rpc.Followed {
  private final Function<Outcome.Done, R> message;
  private @Nullable CompletableFuture<Boolean> sent; // only commands need it
  private Runnable stop = () -> {};
  private boolean blocks;
  private volatile boolean abandoned;

  PendingResponse(Function<Outcome.Done, R> message) {
    this.message = message;
  }

  void stopsBy(Runnable action) {
    stop = action;
    blocks = true;
  }

  @Override
  public boolean blocks() {
    return blocks;
  }

  @Override
  public void stopWaiting() {
    stop.run();
  }

  @Override
  public void abandon() {
    abandoned = true;
    stopWaiting();
  }

  /** Completes when the socket has taken the response. Call it before the handler returns. */
  CompletableFuture<Boolean> sent() {
    sent = new CompletableFuture<>();
    return sent;
  }

  @Override
  public void wasSent() {
    if (sent != null) {
      sent.complete(true);
    }
  }

  boolean isAbandoned() {
    return abandoned;
  }

  @Override
  public void accept(Outcome outcome) {
    switch (outcome) {
      case Outcome.Done done -> {
        try {
          complete(message.apply(done));
        } catch (RuntimeException bug) { // must not reach the actor that answers
          completeExceptionally(bug);
        }
      }
      case Outcome.Refused(Refusal refusal) -> completeExceptionally(failure(refusal));
      case Outcome.Unknown unknown -> completeExceptionally(CallFailure.of(unknown));
    }
  }

  /** A missing replica is not UNAVAILABLE, since retrying the call at this node does not help. */
  private static CallFailure failure(Refusal refusal) {
    return refusal.kind() == RefusalKind.NO_REPLICA
        ? CallFailure.refused(
            Status.Code.FAILED_PRECONDITION,
            refusal.message() + ": call a node that has one, or use the service KeyValue")
        : CallFailure.of(refusal);
  }
}
