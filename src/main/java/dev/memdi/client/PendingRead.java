package dev.memdi.client;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.NodeAnswer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A call that changes nothing, so it can always be retried. Without an answer, it ends with {@link
 * #nothing}.
 */
abstract sealed class PendingRead<T> implements PendingCall
    permits PendingQuorumRead, PendingChanges {
  private final long deadline;
  private final Consumer<T> whenDone;
  private final Consumer<Refusal> whenRefused;
  private final AtomicBoolean over = new AtomicBoolean();

  PendingRead(long deadline, Consumer<T> whenDone, Consumer<Refusal> whenRefused) {
    this.deadline = deadline;
    this.whenDone = whenDone;
    this.whenRefused = whenRefused;
  }

  /** The result in an answer; empty if the answer is of another kind. */
  abstract Optional<T> found(NodeAnswer answer);

  abstract T nothing();

  final long deadline() {
    return deadline;
  }

  /** The node may wait for other nodes. */
  @Override
  public final boolean expectsPromptAnswer() {
    return false;
  }

  @Override
  public final boolean isExpired(long now) {
    return now - deadline > 0;
  }

  @Override
  public void nodeResponds(long now) {}

  @Override
  public final boolean mayBeRetried() {
    return true;
  }

  /** A read has no session. */
  @Override
  public final boolean loseSession() {
    return true;
  }

  @Override
  public final void markMaybeDone() {
    // it changes nothing
  }

  @Override
  public final void end(NodeAnswer answer) {
    if (answer instanceof ClientAnswer refused
        && refused.outcome() instanceof Outcome.Refused why) {
      refuse(why.refusal());
    } else {
      end(found(answer).orElseGet(this::nothing));
    }
  }

  private void end(T result) {
    if (over.compareAndSet(false, true)) {
      whenDone.accept(result);
    }
  }

  @Override
  public final void refuse(Refusal why) {
    if (over.compareAndSet(false, true)) {
      whenRefused.accept(why);
    }
  }

  @Override
  public final void giveUp(boolean sent, String why) {
    end(nothing());
  }
}
