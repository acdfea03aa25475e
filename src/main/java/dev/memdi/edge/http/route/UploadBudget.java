package dev.memdi.edge.http.route;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for the request bodies of all connections together. With a limit per request
 * alone, a thousand connections could fill the heap.
 */
public final class UploadBudget {
  private final AtomicLong left;

  public UploadBudget(long bytes) {
    left = new AtomicLong(bytes);
  }

  /** Reserves {@code bytes} if that many are left. */
  boolean take(long bytes) {
    long before = left.get();
    while (before >= bytes) {
      if (left.compareAndSet(before, before - bytes)) {
        return true;
      }
      before = left.get();
    }
    return false;
  }

  void giveBack(long bytes) {
    left.addAndGet(bytes);
  }
}
