package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import java.util.Optional;

/** An operator's command to move a replica, also while another move of its shard is in progress. */
final class OperatorMove {
  private final PlacementSimulation world;

  OperatorMove(PlacementSimulation world) {
    this.world = world;
  }

  void give() {
    List<Integer> shards = List.copyOf(world.shards.keySet());
    int shard = shards.get(world.random.nextInt(shards.size()));
    ShardAssignment before = world.catalogShards.get(shard).assignment();
    Optional<ModelNode> emptiest =
        world.nodes.values().stream()
            .filter(node -> node.alive && !before.nodes().contains(node.name))
            .filter(node -> world.catalogNodes.get(node.name).state() == State.IN)
            .min((a, b) -> Long.compare(a.used(), b.used()));
    if (emptiest.isPresent() && !before.nodes().isEmpty()) {
      move(shard, before.nodes().getLast(), emptiest.get().name);
    }
  }

  void move(int shard, String from, String to) {
    ShardAssignment before = world.catalogShards.get(shard).assignment();
    List<String> assigned = ShardAssignment.replace(before.nodes(), from, to);
    String lead = assigned.contains(before.lead()) ? before.lead() : assigned.getFirst();
    world.write(
        new Reassign(shard, before, before.changed(assigned, lead, Reason.SPACE, world.now)));
  }
}
