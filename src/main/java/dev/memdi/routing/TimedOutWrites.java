package dev.memdi.routing;

import dev.memdi.routing.memory.WriteBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps large writes in the {@link WriteBudget} after their timeout, until their shard answers. The
 * log and the store still hold them, so short timeouts would otherwise bypass the budget.
 */
final class TimedOutWrites {
  /** After this time without an answer, a write counts as lost. */
  static final Duration LOST_AFTER = Duration.ofSeconds(10);

  private record Write(long sequence, long bytes, long timedOutAt) {}

  private final WriteBudget budget;
  private final List<Write> writes = new ArrayList<>();

  TimedOutWrites(WriteBudget budget) {
    this.budget = budget;
  }

  /** Takes over the bytes that a write holds in the budget. */
  void add(long sequence, long bytes, long now) {
    if (bytes > 0) {
      writes.add(new Write(sequence, bytes, now));
    }
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  void answered(long sequence) {
    if (!writes.isEmpty()) { // this runs for every answer, so it must not allocate
      release(write -> write.sequence == sequence);
    }
  }

  void expire(long now) {
    release(write -> now - write.timedOutAt >= LOST_AFTER.toNanos());
  }

  void releaseAll() {
    release(_ -> true);
  }

  private void release(Predicate<Write> which) {
    budget.release(writes.stream().filter(which).mapToLong(Write::bytes).sum());
    writes.removeIf(which);
  }
}
