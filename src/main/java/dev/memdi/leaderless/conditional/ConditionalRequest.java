package dev.memdi.leaderless.conditional;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import java.util.function.Consumer;

/** A request that waits for a {@link Sequencer}. */
final class ConditionalRequest {
  private static final DryRun.Effect NOT_RUN =
      new DryRun.Effect(new Outcome.Unknown("nobody has tried it"), false);

  final Request request;
  final long allowance;
  final long deadline;
  final Consumer<Outcome> whenDone;

  /** The result of the dry run, which takes effect if the sequencer accepts the writes. */
  DryRun.Effect effect = NOT_RUN;

  private boolean over;

  ConditionalRequest(Request request, long allowance, long deadline, Consumer<Outcome> whenDone) {
    this.request = request;
    this.allowance = allowance;
    this.deadline = deadline;
    this.whenDone = whenDone;
  }

  Operation.Write write() {
    return (Operation.Write) request.operation();
  }

  /** Whether it was answered already. */
  boolean isOver() {
    return over;
  }

  /** Marks the request as answered. Returns false if it already was. */
  boolean end() {
    boolean isFirst = !over;
    over = true;
    return isFirst;
  }

  void answer(Outcome outcome) {
    if (end()) {
      whenDone.accept(outcome);
    }
  }

  /** Answers it if it has waited for too long. */
  void expire(long now, boolean isInDoubt) {
    if (now - deadline >= 0) {
      fail("the majority that decides on conditions has not answered in time", isInDoubt);
    }
  }

  /**
   * @param isInDoubt whether the sequencer may have accepted the writes
   */
  void fail(String why, boolean isInDoubt) {
    answer(
        isInDoubt && effect.changes()
            ? new Outcome.Unknown(why)
            : new Outcome.Refused(new Refusal.Unavailable(why)));
  }
}
