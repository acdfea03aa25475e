package dev.memdi.coordination;

import dev.memdi.api.resharding.RetirementResult;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A request to retire all shards, from its arrival at the coordinator of shard 0 until its result.
 */
final class WaitingRetirement {
  final CoordinatorActor.Retire asked;
  private final AtomicBoolean ended = new AtomicBoolean();

  WaitingRetirement(CoordinatorActor.Retire asked) {
    this.asked = asked;
  }

  boolean hasEnded() {
    return ended.get();
  }

  /** Reports the first result only. Any thread may call it. */
  void end(RetirementResult result) {
    if (!ended.getAndSet(true)) {
      asked.whenDone().accept(result);
    }
  }
}
