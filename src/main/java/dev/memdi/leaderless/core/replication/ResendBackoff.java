package dev.memdi.leaderless.core.replication;

/**
 * Exponential backoff for unanswered messages. The receiver may just be busy, and each duplicate
 * would make it busier.
 */
public final class ResendBackoff {
  private static final int MAX = 16;

  private int wait = 2;
  private int checks;

  /** Counts one tick, and returns whether to send the message again. */
  public boolean isDue() {
    checks++;
    if (checks < wait) {
      return false;
    }
    checks = 0;
    wait = Math.min(2 * wait, MAX);
    return true;
  }

  /** There is an answer. The next message gets as much time as the last one. */
  public void answered() {
    checks = 0;
  }
}
