package dev.memdi.leaderless.request;

import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import java.util.function.Consumer;

/** A classified request that no replica has executed yet. */
record CoordinatedRequest(
    Request request,
    RequestKind kind,
    long deadline,
    Consumer<Outcome> whenDone,
    boolean unreserved) {
  boolean isRead() {
    return request.operation() instanceof Operation.Read;
  }

  long bytes() {
    return OperationSize.of(request.operation());
  }

  void refuse(Refusal refusal) {
    whenDone.accept(new Outcome.Refused(refusal));
  }
}
