package dev.memdi.routing.watch;

import dev.memdi.api.Keyspaces;
import java.util.Arrays;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * The position of a watch in each shard: the first revision that it has not seen. 0 stands for the
 * present while its revision is unknown. The resume token is the list of positions in the order of
 * the shards, separated by dots. Belongs to one watch and is not thread-safe.
 */
public final class WatchPositions {
  /** In characters: 18 digits and a dot for each shard. */
  public static final int LONGEST_TOKEN = Keyspaces.MOST_SHARDS * (18 + 1);

  private final long[] next;
  private int unknown;

  private WatchPositions(long[] next) {
    this.next = next;
    for (long position : next) {
      unknown += position == 0 ? 1 : 0;
    }
  }

  /** Starts at the present. */
  static WatchPositions present(int shards) {
    return new WatchPositions(new long[shards]);
  }

  /** Starts at the beginning of the history. */
  static WatchPositions start(int shards) {
    long[] next = new long[shards];
    Arrays.fill(next, 1);
    return new WatchPositions(next);
  }

  /** Parses a resume token; empty if it is not valid for a keyspace with {@code shards} shards. */
  static Optional<WatchPositions> parse(String token, int shards) {
    String[] parts = token.split("\\.", -1);
    if (parts.length != shards) {
      return Optional.empty();
    }
    long[] next = new long[shards];
    for (int i = 0; i < shards; i++) {
      String part = parts[i];
      if (part.isEmpty()
          || part.length() > 18
          || !part.chars().allMatch(c -> c >= '0' && c <= '9')) {
        return Optional.empty();
      }
      next[i] = Long.parseLong(part);
      if (next[i] == 0) {
        return Optional.empty(); // a token is sent only when all positions are known
      }
    }
    return Optional.of(new WatchPositions(next));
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

  String token() {
    StringJoiner token = new StringJoiner(".");
    for (long position : next) {
      token.add(Long.toString(position));
    }
    return token.toString();
  }
}
