package dev.memdi.routing.memory;

import dev.memdi.api.codec.MessageCopies;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for the requests of all connections together, in all protocols. With a limit
 * for each connection alone, many large requests at once could exhaust the heap of every node, and
 * so lose the data of an in-memory keyspace. Thread-safe.
 */
public final class InputBudget {
  /** The input of one connection or call. */
  public final class Part {
    private volatile long counted;
    private volatile long request; // a part of counted, or 0

    private Part() {}

    /** Sets the size of the input, which is one request. */
    public void holds(long bytes) {
      holds(bytes, bytes);
    }

    /** Sets the size of the input, and of the largest request that it may contain. */
    public void holds(long bytes, long largestRequest) {
      long now = bytes > step ? Math.ceilDiv(bytes, step) * step : 0;
      long largest = largestRequest > limit / 32 ? Math.min(now, largestRequest) : 0;
      if (now != counted || largest != request) {
        count(now, largest);
      }
    }

    private synchronized void count(long now, long largest) {
      held.addAndGet(now - counted);
      if (isLarge(largest) != isLarge(request)) {
        var _ = isLarge(largest) ? large.add(this) : large.remove(this);
      }
      counted = now;
      request = largest;
    }

    /**
     * Whether this input must be refused because other connections have used up the budget. The
     * copies of a large request never count against a pipeline of small requests.
     */
    public boolean isTooMuch() {
      long own = counted;
      if (own == 0) {
        return false;
      }
      long others = held.get() - own;
      return others > limit || (request > 0 && lacksMemoryForCopies(others));
    }
  }

  private final AtomicLong held = new AtomicLong();
  private final Set<Part> large = ConcurrentHashMap.newKeySet();
  private final long limit;
  private final long step;
  private final WriteBudget writes;

  /**
   * @param step the granularity of counting; smaller input is not counted. So small requests seldom
   *     change the counter that all threads share, also in a long pipeline.
   * @param writes the writes in flight, which share their memory with the input
   */
  public InputBudget(long limit, long step, WriteBudget writes) {
    this.limit = limit;
    this.step = step;
    this.writes = writes;
  }

  private boolean isLarge(long bytes) {
    return bytes > limit / 16;
  }

  /**
   * Whether the copies of large requests would exceed the heap. Reservations serialize large
   * writes, so only the largest counts, with two more copies for the writes of other nodes.
   */
  private boolean lacksMemoryForCopies(long others) {
    long inFlight = writes.inFlight();
    long largest = large.stream().mapToLong(part -> part.request).max().orElse(0);
    long copies = Math.max((MessageCopies.AT_ONCE + 1) * largest, writes.copies());
    return others + inFlight > limit / 8 && copies > 0 && held.get() + copies > writes.capacity();
  }

  public long held() {
    return held.get();
  }

  public Part part() {
    return new Part();
  }
}
