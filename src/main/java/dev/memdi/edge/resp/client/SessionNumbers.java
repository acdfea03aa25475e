package dev.memdi.edge.resp.client;

import dev.memdi.api.ClientSession;
import dev.memdi.cluster.admission.SealScope;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Gives each client of this node a number for its session, and limits how many sessions write
 * through this node, since shards remember them for some minutes. Thread-safe.
 */
public final class SessionNumbers {
  /** Enough for 10,000 long-lived clients. */
  static final int MAX = 50_000;

  private static final long PERIOD = Duration.ofMinutes(10).toNanos();

  private final RandomGenerator random;
  private final SealScope seals;
  private long last;
  private int count;
  private long since;

  /**
   * @param random must differ from that of every other node, and of earlier runs of this one
   */
  public SessionNumbers(RandomGenerator random, SealScope seals, long now) {
    this.seals = seals;
    this.random = random;
    this.last = ClientSession.first(random);
    this.since = now;
  }

  public SealScope seals() {
    return seals;
  }

  synchronized long next() {
    last = ClientSession.isLast(last) ? ClientSession.first(random) : last + 1;
    return last;
  }

  /** Whether a connection may write in a further session; false after too many in some minutes. */
  synchronized boolean admit(long now) {
    if (now - since >= PERIOD) {
      since = now;
      count = 0;
    }
    return count++ < MAX;
  }
}
