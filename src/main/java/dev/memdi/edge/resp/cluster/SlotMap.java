package dev.memdi.edge.resp.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leaders and replicas of all slots, for clients of Redis Cluster. Every slot has a leader: if
 * the real one is unknown, it is this node, which can serve any key.
 *
 * @param nodes the nodes that clients can reach, including this one; unreachable nodes, and sick
 *     ones that lead nothing, are left out, so that clients close their connections to them
 * @param ranges all slots, in order
 */
public record SlotMap(RedisNode self, List<RedisNode> nodes, List<Range> ranges) {
  /**
   * A range of consecutive slots in one shard.
   *
   * @param known whether the leader is known and clients can reach it
   */
  public record Range(
      int from,
      int to,
      Status.Shard shard,
      RedisNode leader,
      boolean known,
      List<RedisNode> replicas) {
    public int slots() {
      return to - from + 1;
    }
  }

  public static SlotMap of(
      Keyspace keyspace, List<Status.Shard> found, ClusterView view, RedisNode self) {
    Map<Integer, Status.Shard> shards = new LinkedHashMap<>();
    found.forEach(shard -> shards.put(shard.shard(), shard));

    Map<String, RedisNode> nodes = new LinkedHashMap<>();
    nodes.put(self.name(), self);
    for (ClusterView.Node node : view.nodes()) {
      view.named(node.id().name())
          .filter(it -> !view.givesWay(it.id().name()) || leads(it.id().name(), found))
          .flatMap(RedisNode::of)
          .ifPresent(other -> nodes.putIfAbsent(other.name(), other));
    }
    List<Range> ranges = new ArrayList<>();
    int count = keyspace.shards();
    int from = 0;
    for (int slot = 0; slot < HashSlot.SLOTS; slot++) {
      int here = HashSlot.shardOf(slot, count);
      if (slot == HashSlot.SLOTS - 1 || HashSlot.shardOf(slot + 1, count) != here) {
        int number = keyspace.first() + here;
        Status.Shard shard = shards.get(number);
        ranges.add(range(from, slot, shard == null ? unknown(number) : shard, nodes, self));
        from = slot + 1;
      }
    }
    return new SlotMap(self, List.copyOf(nodes.values()), ranges);
  }

  private static boolean leads(String name, List<Status.Shard> shards) {
    return shards.stream()
        .flatMap(it -> it.leader().stream())
        .anyMatch(it -> it.name().equals(name));
  }

  private static Status.Shard unknown(int number) {
    return new Status.Shard(number, Optional.empty(), 0, 0, List.of());
  }

  private static Range range(
      int from, int to, Status.Shard shard, Map<String, RedisNode> nodes, RedisNode self) {
    Optional<RedisNode> led = shard.leader().map(id -> nodes.get(id.name()));
    RedisNode leader = led.orElse(self);
    List<RedisNode> replicas =
        shard.replicas().stream()
            .flatMap(peer -> Optional.ofNullable(nodes.get(peer.node().name())).stream())
            .filter(node -> !node.equals(leader))
            .toList();
    return new Range(from, to, shard, leader, led.isPresent(), replicas);
  }

  /** The same ranges, all with one master and with these replicas. */
  SlotMap withMaster(RedisNode master, List<RedisNode> replicas) {
    return new SlotMap(
        self,
        nodes,
        ranges.stream()
            .map(it -> new Range(it.from, it.to, it.shard, master, it.known, replicas))
            .toList());
  }

  public List<Range> ledBy(RedisNode node) {
    return ranges.stream().filter(range -> range.leader().equals(node)).toList();
  }
}
