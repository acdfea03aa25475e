package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Clock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tells the edges whose requests wait for a lock that its holder still works, so that patient
 * requests wait on. A lock whose coordinator is stuck causes no report, and they time out.
 */
final class LockProgress {
  private static final long PAUSE_NANOS = 250_000_000;

  private final Clock clock;
  private final AnswerBatcher replies;
  private final Supplier<Stream<ActorRef<Answers>>> waiting;
  private long seen;
  private long reportedAt;

  LockProgress(Clock clock, AnswerBatcher replies, Supplier<Stream<ActorRef<Answers>>> waiting) {
    this.clock = clock;
    this.replies = replies;
    this.waiting = waiting;
    this.reportedAt = clock.nanos() - PAUSE_NANOS;
  }

  /** Takes the {@link StateMachine#lockProgress} after each change of the state. */
  void review(long progress) {
    if (progress != seen && clock.nanos() - reportedAt >= PAUSE_NANOS) {
      reportedAt = clock.nanos();
      replies.reportLock(waiting.get());
    }
    seen = progress;
  }
}
