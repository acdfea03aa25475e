package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.NewSeats;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import java.util.Optional;

/** An operator's order to move a replica, also while another move of its shard is under way. */
final class Order {
  private final PlacementSimulation world;

  Order(PlacementSimulation world) {
    this.world = world;
  }

  void give() {
    List<Integer> shards = List.copyOf(world.shards.keySet());
    int shard = shards.get(world.random.nextInt(shards.size()));
    ShardAssignment before = world.catalogShards.get(shard).seats();
    Optional<ModelNode> emptiest =
        world.nodes.values().stream()
            .filter(node -> node.alive && !before.seats().contains(node.name))
            .filter(node -> world.catalogNodes.get(node.name).state() == State.IN)
            .min((a, b) -> Long.compare(a.used(), b.used()));
    if (emptiest.isPresent() && !before.seats().isEmpty()) {
      move(shard, before.seats().getLast(), emptiest.get().name);
    }
  }

  void move(int shard, String from, String to) {
    ShardAssignment before = world.catalogShards.get(shard).seats();
    List<String> seats = ShardAssignment.replace(before.seats(), from, to);
    String lead = seats.contains(before.lead()) ? before.lead() : seats.getFirst();
    world.write(new NewSeats(shard, before, before.changed(seats, lead, Reason.SPACE, world.now)));
  }
}
