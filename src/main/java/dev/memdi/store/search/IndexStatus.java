package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.search.shard.IndexAnswer;
import java.util.List;

/**
 * The state of one replica's search index.
 *
 * @param failedDocuments those that are left out for a bad value
 * @param progress of the build, from 0 to 1
 * @param bytes of the documents
 * @param fixedBytes what it takes in each shard, however few documents that has
 */
public record IndexStatus(
    Bytes name,
    State state,
    double progress,
    long documents,
    long failedDocuments,
    long bytes,
    long fixedBytes) {

  public static ReplicaIndexes summary(List<IndexStatus> all) {
    List<IndexStatus> usable = all.stream().filter(it -> it.state != State.FAILED).toList();
    return new ReplicaIndexes(
        usable.size(),
        (int) usable.stream().filter(IndexStatus::isFarBehind).count(),
        all.size() - usable.size(),
        (int) (1000 * usable.stream().mapToDouble(IndexStatus::progress).min().orElse(1)),
        all.stream().mapToLong(IndexStatus::fixedBytes).sum());
  }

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
