package dev.memdi.api.resharding;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import java.util.List;

/**
 * What a resharding writes into the log of a shard. Each message may be applied again, and none
 * waits for a lock. {@link ShardStatus#in} reads the outcome.
 */
public sealed interface ReshardingMessage {
  /** Makes an empty shard that was never opened accept loads. Other shards ignore it. */
  record BeginLoading() implements ReshardingMessage {}

  /**
   * Rows of an old shard. The outcome is done if the load was applied, now or earlier. It is
   * refused if the shard is not loading, lacks the previous load, or has no free memory or disk.
   *
   * @param source the old shard, counted within its generation
   * @param number counts the loads from that source to this shard, from 1
   */
  record Load(int source, long number, Bytes rows) implements ReshardingMessage {}

  /** Ends the loading for good. Send it only after the previous generation was retired. */
  record Open() implements ReshardingMessage {}

  /**
   * Forbids shard 0 to retire in favour of this generation or an earlier one. It came too late if
   * the status names that generation as the successor.
   */
  record Cancel(ShardGeneration successor) implements ReshardingMessage {}

  /** Closes sessions of Java clients, each with all earlier ones of its series. */
  record CloseSessions(List<Long> sessions) implements ReshardingMessage {
    public CloseSessions {
      sessions = List.copyOf(sessions);
    }
  }

  /** Commits the shard's time. Unlike the time of a query, no later leader falls behind it. */
  record CommitTime() implements ReshardingMessage {}

  /** The operation that carries this message. */
  default Operation.Coordination operation() {
    return ReshardingCodec.operation(this);
  }
}
