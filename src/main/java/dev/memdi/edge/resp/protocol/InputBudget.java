package dev.memdi.edge.resp.protocol;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for the requests of all connections together. With a limit for each connection
 * alone, many large requests at once could exhaust the heap of every node, and so end a keyspace in
 * memory. Thread-safe.
 */
public final class InputBudget {
  /**
   * Less input does not count, and more counts in steps of this size. So small requests seldom
   * change the counter that all threads share, also in a long pipeline.
   */
  static final long SMALL = 16 << 10;

  /** The input of one connection. Only its thread may use it. */
  final class Part {
    private long counted;

    private Part() {}

    void holds(long bytes) {
      long now = bytes > SMALL ? Math.ceilDiv(bytes, SMALL) * SMALL : 0;
      if (now != counted) {
        held.addAndGet(now - counted);
        counted = now;
      }
    }

    /** Whether this input is large and the other connections exceed the limit already. */
    boolean isTooMuch() {
      return counted > 0 && held.get() - counted > limit;
    }
  }

  private final AtomicLong held = new AtomicLong();
  private final long limit;

  InputBudget(long limit) {
    this.limit = limit;
  }

  /** A quarter of the heap. By default, the data may take half. */
  public static InputBudget ofHeap() {
    return new InputBudget(Runtime.getRuntime().maxMemory() / 4);
  }

  public long held() {
    return held.get();
  }

  Part part() {
    return new Part();
  }
}
