package dev.memdi.routing;

import dev.memdi.memory.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the reservations of large writes after their timeout, until their shard answers. The log
 * and the store still hold them, so short timeouts would otherwise bypass the account.
 */
final class TimedOutWrites {
  /** After this time without an answer, a write counts as lost. */
  static final Duration LOST_AFTER = Duration.ofSeconds(10);

  private record Write(long sequence, Reservation paid, long timedOutAt) {}

  private final List<Write> writes = new ArrayList<>();

  /** Takes over the reservation of a write, if it has one. */
  void add(long sequence, @Nullable Reservation paid, long now) {
    if (paid != null) {
      writes.add(new Write(sequence, paid, now));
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
    writes.stream().filter(which).forEach(write -> write.paid.close());
    writes.removeIf(which);
  }
}
