package dev.memdi.admin;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Which generation of shards serves each keyspace, as this node knows it. Thread-safe. */
public final class ShardStates {
  /**
   * The first shard of each range with one state; copied on write. Dropped shards stay known, since
   * other nodes may still report them, but adjacent ones share an entry.
   */
  private volatile NavigableMap<Integer, ShardState> ranges =
      new TreeMap<>(Map.of(Integer.MIN_VALUE, ShardState.SERVING));

  private final Map<String, Keyspace> serving = new ConcurrentHashMap<>();

  public synchronized void set(Keyspace generation, ShardState state) {
    NavigableMap<Integer, ShardState> next = new TreeMap<>(ranges);
    next.subMap(generation.first(), true, generation.end(), true).clear();
    if (of(generation.first() - 1) != state) {
      next.put(generation.first(), state);
    }
    if (of(generation.end()) != state) {
      next.put(generation.end(), of(generation.end()));
    }
    ranges = next;
    if (state == ShardState.SERVING) {
      serving.put(generation.name(), generation);
    } else if (state == ShardState.DROPPED) {
      serving.values().removeIf(each -> each.first() == generation.first());
    }
  }

  public ShardState of(int shard) {
    return Objects.requireNonNull(ranges.floorEntry(shard)).getValue();
  }

  public boolean serves(int shard) {
    return of(shard) == ShardState.SERVING;
  }

  int entries() {
    return ranges.size() + serving.size();
  }

  /** The shards that serve the configured keyspaces now. */
  public List<Integer> serving(Keyspaces configured) {
    return configured.inOrder().stream()
        .map(keyspace -> serving.getOrDefault(keyspace.name(), keyspace))
        .flatMap(keyspace -> IntStream.range(keyspace.first(), keyspace.end()).boxed())
        .toList();
  }
}
