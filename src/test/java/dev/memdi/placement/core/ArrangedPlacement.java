package dev.memdi.placement.core;

import static dev.memdi.placement.core.PlacementScenario.GIB;
import static dev.memdi.placement.core.PlacementScenario.cluster;
import static dev.memdi.placement.core.PlacementScenario.join;
import static dev.memdi.placement.core.PlacementScenario.node;

import dev.memdi.placement.core.CatalogNode.State;
import java.util.function.Consumer;

/** Events that random faults arrange too seldom, each with the checks that they are for. */
enum ArrangedPlacement {
  A_FOURTH_NODE_JOINS(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 3, 1, 8, GIB, false));
    join(world, 1, 1);
    world.runToRest();
    FinalChecks.check(world);
    long all = world.shards.values().stream().mapToLong(shard -> shard.size).sum();
    PlacementCheck.HARDLY_MORE_IS_COPIED_THAN_NEEDED.that(
        world.copiedBytes < 1.1 * 0.75 * all, "%d of %d bytes", world.copiedBytes, all);
  }),

  ONE_OF_THREE_NODES_DIES(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 3, 1, 8, GIB, false));
    world.kill(node(1));
    world.runToRest();
    staysAtRest(world, 0);
  }),

  ONE_OF_FIVE_FULL_NODES_DIES(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 5, 1, 40, GIB, false, 0.77));
    world.kill(node(1));
    world.runToRest();
  }),

  A_ZONE_DIES(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 9, 3, 24, GIB, true));
    for (int i = 0; i < 9; i += 3) {
      world.kill(node(i));
      world.run(2);
    }
    world.run(3_600);
    PlacementCheck.NOTHING_MOVES_WHILE_A_ZONE_IS_DOWN.that(
        world.decisions.isEmpty(), "%s", world.decisions);
    for (int i = 0; i < 9; i += 3) {
      world.start(node(i));
    }
    world.runToRest();
    staysAtRest(world, 0);
  }),

  NODES_RESTART_ONE_BY_ONE(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 5, 1, 20, GIB, false));
    for (int i = 0; i < 5; i++) {
      world.set(node(i), State.RESTARTING);
      world.kill(node(i));
      world.run(50);
      world.start(node(i));
      world.run(400);
    }
    world.runToRest();
    staysAtRest(world, 0);
  }),

  A_REPLACED_NODE_RETURNS_WITH_ITS_OLD_DATA(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 8, 1, 48, GIB, true, 0.66));
    world.reports.leftoverMillis = 3_600_000;
    world.kill(node(1));
    world.run(3_600);
    world.start(node(1));
    world.runToRest();
    world.run(3_600);
    world.runToRest();
    FinalChecks.check(world);
  }),

  THE_BALANCER_CHANGES_WHILE_REPORTS_ARE_LATE(bug -> {
    PlacementSimulation world = cluster(1, bug, 12, 1, 48, GIB, true);
    world.shards.values().forEach(shard -> resize(world, shard, shard.number % 6 == 0 ? 4 : 0.2));
    rested(world);
    world.reports.delay = 10;
    world.reports.lost = 30;
    for (int i = 0; i < 20; i++) {
      world.changeBalancer();
      world.run(120);
    }
    staysAtRest(world, 0);
  }),

  A_DEPOSED_BALANCER_REPEATS_ITS_LAST_CHANGE(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 4, 1, 12, GIB, false));
    join(world, 1, 1);
    while (world.decisions.isEmpty()) {
      world.second();
    }
    world.changeBalancer();
    world.run(60);
    int shard = world.decisions.getFirst().shard();
    world.kill(world.decisions.getFirst().after().nodes().getLast());
    world.run(600);
    new OperatorMove(world).move(shard, world.assigned(shard).getFirst(), node(0));
    world.run(600);
    world.runToRest();
  }),

  A_SECOND_COMMAND_REPLACES_A_MOVE(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 6, 1, 12, GIB, true));
    new OperatorMove(world).move(0, node(0), node(4));
    world.run(5);
    world.kill(node(4));
    new OperatorMove(world).move(0, node(4), node(5));
    world.runToRest();
    FinalChecks.check(world);
  }),

  REPLICAS_ARE_MOVED_INTO_ONE_ZONE(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 6, 3, 2, GIB, true, 0.1));
    new OperatorMove(world).move(0, node(1), node(3));
    new OperatorMove(world).move(1, node(3), node(1));
    world.runToRest();
    FinalChecks.check(world);
  }),

  THERE_IS_NEXT_TO_NO_DATA(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 4, 1, 8, 100_000, false));
    world.reports.noise = 0.9;
    world.run(4 * 3_600);
    staysAtRest(world, 0);
  }),

  ONE_OF_THREE_NODES_DRAINS(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 3, 1, 8, GIB, false));
    world.set(node(1), State.DRAINING);
    world.runToRest();
    FinalChecks.check(world);
  }),

  A_NODE_DRAINS_WITH_SHARDS_THAT_HAVE_TOO_FEW_VOTERS_FOR_AN_ASSIGNMENT(bug -> {
    PlacementSimulation world = cluster(1, bug, 3, 1, 8, GIB, false);
    world.catalogShards.replaceAll(
        (number, entry) -> new CatalogShard(number, 5, entry.onDisk(), entry.assignment(), ""));
    rested(world);
    world.set(node(1), State.DRAINING);
    world.runToRest();
    FinalChecks.check(world);
  }),

  ONE_OF_FOUR_NODES_IS_REMOVED(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 4, 1, 12, GIB, true));
    isRemoved(world, node(1));
  }),

  ONE_OF_THREE_NODES_IS_REMOVED(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 3, 1, 8, GIB, true));
    isRemoved(world, node(1));
  }),

  LOAD_CHANGES_WHILE_A_NODE_IS_DOWN(bug -> {
    PlacementSimulation world = rested(cluster(1, bug, 3, 1, 12, GIB, true));
    world.kill(node(1));
    world.run(120);
    world.catalogShards.values().stream()
        .filter(shard -> shard.assignment().lead().equals(node(0)))
        .forEach(shard -> world.shards.get(shard.number()).load = 50_000);
    world.runToRest();
  });

  private final Consumer<PlacementBug> story;

  ArrangedPlacement(Consumer<PlacementBug> story) {
    this.story = story;
  }

  void run(PlacementBug bug) {
    story.accept(bug);
  }

  private static void isRemoved(PlacementSimulation world, String node) {
    world.set(node, State.LEAVING);
    world.runToRest();
    PlacementCheck.A_REMOVED_NODE_GOES.that(
        !world.nodes.get(node).alive, "%s is still there: %s", node, world.balancer.last);
    FinalChecks.check(world);
  }

  private static PlacementSimulation rested(PlacementSimulation world) {
    world.runToRest();
    world.countAnew();
    return world;
  }

  private static void staysAtRest(PlacementSimulation world, int changes) {
    PlacementCheck.WHAT_IS_AT_REST_STAYS_AT_REST.that(
        world.decisions.size() <= changes, "%s", world.decisions);
  }

  private static void resize(PlacementSimulation world, ModelShard shard, double factor) {
    shard.size = (long) (shard.size * factor);
    shard.voters.forEach(node -> world.nodes.get(node).held.put(shard.number, shard.size));
  }
}
