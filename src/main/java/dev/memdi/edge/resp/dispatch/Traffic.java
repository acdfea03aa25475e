package dev.memdi.edge.resp.dispatch;

import java.util.concurrent.atomic.LongAdder;

/** The bytes that all clients have sent, or all have received. Thread-safe. */
public final class Traffic {
  private final LongAdder bytes = new LongAdder(); // threads that collide get cells of their own
  private volatile long atReset;
  private volatile double kibPerSecond;
  private long sampled;

  Traffic() {}

  public void add(long more) {
    bytes.add(more);
  }

  public long sinceReset() {
    long before = atReset;
    return bytes.sum() - before;
  }

  /** The rate between the last two samples. */
  public double kibPerSecond() {
    return kibPerSecond;
  }

  synchronized void sample(double secondsPassed) {
    long total = bytes.sum();
    kibPerSecond = (total - sampled) / 1024.0 / secondsPassed;
    sampled = total;
  }

  void reset() {
    atReset = bytes.sum();
  }
}
