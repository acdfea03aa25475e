package dev.memdi.coordination;

import dev.memdi.api.resharding.RetirementHook;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.api.resharding.ShardGeneration;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A request to retire all shards, from its arrival at the coordinator of shard 0 until its result.
 */
final class WaitingRetirement {
  final ShardGeneration successor;
  final Duration timeout;
  final RetirementHook hook;
  private final Consumer<RetirementResult> whenDone;
  private final AtomicBoolean ended = new AtomicBoolean();

  WaitingRetirement(CoordinatorActor.Retire request) {
    this.successor = request.successor();
    this.timeout = request.timeout();
    this.hook = request.hook();
    this.whenDone = request.whenDone();
  }

  boolean hasEnded() {
    return ended.get();
  }

  /** Reports the first result only. Any thread may call it. */
  void end(RetirementResult result) {
    if (!ended.getAndSet(true)) {
      whenDone.accept(result);
    }
  }
}
