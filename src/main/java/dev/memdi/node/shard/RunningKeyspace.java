package dev.memdi.node.shard;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.node.partition.KeyspacePartitions;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.routing.CreatedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.store.KeyspaceUse;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A created keyspace whose data this node has, or is deleting. */
final class RunningKeyspace {
  CreatedKeyspace created;
  Optional<CreatedRouter> router = Optional.empty(); // while clients can use it
  final List<ShardSpawner.ShardActors> shards;
  final Optional<KeyspacePartitions> partitions; // if it has no leaders
  final KeyspaceUse use;
  final Set<Integer> left = new HashSet<>();
  boolean dropping;

  RunningKeyspace(CreatedKeyspace created, List<ShardSpawner.ShardActors> shards, KeyspaceUse use) {
    this.created = created;
    this.shards = shards;
    this.partitions = Optional.empty();
    this.use = use;
    shards.forEach(shard -> left.add(shard.number()));
  }

  /** One without leaders. */
  RunningKeyspace(CreatedKeyspace created, KeyspacePartitions partitions) {
    this.created = created;
    this.shards = List.of();
    this.partitions = Optional.of(partitions);
    this.use = new KeyspaceUse(LeaderlessKeyspace.PARTITIONS, created.keyspace().quota());
    for (int i = 0; i < LeaderlessKeyspace.PARTITIONS; i++) {
      left.add(created.keyspace().first() + i);
    }
  }

  /** A new router to its shards or partitions. */
  Router router(NodeParts parts) {
    return partitions
        .map(present -> present.router(created.leaderless().orElseThrow()))
        .orElseGet(() ->
            ShardRouter.ofShards(
                created.keyspace(),
                shards.stream().map(ShardSpawner.ShardActors::session).toList(),
                shards.stream().map(ShardSpawner.ShardActors::reads).toList(),
                parts.settings().limits().sessionPendingBytes(),
                parts.limits()));
  }
}
