package dev.memdi.multijvm;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps clients from taking the CPU time that starting nodes need. They work at full speed while
 * the test waits for their progress, and for a moment after it. So the next fault meets requests in
 * flight. Otherwise they pause after each request.
 */
final class ClientThrottle {
  private static final Duration HURRY = Duration.ofMillis(250);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private volatile long hurriedAt = System.nanoTime();

  /** The test waits for the clients. */
  void hurry() {
    hurriedAt = System.nanoTime();
  }

  /** A client calls this between its requests. */
  void pause() {
    if (System.nanoTime() - hurriedAt > HURRY.toNanos()) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}
