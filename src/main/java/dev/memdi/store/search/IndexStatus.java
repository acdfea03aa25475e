package dev.memdi.store.search;

import dev.memdi.api.Bytes;

/**
 * The state of one replica's search index.
 *
 * @param failedDocuments those that are left out for a bad value
 * @param progress of the build, from 0 to 1
 */
public record IndexStatus(
    Bytes name, State state, double progress, long documents, long failedDocuments, long bytes) {

  /** Whether searches wait, run or get an error. */
  public enum State {
    BUILDING,
    READY,
    FAILED
  }
}
