package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.client.protocol.ChangesQuestion;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How far a watch is in each shard. A question follows from the answer before it and nothing else,
 * so any node can answer the next one. Not thread-safe.
 */
public final class WatchProgress {
  private final ChangesQuestion[] next;

  /** Starts at the present. */
  public WatchProgress(int shards, Bytes prefix) {
    next =
        IntStream.range(0, shards)
            .mapToObj(shard -> new ChangesQuestion(shard, ChangesQuestion.UNKNOWN, prefix, 0))
            .toArray(ChangesQuestion[]::new);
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

  /** Goes on behind an answer. Returns what is missing before its changes. */
  public Optional<Changes.Gap> advance(int shard, Changes answer) {
    ChangesQuestion asked = next[shard];
    boolean gap = answer.gap() && asked.from() > 0;
    long end = Math.max(gap ? answer.from() : asked.from(), answer.next());
    if (end > 0) {
      next[shard] = new ChangesQuestion(shard, answer.shard(), asked.prefix(), end);
    }
    return gap
        ? Optional.of(new Changes.Gap(answer.shard(), asked.from(), answer.from()))
        : Optional.empty();
  }
}
