package dev.memdi.admin;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Which generation of shards serves each keyspace, as this node knows it. Thread-safe. */
public final class ShardStates {
  private final Map<Integer, ShardState> notServing = new ConcurrentHashMap<>();
  private final Map<String, Keyspace> serving = new ConcurrentHashMap<>();

  public void set(Keyspace generation, ShardState state) {
    for (int shard = generation.first(); shard < generation.end(); shard++) {
      notServing.compute(shard, (_, _) -> state == ShardState.SERVING ? null : state);
    }
    if (state == ShardState.SERVING) {
      serving.put(generation.name(), generation);
    }
  }

  public ShardState of(int shard) {
    return notServing.getOrDefault(shard, ShardState.SERVING);
  }

  public boolean serves(int shard) {
    return !notServing.containsKey(shard);
  }

  /** The shards that serve the configured keyspaces now. */
  public List<Integer> serving(Keyspaces configured) {
    return configured.inOrder().stream()
        .map(keyspace -> serving.getOrDefault(keyspace.name(), keyspace))
        .flatMap(keyspace -> IntStream.range(keyspace.first(), keyspace.end()).boxed())
        .toList();
  }
}
