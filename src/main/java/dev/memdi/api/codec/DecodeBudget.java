package dev.memdi.api.codec;

import dev.memdi.api.Refusal;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Limits the items that one request of a client decodes into, since a tiny item takes many times
 * its bytes. Logs, snapshots and messages between nodes have no budget. Not thread-safe.
 */
public final class DecodeBudget {
  /** What a byte string counts, such as an argument, a key or an element. */
  public static final int STRING = 48;

  /** What any other item counts, such as an operation. */
  static final int RECORD = 256;

  /** Clients join small requests up to 64 KiB. These fit with any limit. */
  private static final long MIN_LIMIT = 64 * 1024 * RECORD;

  private final long limit;
  private final Function<Refusal, RuntimeException> exception;
  private final LongConsumer reserve;
  private long used;

  /**
   * @param messageLimit {@code memdi.limits.message}
   * @param exception makes what is thrown if the items exceed the limit
   * @param reserve gets the total after each charge, and may throw if the node has no free memory
   *     for it
   */
  public DecodeBudget(
      long messageLimit, Function<Refusal, RuntimeException> exception, LongConsumer reserve) {
    this.limit = Math.max(MIN_LIMIT, messageLimit);
    this.exception = exception;
    this.reserve = reserve;
  }

  /** Counts the memory of items before they are allocated. */
  public void charge(long bytes) {
    used += bytes;
    if (used > limit) {
      throw exception.apply(new Refusal.TooLarge("the request's memory for items", used, limit));
    }
    reserve.accept(used);
  }
}
