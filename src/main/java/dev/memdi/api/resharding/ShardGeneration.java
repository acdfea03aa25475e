package dev.memdi.api.resharding;

import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The consecutive shards that hold a keyspace between two reshardings. Shard numbers are never
 * reused, so a later generation has a higher {@code first}.
 */
public record ShardGeneration(int first, int shards) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,9})x([1-9]\\d{0,3})");

  public ShardGeneration {
    if (first < 0 || shards < 1 || shards > Keyspaces.MOST_SHARDS) {
      throw new IllegalArgumentException("%d shards from %d".formatted(shards, first));
    }
  }

  public static ShardGeneration of(Keyspace keyspace) {
    return new ShardGeneration(keyspace.first(), keyspace.shards());
  }

  /** Parses the result of {@link #toString}; empty if the text is invalid. */
  public static Optional<ShardGeneration> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches() && Integer.parseInt(parts.group(2)) <= Keyspaces.MOST_SHARDS
        ? Optional.of(
            new ShardGeneration(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
        : Optional.empty();
  }

  /** The keyspace with these shards in place of its own. */
  public Keyspace applyTo(Keyspace keyspace) {
    return new Keyspace(
        keyspace.name(),
        first,
        shards,
        keyspace.durability(),
        keyspace.onMajorityLoss(),
        keyspace.ack(),
        keyspace.read(),
        keyspace.quota());
  }

  /** The number after that of its last shard. */
  public int end() {
    return first + shards;
  }

  /** Whether the shard with this number in the cluster belongs to it. */
  public boolean holds(int shard) {
    return first <= shard && shard < end();
  }

  /** The shard of a key, counted from 0. */
  public int shardOf(Key key) {
    return HashSlot.shardOf(HashSlot.of(key), shards);
  }

  public boolean isAfter(ShardGeneration other) {
    return first > other.first;
  }

  /** Returns a text such as {@code 1024x8}. It is stored and sent. */
  @Override
  public String toString() {
    return first + "x" + shards;
  }
}
