package dev.memdi.store.transaction;

import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.List;
import java.util.Optional;

/** A shard's reply to a {@link CommitMessage}. */
public sealed interface CommitReply {

  /**
   * The coordinator has that epoch, and must first complete the last decision.
   *
   * @param freeze that of the home, for the whole epoch
   * @param successor present if the home is retired
   */
  record Begun(
      long epoch, Optional<CommitDecision> last, Freeze freeze, Optional<ShardGeneration> successor)
      implements CommitReply {}

  /** The keys are locked, and have these revisions; 0 for an absent key. */
  record Locked(long index, long shardTime, WriteBounds.Room room, List<Long> revisions)
      implements CommitReply {}

  /**
   * A commit or a release is done. Its changes have that revision; 0 if the shard does not know it.
   */
  record Applied(long index) implements CommitReply {}

  /**
   * The batch is not committed, and never will be. A check has failed, requests were settled, or
   * the successor was cancelled. A retired home rejects every batch, and settles all its requests.
   *
   * @param settled the requests that had an outcome before, with that outcome
   */
  record Rejected(List<BatchAnswer> settled) implements CommitReply {}

  /** A release has removed a page of flushed keys. The shard stays locked until it is retried. */
  record Unfinished() implements CommitReply {}

  /** Another coordinator has begun, with at least that epoch. */
  record Fenced(long epoch) implements CommitReply {}
}
