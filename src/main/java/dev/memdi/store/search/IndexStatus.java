package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.search.shard.IndexAnswer;

/**
 * The state of one replica's search index.
 *
 * @param failedDocuments those that are left out for a bad value
 * @param progress of the build, from 0 to 1
 * @param bytes of the documents
 * @param fixedBytes what it takes in each shard beside them
 */
public record IndexStatus(
    Bytes name,
    State state,
    double progress,
    long documents,
    long failedDocuments,
    long bytes,
    long fixedBytes) {

  /** Whether a search would wait long: for a build, or for over a thousand changed documents. */
  public boolean isFarBehind() {
    return state == State.BUILDING
        || (state == State.READY
            && progress < 0.99
            && documents * (1 - progress) > 1000 * progress);
  }

  /** The error for a request whose time has run out while it waited. */
  IndexAnswer.Failure timeout() {
    return progress == 1
        ? IndexAnswer.Failure.TIMEOUT
        : new IndexAnswer.Failure(
            "%s: the index is being built (%d %%)"
                .formatted(IndexAnswer.Failure.TIMEOUT.line(), (int) (100 * progress)));
  }

  /** Whether searches wait, run or get an error. */
  public enum State {
    BUILDING,
    READY,
    FAILED
  }
}
