package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.NullIfEmpty;
import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterPlacement.Space;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.NodeUsage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** The response of {@code GET /cluster/placement}. Unknown values are null. */
public record PlacementJson(
    long epoch, List<Node> nodes, List<Shard> shards, Optional<Balancer> balancer) {
  public static PlacementJson of(ClusterPlacement placement, IntFunction<String> keyspaceOf) {
    return new PlacementJson(
        placement.epoch(),
        placement.nodes().stream().map(Node::of).toList(),
        placement.shards().stream().map(shard -> Shard.of(shard, keyspaceOf)).toList(),
        placement.balancer().map(Balancer::of));
  }

  /** What the leaders of a keyspace hold. A shard whose leader has not answered counts as empty. */
  public KeyspaceSize sizeOf(KeyspacesJson.Entry keyspace) {
    int first = keyspace.firstShard();
    List<Shard> own =
        shards.stream()
            .filter(it -> it.shard >= first && it.shard - first < keyspace.shards())
            .toList();
    return new KeyspaceSize(
        own.stream().mapToLong(it -> it.keys.orElse(0L)).sum(),
        own.stream().mapToLong(it -> it.bytes.orElse(0L)).sum());
  }

  public record Node(
      String node,
      @NullIfEmpty String zone,
      @NullIfEmpty String state,
      Optional<String> since,
      boolean reachable,
      Space memory,
      Space disk,
      int holds,
      int leads,
      @OmitIfEmpty Optional<Boolean> drained,
      @OmitIfEmpty Optional<Boolean> holdsData) {
    static Node of(ClusterPlacement.Node node) {
      return new Node(
          node.name(),
          node.zone(),
          node.state(),
          time(node.since()),
          node.reachable(),
          node.memory(),
          node.disk(),
          node.holds(),
          node.leads(),
          node.state().equals("draining") ? Optional.of(node.drained()) : Optional.empty(),
          node.holdsData() ? Optional.empty() : Optional.of(false));
    }
  }

  /** {@code seats} is the shard's replica assignment; {@code members} hold its replicas now. */
  public record Shard(
      int shard,
      @NullIfEmpty String keyspace,
      List<String> seats,
      List<String> members,
      @NullIfEmpty String leader,
      @NullIfEmpty String why,
      Optional<String> since,
      Optional<Long> keys,
      Optional<Long> bytes) {
    static Shard of(ClusterPlacement.Shard shard, IntFunction<String> keyspaceOf) {
      return new Shard(
          shard.shard(),
          keyspaceOf.apply(shard.shard()),
          shard.seats(),
          shard.members(),
          shard.leader().orElse(""),
          shard.why(),
          time(shard.since()),
          shard.size().map(NodeUsage.ShardSize::keys),
          shard.size().map(NodeUsage.ShardSize::bytes));
    }
  }

  public record Balancer(
      @NullIfEmpty String node,
      @NullIfEmpty String cause,
      @NullIfEmpty String detail,
      List<String> obstacles) {
    static Balancer of(ClusterPlacement.Balancer state) {
      return new Balancer(state.node(), state.cause(), state.detail(), state.obstacles());
    }
  }

  private static Optional<String> time(Optional<Long> epochMillis) {
    return epochMillis.map(Instant::ofEpochMilli).map(Instant::toString);
  }
}
