package dev.memdi.command.scan;

import java.util.function.LongConsumer;

/**
 * Issues the numbers of a node's cursors from a counter, so that a forgotten number returns only
 * after a whole cycle. Decision 0085 explains which collisions that excludes. Thread-safe.
 *
 * <p>A number has 31 bits. The highest is set, so it is above the cursors of Redis. The next one
 * marks a scan that has started again, and the other 29 are the counter's.
 */
public final class CursorNumbers {
  /** How far the stored counter is ahead. */
  public static final long RESERVE = 1_000_000;

  private static final int BITS = 29;
  private static final long CYCLE = 1L << BITS;

  /** The counts that a node may use: those with its rank among the nodes as their remainder. */
  public record Share(int rank, int nodes) {}

  private long counter;
  private long storeAt;
  private LongConsumer store = _ -> {};

  /**
   * Continues at {@code first}. {@code later} gets the count at which the next start may continue:
   * with the first cursor, and then after half of each reserve. It must not block.
   */
  public synchronized void resume(long first, LongConsumer later) {
    counter = first;
    storeAt = first;
    store = later;
  }

  /** Lets the next cursor store the count, after a write has failed. */
  public synchronized void storeAgain() {
    storeAt = counter;
  }

  synchronized long next(Share share) {
    while (Math.floorMod(counter, CYCLE) % share.nodes != share.rank) {
      counter++;
    }
    if (counter >= storeAt) {
      storeAt = counter + RESERVE / 2;
      store.accept(counter + RESERVE);
    }
    return counter++;
  }

  /** Whether the counter is still nearly a whole cycle away from that count. */
  synchronized boolean isRecent(long count) {
    return count < counter && counter - count < RESERVE;
  }

  static long numberOf(long count, boolean isRestarted) {
    return (isRestarted ? 3 : 2) * CYCLE + Math.floorMod(count, CYCLE);
  }

  static boolean isRestarted(long number) {
    return number >>> BITS == 3;
  }
}
