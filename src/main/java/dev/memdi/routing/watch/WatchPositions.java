package dev.memdi.routing.watch;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The position of a watch in each shard: the first revision that it has not seen. 0 stands for the
 * present while its revision is unknown. The resume token is the list of positions in the order of
 * the shards, separated by dots. After a resharding, the number of the generation's first shard and
 * a hyphen precede them. Belongs to one watch and is not thread-safe.
 */
public final class WatchPositions {
  /** In characters: the generation, and 18 digits and a dot for each shard. */
  public static final int MAX_TOKEN = 10 + Keyspaces.MOST_SHARDS * (18 + 1);

  private static final Pattern POSITION = Pattern.compile("[0-9]{1,18}");

  private final ShardGeneration generation;
  private final long[] next;
  private int unknown;

  private WatchPositions(ShardGeneration generation, long[] next) {
    this.generation = generation;
    this.next = next;
    this.unknown = (int) Arrays.stream(next).filter(position -> position == 0).count();
  }

  static WatchPositions at(Continuation start) {
    long[] next = new long[start.generation().shards()];
    Arrays.setAll(next, start::position);
    return new WatchPositions(start.generation(), next);
  }

  /** Starts at the present. */
  static WatchPositions present(ShardGeneration generation) {
    return at(Continuation.atPresent(generation));
  }

  /** Starts at the beginning of the history. */
  static WatchPositions start(ShardGeneration generation) {
    return at(new Continuation(generation, Collections.nCopies(generation.shards(), 1L)));
  }

  /**
   * Parses a resume token; empty if it is not valid for a keyspace that began as {@code initial}.
   */
  static Optional<WatchPositions> parse(String token, ShardGeneration initial) {
    int hyphen = token.indexOf('-');
    String[] parts = token.substring(hyphen + 1).split("\\.", -1);
    int shards = parts.length;
    Optional<ShardGeneration> generation =
        hyphen < 0
            ? Optional.of(initial).filter(it -> it.shards() == shards)
            : ShardGeneration.parse(token.substring(0, hyphen) + "x" + shards);
    if (generation.isEmpty()) {
      return Optional.empty();
    }
    long[] next = new long[shards];
    for (int i = 0; i < shards; i++) {
      next[i] = POSITION.matcher(parts[i]).matches() ? Long.parseLong(parts[i]) : 0;
      if (next[i] == 0) {
        return Optional.empty(); // a token is sent only when all positions are known
      }
    }
    return Optional.of(new WatchPositions(generation.get(), next));
  }

  ShardGeneration generation() {
    return generation;
  }

  int shards() {
    return next.length;
  }

  long of(int shard) {
    return next[shard];
  }

  /** Whether there is a token to resume from. */
  boolean known() {
    return unknown == 0;
  }

  /** Moves a position forward; returns whether it changed. */
  boolean advance(int shard, long to) {
    if (to <= next[shard]) {
      return false;
    }
    move(shard, to);
    return true;
  }

  /** Sets a position, which may be lower than before. */
  void move(int shard, long to) {
    unknown -= next[shard] == 0 ? 1 : 0;
    next[shard] = to;
  }

  /** The token of the initial generation has no number, so that nodes of all releases accept it. */
  String token(ShardGeneration initial) {
    StringJoiner token =
        new StringJoiner(".", generation.equals(initial) ? "" : generation.first() + "-", "");
    for (long position : next) {
      token.add(Long.toString(position));
    }
    return token.toString();
  }
}
