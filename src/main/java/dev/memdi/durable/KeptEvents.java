package dev.memdi.durable;

/**
 * Decides how far a log's events are deleted: once they are replaced, and their owner does not want
 * to read them any more. Thread-safe.
 */
final class KeptEvents {
  private long replacedTo;
  private long keptAfter = Long.MAX_VALUE;

  /** A snapshot or a rewrite has replaced the events up to there. Returns how far to delete. */
  synchronized long replaced(long to) {
    replacedTo = Math.max(replacedTo, to);
    return Math.min(to, keptAfter);
  }

  /** Returns how far to delete now, or 0 if no deletion has waited for this. */
  synchronized long keepAfter(long sequenceNr) {
    boolean waited = keptAfter < replacedTo;
    keptAfter = sequenceNr;
    return waited ? Math.min(replacedTo, sequenceNr) : 0;
  }
}
