package dev.memdi.node.parts;

import dev.memdi.api.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The machine's monotonic clock and wall clock. Only the wall clock runs while the machine is
 * suspended, so a wall clock that jumps ahead indicates a suspension. Setting the wall clock looks
 * the same, which only ends the current leases.
 */
public final class SystemClock implements Clock {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** More than a slewed wall clock gains between two readings. */
  static final long MIN_PAUSE_NANOS = 5 * NANOS_PER_MILLI;

  /** More than the error from rounding to milliseconds and reading the clocks one by one. */
  private static final long BLUR_NANOS = 2 * NANOS_PER_MILLI;

  /** How far the wall clock is ahead of the monotonic one, and when it last jumped ahead. */
  private record Lead(long nanos, long leaptAt) {}

  private final LongSupplier monotonicNanos;
  private final LongSupplier wallMillis;
  private final LongSupplier wallMicros;
  private final AtomicReference<Lead> lead;

  public SystemClock() {
    this(
        System::nanoTime,
        System::currentTimeMillis,
        () -> ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
  }

  SystemClock(LongSupplier monotonicNanos, LongSupplier wallMillis, LongSupplier wallMicros) {
    this.wallMicros = wallMicros;
    this.monotonicNanos = monotonicNanos;
    this.wallMillis = wallMillis;
    long now = monotonicNanos.getAsLong();
    this.lead = new AtomicReference<>(new Lead(leadAt(now), Long.MIN_VALUE));
  }

  @Override
  public long nanos() {
    long now = monotonicNanos.getAsLong();
    Lead before = lead.get();
    long ahead = leadAt(now);
    long gained = ahead - before.nanos;
    if (Math.abs(gained) > BLUR_NANOS && wasReadAtOnce(now)) {
      // If this fails, another thread has recorded the same jump.
      boolean leapt = gained >= MIN_PAUSE_NANOS;
      lead.compareAndSet(before, new Lead(ahead, leapt ? now : before.leaptAt));
    }
    return now;
  }

  /**
   * Whether this thread read both clocks without a delay in between. A delay looks like a
   * suspension of the machine; then the next reading decides.
   */
  private boolean wasReadAtOnce(long now) {
    return monotonicNanos.getAsLong() - now < NANOS_PER_MILLI;
  }

  private long leadAt(long now) {
    return wallMillis.getAsLong() * NANOS_PER_MILLI - now;
  }

  @Override
  public long resumedAt() {
    return lead.get().leaptAt;
  }

  @Override
  public long epochMillis() {
    return wallMillis.getAsLong();
  }

  @Override
  public long epochMicros() {
    return wallMicros.getAsLong();
  }
}
