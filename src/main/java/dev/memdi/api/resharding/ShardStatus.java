package dev.memdi.api.resharding;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import java.util.Optional;

/**
 * A shard's answer to {@link #QUERY} and to each {@link ReshardingMessage}.
 *
 * @param appliedIndex for a message, its own index
 * @param shardTime for a message, the timestamp of its entry
 * @param marks only in the answer to the query, since a shard stores the answers to messages
 */
public record ShardStatus(
    ShardLifecycle lifecycle,
    long appliedIndex,
    long shardTime,
    SessionMarks marks,
    int unconfirmedPops) {
  /** A shard answers it in every phase, also while it is locked or frozen. */
  public static final Operation.Read QUERY = new Operation.Fetch(ReshardingCodec.STATUS_QUERY);

  /** The status in the outcome of the query or of a message; empty unless that was done. */
  public static Optional<ShardStatus> in(Outcome outcome) {
    return outcome
            instanceof Outcome.Done(Result.Replied(ReplyValue.Bulk(Bytes bytes)), var assurance)
        ? Optional.of(ReshardingCodec.readStatus(bytes))
        : Optional.empty();
  }

  public Result toResult() {
    return new Result.Replied(ReplyValue.bulk(ReshardingCodec.toBytes(this)));
  }
}
