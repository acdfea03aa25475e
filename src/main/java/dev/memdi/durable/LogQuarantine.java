package dev.memdi.durable;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Keeps one damaged log while a new log takes its place. */
interface LogQuarantine {
  /** Where the quarantined log is, for an operator; empty if there is none. */
  Optional<String> place() throws IOException;

  /**
   * Quarantines the log, and notes that it is being discarded. Completes when both are durable;
   * nothing may be deleted before.
   */
  CompletionStage<Void> keep() throws IOException;

  /** Like {@link #keep}, and an earlier quarantined log does not stand in for this one. */
  default CompletionStage<Void> keepBesideEarlier() throws IOException {
    return keep();
  }

  /** Whether {@link #keep} leaves the log readable under its name, so that it must be deleted. */
  boolean keepsCopy();

  /** Whether {@link #keep} was called and {@link #markReplaced} not since. */
  boolean isBeingDiscarded() throws IOException;

  /** Notes that a new log has started; completes when that is durable. */
  CompletionStage<Void> markReplaced() throws IOException;

  /** Deletes all quarantined logs; completes when that is durable. */
  CompletionStage<Void> dispose() throws IOException;
}
