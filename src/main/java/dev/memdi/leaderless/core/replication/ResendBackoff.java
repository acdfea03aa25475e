package dev.memdi.leaderless.core.replication;

/**
 * Tells when to send something again that was not answered. The receiver may just be busy, and
 * would be busier with each copy. So the time doubles until it answers.
 */
public final class ResendBackoff {
  private static final int MOST = 16;

  private int wait = 2;
  private int checks;

  /** To be called from time to time. Whether to send it again. */
  public boolean isDue() {
    checks++;
    if (checks < wait) {
      return false;
    }
    checks = 0;
    wait = Math.min(2 * wait, MOST);
    return true;
  }

  /** There is an answer. The next message gets as much time as the last one. */
  public void answered() {
    checks = 0;
  }
}
