package dev.memdi.edge.resp;

/**
 * Adapts the number of commands in a batch to the size of their replies. A batch with large replies
 * needs several rounds, and their size is not known in advance.
 */
final class BatchSize {
  private static final int MIN = 16;
  static final int MAX = 1024;
  private static final int SMALL = 1 << 20;
  private static final int LARGE = 4 << 20;

  /** A status or a small number takes less than a request. */
  private static final int SHORT_REPLY = 16;

  private int limit = 128;
  private boolean hadShortReplies;

  int limit() {
    return limit;
  }

  /** Whether the last batch has freed more memory than its replies take. */
  boolean hadShortReplies() {
    return hadShortReplies;
  }

  /** Adjusts the limit after a batch whose replies took {@code bytes}. */
  void adapt(long bytes, int commands) {
    hadShortReplies = bytes > 0 && bytes <= (long) SHORT_REPLY * commands;
    if (bytes > LARGE) {
      limit = Math.max(MIN, limit / 2);
    } else if (bytes < SMALL) {
      limit = Math.min(MAX, limit * 2);
    }
  }
}
