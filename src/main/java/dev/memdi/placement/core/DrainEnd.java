package dev.memdi.placement.core;

import dev.memdi.placement.core.Decision.Drained;
import dev.memdi.placement.core.Obstacle.Cause;
import java.util.List;
import java.util.Optional;

/**
 * Finds a draining node from which nothing more can move away.
 *
 * <p>A node that stays in the cluster has to be empty. A node that an operator removes also goes if
 * some replicas have no other place. Their shards then have one replica fewer, as if the node had
 * died. The node does wait for temporary obstacles, such as a missing leader.
 */
record DrainEnd(Situation situation, List<Obstacle> obstacles) {
  /** For this long, an absent node counts as one that may take a replica soon. */
  private static final long RESTART_MILLIS = 2 * 60_000;

  /**
   * Returns the first such node that the catalog does not mark as drained yet.
   *
   * @param obstacles the replicas that should move and can't
   */
  static Optional<Drained> next(Situation situation, List<Obstacle> obstacles) {
    DrainEnd end = new DrainEnd(situation, obstacles);
    return situation.nodes.values().stream()
        .filter(node ->
            switch (node.node.state()) {
              case DRAINING -> end.isReached(node, false);
              case LEAVING -> end.isReached(node, true);
              case IN, DRAINED, RESTARTING, DOWN, REPLACED -> false;
            })
        .findFirst()
        .map(node -> new Drained(node.name()));
  }

  private boolean isReached(PlacedNode node, boolean leaves) {
    for (PlacedShard shard : situation.shards) {
      if (!isWithout(shard, node.name())
          && !(leaves && situation.rules.mayLetGo(hasNoOtherPlace(shard, node)))) {
        return false;
      }
    }
    return true;
  }

  /** Only the leader of a shard with an assignment knows whether it has removed the old replica. */
  private static boolean isWithout(PlacedShard shard, String node) {
    return shard.report().isEmpty()
        ? shard.assigned().isEmpty()
        : !shard.assigned().contains(node) && !shard.isVoter(node);
  }

  /** Whether the shard can't get a replica elsewhere, and has others. */
  private boolean hasNoOtherPlace(PlacedShard shard, PlacedNode node) {
    // The catalog may not have a node yet that joined just before the command.
    if (situation.now - node.node.since() < situation.settings.settledMillis()
        || shard.report().isEmpty()
        || shard.report().get().voters().size() < 2
        || isOneExpected(shard)) {
      return false;
    }
    if (shard.assigned().isEmpty()) { // its leader adds any node that is there
      return !situation.hasNodeWithout(shard);
    }
    return obstacles.stream()
        .filter(obstacle -> obstacle.shard() == shard.number())
        .filter(obstacle ->
            obstacle.node().equals(node.name()) || !shard.assigned().contains(node.name()))
        .anyMatch(obstacle ->
            obstacle.cause() == Cause.NO_OTHER_NODE || obstacle.cause() == Cause.NO_ROOM);
  }

  /** Whether a node may take the replica when it is back, or when it has been in for a while. */
  private boolean isOneExpected(PlacedShard shard) {
    return situation.nodes.values().stream()
        .filter(other -> !shard.assigned().contains(other.name()) && !shard.isVoter(other.name()))
        .anyMatch(other -> other.isNew() || isBackSoon(other.node));
  }

  private boolean isBackSoon(CatalogNode node) {
    return node.state().isAway() && situation.now - node.since() < RESTART_MILLIS;
  }
}
