package dev.memdi.node.shard;

import dev.memdi.api.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Throttles the bytes per second that this node sends to move replicas. The configured rate is
 * lowered while the CPU is busy, so that clients go first. After a rest it starts slowly, since
 * only sending shows how much CPU time is to spare. Thread-safe.
 */
final class MoveRate implements LongSupplier {
  /** The share of the configured rate that is always left, so that each move ends. */
  static final double MIN = 1.0 / 16;

  private static final double BUSY = 0.9;
  private static final long BETWEEN_LOOKS = TimeUnit.SECONDS.toNanos(1);
  private static final long REST = TimeUnit.SECONDS.toNanos(5);

  private final Clock clock;
  private final LongSupplier configured;
  private final DoubleSupplier cpuLoad;
  private double share = 1;
  private long lookedAt;

  /**
   * @param cpuLoad the part of the machine's CPU time that was in use lately, from 0 to 1; less
   *     than 0 if it is unknown
   */
  MoveRate(Clock clock, LongSupplier configured, DoubleSupplier cpuLoad) {
    this.clock = clock;
    this.configured = configured;
    this.cpuLoad = cpuLoad;
    this.lookedAt = clock.nanos() - REST;
  }

  @Override
  public synchronized long getAsLong() {
    long now = clock.nanos();
    if (now - lookedAt >= BETWEEN_LOOKS) {
      share = nextShare(cpuLoad.getAsDouble(), now - lookedAt >= REST);
      lookedAt = now;
    }
    return Math.max(1, (long) (configured.getAsLong() * share));
  }

  private double nextShare(double load, boolean hasRested) {
    if (load < 0) {
      return 1;
    }
    return hasRested ? MIN : Math.clamp(load > BUSY ? share / 2 : share * 1.5, MIN, 1);
  }
}
