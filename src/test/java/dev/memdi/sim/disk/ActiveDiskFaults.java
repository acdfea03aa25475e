package dev.memdi.sim.disk;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** The current faults of a disk. It starts without any, and each can be healed. */
public final class ActiveDiskFaults {
  /** More than any test writes. */
  public static final long PLENTY = 1L << 40;

  private long capacity = PLENTY;
  private double writeFailure;
  private double forceFailure;
  private Duration minDelay = Duration.ZERO;
  private Duration maxDelay = Duration.ZERO;
  private Duration extraDelay = Duration.ZERO;
  private long bandwidth = Long.MAX_VALUE;
  private boolean hangs;
  private DiskListener listener = DiskListener.NONE;

  /** Limits the disk to this many bytes. Existing data stays. */
  public void capacity(long bytes) {
    capacity = bytes;
  }

  /** From now on a write, or the making of a file, fails with this chance. */
  public void failWrites(double chance) {
    writeFailure = chance;
  }

  /** Makes each fsync fail with this probability. */
  public void failForces(double chance) {
    forceFailure = chance;
  }

  /** Sets the range of an fsync's normal duration. The default is zero. */
  public void delays(Duration min, Duration max) {
    minDelay = min;
    maxDelay = max;
  }

  /** Makes each fsync take up to this much longer. */
  public void extraDelay(Duration max) {
    extraDelay = max;
  }

  /** An fsync also takes the time that its file's new bytes need. The default is no limit. */
  public void bandwidth(long bytesPerSecond) {
    bandwidth = bytesPerSecond;
  }

  /** While the disk hangs, no fsync ends. */
  public void hang(boolean now) {
    hangs = now;
  }

  public void listen(DiskListener next) {
    listener = next;
  }

  DiskListener listener() {
    return listener;
  }

  boolean hangs() {
    return hangs;
  }

  Duration transferTime(long bytes) {
    return Duration.ofSeconds(bytes).dividedBy(bandwidth);
  }

  long capacity() {
    return capacity;
  }

  boolean writeFails(RandomGenerator random) {
    return writeFailure > 0 && random.nextDouble() < writeFailure;
  }

  boolean forceFails(RandomGenerator random) {
    return forceFailure > 0 && random.nextDouble() < forceFailure;
  }

  Duration delay(RandomGenerator random) {
    return draw(minDelay, maxDelay, random).plus(draw(Duration.ZERO, extraDelay, random));
  }

  private static Duration draw(Duration min, Duration max, RandomGenerator random) {
    return max.isZero()
        ? Duration.ZERO
        : Duration.ofNanos(random.nextLong(min.toNanos(), max.toNanos() + 1));
  }
}
