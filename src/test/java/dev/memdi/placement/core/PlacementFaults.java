package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * What happens to a simulated cluster in an hour or so: nodes join, die, restart and drain, zones
 * fail, nodes lie, loads change, and operators give commands. In every run the balancer changes
 * while moves are in progress. A majority of a shard never dies for good, because no balancer could
 * help then.
 */
final class PlacementFaults {
  private static final int FAULTS = 12;

  private final PlacementSimulation world;
  private final Random random;
  private final int zones;

  /** How often the balancer has changed while moves were in progress. */
  private int successions;

  PlacementFaults(PlacementSimulation world, int zones) {
    this.world = world;
    this.random = world.random;
    this.zones = zones;
  }

  void run() {
    world.reports.delay = 1 + random.nextInt(12);
    world.reports.lost = random.nextInt(15);
    for (int i = 0; i < FAULTS; i++) {
      fault();
      pass(random.nextInt(600), 30);
    }
    heal();
    for (int i = 0; i < 5 && successions == 0; i++) {
      PlacementScenario.join(world, 1, zones);
      new OperatorMove(world).give();
      pass(600, 1);
    }
    PlacementCheck.THE_BALANCER_CHANGES_DURING_MOVES.that(
        successions > 0, "nothing has moved: %s", world.balancer.last);
  }

  /**
   * What is at rest stays so when balancers start whose first reports are late. A cancelled move
   * would be tried again after an hour.
   */
  void changeBalancerAtRest() {
    if (world.catalogShards.values().stream()
        .anyMatch(s -> s.assignment().why() == Reason.STALLED)) {
      return;
    }
    int changes = world.decisions.size();
    world.reports.delay = 19; // a node is silent after 30 seconds
    for (int i = 0; i < 10; i++) {
      world.changeBalancer();
      world.run(60);
    }
    PlacementCheck.WHAT_IS_AT_REST_STAYS_AT_REST.that(
        world.decisions.size() == changes, "%s, %d before", world.decisions, changes);
  }

  /**
   * Lets time pass. In one of {@code oneIn} seconds with moves in progress, the balancer changes.
   */
  private void pass(int seconds, int oneIn) {
    for (int i = 0; i < seconds; i++) {
      world.second();
      if (world.isMoving() && random.nextInt(oneIn) == 0) {
        world.changeBalancer();
        successions++;
      }
    }
  }

  private void fault() {
    switch (random.nextInt(12)) {
      case 0 -> PlacementScenario.join(world, 1 + random.nextInt(2), zones);
      case 1 -> any().filter(world::canLose).ifPresent(world::kill);
      case 2, 3 -> rollingRestart();
      case 4 ->
          any()
              .ifPresent(
                  node -> world.set(node, random.nextBoolean() ? State.DRAINING : State.LEAVING));
      case 5 -> world.changeBalancer();
      case 6 -> any().ifPresent(n -> world.nodes.get(n).exaggerates = 4 * random.nextDouble());
      case 7 -> zoneFails();
      case 8 -> any().ifPresent(node -> world.nodes.get(node).takesNothing = true);
      case 9 -> new OperatorMove(world).give();
      case 10 -> loadsChange();
      default -> {
        if (world.shards.size() > 3) {
          world.dropShard(List.copyOf(world.shards.keySet()).get(random.nextInt(3)));
        }
      }
    }
  }

  private void loadsChange() {
    for (ModelShard shard : world.shards.values()) {
      if (random.nextBoolean()) {
        shard.load = random.nextInt(10_000);
      }
    }
  }

  private Optional<String> any() {
    List<String> living =
        world.nodes.values().stream().filter(node -> node.alive).map(node -> node.name).toList();
    return living.isEmpty()
        ? Optional.empty()
        : Optional.of(living.get(random.nextInt(living.size())));
  }

  /** Each node is stopped gracefully, and only once the one before is back. */
  private void rollingRestart() {
    for (String node : List.copyOf(world.nodes.keySet())) {
      if (world.nodes.get(node).alive && world.canLose(node)) {
        if (world.catalogNodes.get(node).state() == State.IN) {
          world.set(node, State.RESTARTING);
        }
        world.kill(node);
        world.run(5 + random.nextInt(25));
        world.start(node);
        world.run(random.nextInt(60));
      }
    }
  }

  private void zoneFails() {
    String zone = "zone-" + random.nextInt(zones);
    List<String> failed = new ArrayList<>();
    for (String node : world.nodes.keySet()) {
      boolean inZone = world.catalogNodes.get(node).zone().equals(zone);
      if (inZone && world.nodes.get(node).alive && world.canLose(node)) {
        world.kill(node);
        failed.add(node);
      }
    }
    world.run(random.nextInt(900));
    failed.forEach(world::start);
  }

  /** What is dead stays dead if nothing needs it; all else ends. */
  private void heal() {
    world.reports.delay = 2;
    world.reports.lost = 0;
    world.reports.noise = 0;
    for (ModelNode node : world.nodes.values()) {
      node.exaggerates = 1;
      node.takesNothing = false;
      boolean needed = world.shards.values().stream().anyMatch(s -> s.voters.contains(node.name));
      if (!node.alive && (needed || random.nextBoolean())) {
        world.start(node.name);
      }
    }
  }
}
