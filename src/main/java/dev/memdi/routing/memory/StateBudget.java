package dev.memdi.routing.memory;

import dev.memdi.api.Refusal;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the state that all connections retain between their requests, such as names, subscriptions
 * and watched keys. Anonymous clients have a small budget of their own, so that they can't take the
 * memory of users. Thread-safe.
 */
public final class StateBudget {
  private static final Refusal FULL =
      new Refusal.Busy("the memory for the state of all connections (memdi.node.client-memory)");

  /** The granularity of counting; smaller state is not counted. */
  private static final int STEP = 2 << 10;

  /** A user's connection may always retain this much, whatever others do. */
  private static final int GUARANTEED = 16 << 10;

  private static final int MAX_ANONYMOUS = 32 << 10;

  /** The state of one connection. Only its thread may use it. */
  public final class Part {
    private long counted;
    private boolean countedAsAnonymous;

    private Part() {}

    /**
     * Why the state may not grow to that size; empty if it may. One connection may exceed the
     * node's limit, so that a lone one is always served.
     */
    public Optional<Refusal> refuse(long bytes, boolean anonymous, long maxOfOne) {
      if (bytes < (anonymous ? STEP : GUARANTEED)) {
        return Optional.empty();
      } else if (anonymous && bytes > MAX_ANONYMOUS) {
        return Optional.of(new Refusal.TooLarge("an anonymous client", bytes, MAX_ANONYMOUS));
      } else if (bytes > maxOfOne) {
        return Optional.of(new Refusal.TooLarge("the state of the connection", bytes, maxOfOne));
      }
      long others = pool(anonymous).get() - (anonymous == countedAsAnonymous ? counted : 0);
      return others < limit.getAsLong() / (anonymous ? 4 : 1)
          ? Optional.empty()
          : Optional.of(FULL);
    }

    /** Sets the size of the state. */
    public void holds(long bytes, boolean anonymous) {
      long now = bytes / STEP * STEP;
      if (now != counted || (now > 0 && anonymous != countedAsAnonymous)) {
        pool(countedAsAnonymous).addAndGet(-counted);
        pool(anonymous).addAndGet(now);
        counted = now;
        countedAsAnonymous = anonymous;
      }
    }
  }

  private final AtomicLong ofUsers = new AtomicLong();
  private final AtomicLong ofAnonymous = new AtomicLong();
  private final LongSupplier limit;

  public StateBudget(LongSupplier limit) {
    this.limit = limit;
  }

  private AtomicLong pool(boolean anonymous) {
    return anonymous ? ofAnonymous : ofUsers;
  }

  public long held() {
    return ofUsers.get() + ofAnonymous.get();
  }

  public Part part() {
    return new Part();
  }
}
