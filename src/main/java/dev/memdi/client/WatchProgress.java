package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.client.protocol.ChangesQuestion;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * How far a watch is in each shard. A question follows from the answer before it and nothing else,
 * so any node can answer the next one. Not thread-safe.
 */
public final class WatchProgress {
  private final ChangesQuestion[] next;
  private final boolean isRestarted;

  /** Starts at the present. */
  public WatchProgress(int shards, Bytes prefix) {
    this(
        shards,
        shard -> new ChangesQuestion(shard, ChangesQuestion.UNKNOWN, prefix, 0, shards),
        false);
  }

  private WatchProgress(int shards, IntFunction<ChangesQuestion> first, boolean isRestarted) {
    this.isRestarted = isRestarted;
    this.next = new ChangesQuestion[shards];
    Arrays.setAll(next, first);
  }

  /** Continues in other shards. At their present, a watch that has begun reports gaps. */
  public WatchProgress continued(Continuation start, boolean hasBegun) {
    ShardGeneration generation = start.generation();
    return new WatchProgress(
        generation.shards(),
        shard ->
            new ChangesQuestion(
                shard,
                generation.first() + shard,
                next[0].prefix(),
                start.position(shard),
                generation.shards()),
        hasBegun);
  }

  /**
   * Starts a watch that has begun at the present of its shards. Each reports a gap once its
   * position is known. The first shard keeps its number in the cluster, so that nodes still refuse
   * the watch of a dropped keyspace.
   */
  public WatchProgress restarted() {
    return continued(Continuation.atPresent(new ShardGeneration(next[0].number(), shards())), true);
  }

  /** Whether the watch has read the last page of this retired shard. */
  public boolean hasEnded(int shard) {
    return next[shard].from() == Continuation.END;
  }

  public long endedShards() {
    return IntStream.range(0, next.length).filter(this::hasEnded).count();
  }

  public int shards() {
    return next.length;
  }

  /** Returns the next request for the changes of a shard. */
  public ChangesQuestion question(int shard) {
    return next[shard];
  }

  /** Whether the watch knows where it has started in this shard. */
  public boolean isKnown(int shard) {
    return next[shard].from() > 0;
  }

  /** Whether the watch knows where it has started. */
  public boolean isKnown() {
    return IntStream.range(0, next.length).allMatch(this::isKnown);
  }

  /** Continues after an answer. Returns what is missing before its changes. */
  public Optional<Changes.Gap> advance(int shard, Changes answer) {
    ChangesQuestion asked = next[shard];
    boolean gap = answer.gap() && asked.from() > 0;
    long end = Math.max(gap ? answer.from() : asked.from(), answer.next());
    if (end > 0) {
      next[shard] = new ChangesQuestion(shard, answer.shard(), asked.prefix(), end, next.length);
    }
    if (isRestarted && asked.from() == 0 && end > 0) {
      return Optional.of(new Changes.Gap(answer.shard(), 0, end));
    }
    return gap
        ? Optional.of(new Changes.Gap(answer.shard(), asked.from(), answer.from()))
        : Optional.empty();
  }
}
