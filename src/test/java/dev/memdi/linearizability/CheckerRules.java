package dev.memdi.linearizability;

import dev.memdi.api.Key;
import java.time.Duration;
import java.util.function.ToIntFunction;

/**
 * What a history is judged by.
 *
 * @param shardOf the shard of a key: operations on several keys are atomic within one
 * @param revisions whether results show true revisions; false for a protocol that hides them
 * @param slack how much earlier or later than its time to live a key may expire, at least
 * @param drift and how much more, as a part of the time to live: by how much clocks' rates differ
 * @param widestRead reads of more keys than this are judged key by key, lest one scan tie all keys
 *     into one group that is too large to search
 * @param steps how much work may be spent on a history before it is given up as undecided; a step
 *     is one task tried in one state, and takes about a microsecond
 * @param transactions whether batches and steps are atomic over shards too
 */
public record CheckerRules(
    ToIntFunction<Key> shardOf,
    boolean revisions,
    Duration slack,
    double drift,
    int widestRead,
    long steps,
    boolean transactions) {

  /** The rules of a single perfect process: one shard, and TTLs that are exact to a millisecond. */
  public static final CheckerRules STRICT =
      new CheckerRules(key -> 0, true, Duration.ofMillis(1), 0, 64, 2_000_000, false);

  public CheckerRules withShards(ToIntFunction<Key> shardOf) {
    return new CheckerRules(shardOf, revisions, slack, drift, widestRead, steps, transactions);
  }

  public CheckerRules withTransactions() {
    return new CheckerRules(shardOf, revisions, slack, drift, widestRead, steps, true);
  }

  public CheckerRules withoutRevisions() {
    return new CheckerRules(shardOf, false, slack, drift, widestRead, steps, transactions);
  }

  public CheckerRules withSlack(Duration slack, double drift) {
    return new CheckerRules(shardOf, revisions, slack, drift, widestRead, steps, transactions);
  }

  public CheckerRules withWidestRead(int widestRead) {
    return new CheckerRules(shardOf, revisions, slack, drift, widestRead, steps, transactions);
  }

  public CheckerRules withSteps(long steps) {
    return new CheckerRules(shardOf, revisions, slack, drift, widestRead, steps, transactions);
  }

  /** Returns the tolerance, in nanoseconds, for the end of a TTL of {@code nanos}. */
  long slackOf(long nanos) {
    return slack.toNanos() + (long) (nanos * drift);
  }
}
