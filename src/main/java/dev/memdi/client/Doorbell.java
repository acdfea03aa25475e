package dev.memdi.client;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread sleep until others have work for it. Unlike a lock with a condition, ringing
 * costs almost nothing while the thread is awake. Thread-safe.
 */
final class Doorbell {
  private final AtomicReference<@Nullable Thread> sleeper = new AtomicReference<>();

  /** Wakes the thread if it sleeps. Add the work first. */
  void ring() {
    Thread thread = sleeper.get();
    if (thread != null && sleeper.compareAndSet(thread, null)) {
      LockSupport.unpark(thread);
    }
  }

  /** Sleeps until there is work. */
  void await(BooleanSupplier hasWork) throws InterruptedException {
    while (!hasWork.getAsBoolean()) {
      sleeper.set(Thread.currentThread());
      if (!hasWork.getAsBoolean()) {
        LockSupport.park(this);
      }
      sleeper.set(null);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
