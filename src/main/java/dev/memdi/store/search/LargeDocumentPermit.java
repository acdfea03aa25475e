package dev.memdi.store.search;

import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one thread of the JVM at a time index or load a large document. That takes many times its
 * size, and all indexes over its key do it at the same moment, also after each restart. A holder
 * must not open a second permit, or wait for the thread of another index.
 */
final class LargeDocumentPermit implements AutoCloseable {
  static final int LARGE_BYTES = 128 << 10;
  private static final ReentrantLock LOCK = new ReentrantLock(true);

  private long bytes;

  /** Waits for the permit once the document turns out to be large. */
  void reading(int length) {
    bytes += length;
    if (bytes > LARGE_BYTES && !LOCK.isHeldByCurrentThread()) {
      LOCK.lock();
    }
  }

  @Override
  public void close() {
    if (LOCK.isHeldByCurrentThread()) {
      LOCK.unlock();
    }
  }
}
