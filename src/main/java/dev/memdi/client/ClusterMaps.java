package dev.memdi.client;

import dev.memdi.api.Operation;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.ClusterMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Caches the {@link ClusterMap} of each keyspace, and decides when to refresh it. Thread-safe. */
final class ClusterMaps {
  private final Map<String, ClusterMap> maps = new ConcurrentHashMap<>();
  private final Map<String, Backoff> backoffs = new ConcurrentHashMap<>();
  private final Set<String> stale = ConcurrentHashMap.newKeySet();

  ClusterMap of(String keyspace) {
    ClusterMap map = maps.get(keyspace);
    if (map == null) {
      throw new IllegalStateException("the client has not opened keyspace " + keyspace);
    }
    return map;
  }

  /** Stores a map. If its leaders have changed, the next refresh may follow at once. */
  void learn(ClusterMap map, long now) {
    ClusterMap before = maps.put(map.keyspace(), map);
    if (before == null || !before.leaders().equals(map.leaders())) {
      backoffs.put(map.keyspace(), Backoff.none(now));
    }
  }

  /** Notes that a leader is not where the map has it. */
  void markStale(String keyspace) {
    stale.add(keyspace);
  }

  /** The keyspaces whose map should be refreshed now. */
  List<String> dueForRefresh(long now) {
    return stale.stream()
        .filter(keyspace -> backoffs.getOrDefault(keyspace, Backoff.none(now)).isOver(now))
        .toList();
  }

  void refreshStarted(String keyspace, long now) {
    stale.remove(keyspace);
    backoffs.merge(
        keyspace, Backoff.none(now).longer(now), (backoff, first) -> backoff.longer(now));
  }

  /** The shard that decides which node is asked; see {@link ClientRequest}. */
  int shardOf(String keyspace, Operation operation) {
    return ClientRequest.shardOf(operation, of(keyspace).leaders().size());
  }

  /** The name of the leader of a shard; empty if it is unknown. */
  String leader(String keyspace, int shard) {
    List<String> leaders = of(keyspace).leaders();
    return shard >= 0 && shard < leaders.size() ? leaders.get(shard) : "";
  }

  Optional<NodeAddress> address(String keyspace, String node) {
    return of(keyspace).node(node).map(found -> new NodeAddress(found.host(), found.port()));
  }

  /** An unconnected node for failover, if the client uses a leaderless keyspace. */
  Optional<NodeAddress> spare(OpenConnections connections) {
    List<ClusterMap.Node> nodes = new ArrayList<>();
    maps.values().stream()
        .filter(ClusterMap::leaderless)
        .flatMap(map -> map.nodes().stream())
        .filter(node -> connections.to(node.name()).isEmpty())
        .forEach(nodes::add);
    Collections.shuffle(nodes);
    return nodes.stream().findFirst().map(node -> new NodeAddress(node.host(), node.port()));
  }

  Set<NodeAddress> addresses() {
    Set<NodeAddress> all = new LinkedHashSet<>();
    for (ClusterMap map : maps.values()) {
      map.nodes().forEach(node -> all.add(new NodeAddress(node.host(), node.port())));
    }
    return all;
  }
}
