package dev.memdi.placement.core;

import dev.memdi.placement.core.Obstacle.Cause;
import java.util.ArrayList;
import java.util.List;

/**
 * Explains why replicas can't be spread over zones, or can't leave a nearly full node. A move that
 * only has to wait, such as that of a shard that was just moved, is no obstacle.
 */
final class BalanceObstacles {
  private final Situation situation;

  /** The nodes that can take a replica of some size. */
  private final List<PlacedNode> receivers;

  private BalanceObstacles(Situation situation) {
    this.situation = situation;
    this.receivers =
        situation.nodes.values().stream()
            .filter(node -> node.isOpen() && node.hasCapacityFor(Space.NONE))
            .toList();
  }

  /** One obstacle for each node that stays nearly full because none of its replicas can move. */
  static List<Obstacle> ofFullNodes(Situation situation) {
    BalanceObstacles full = new BalanceObstacles(situation);
    List<Obstacle> obstacles = new ArrayList<>();
    for (PlacedNode node : situation.nodes.values()) {
      if (node.isOpen() && node.fill() > SpaceBalance.NEARLY_FULL) {
        obstacles.addAll(full.on(node));
      }
    }
    return obstacles;
  }

  private List<Obstacle> on(PlacedNode giver) {
    List<PlacedShard> shards =
        situation.shards.stream().filter(shard -> shard.assigned().contains(giver.name())).toList();
    return shards.isEmpty() || shards.stream().anyMatch(shard -> hasOtherPlace(shard, giver))
        ? List.of()
        : situation.rules.reported(Obstacle.ANY, giver.name(), cause(shards));
  }

  private boolean hasOtherPlace(PlacedShard shard, PlacedNode giver) {
    return receivers.stream()
        .anyMatch(node -> canTake(shard, node) && !isBadForZones(shard, giver, node));
  }

  private static boolean canTake(PlacedShard shard, PlacedNode node) {
    return !shard.assigned().contains(node.name()) && node.hasCapacityFor(shard.size());
  }

  private boolean isBadForZones(PlacedShard shard, PlacedNode giver, PlacedNode receiver) {
    String from = giver.node.zone();
    String to = receiver.node.zone();
    return !from.equals(to)
        && SpaceBalance.givesMajority(
            shard,
            situation.inZone(from, shard.assigned()) - 1,
            situation.inZone(to, shard.assigned()));
  }

  private Cause cause(List<PlacedShard> shards) {
    if (shards.stream().anyMatch(shard -> receivers.stream().anyMatch(n -> canTake(shard, n)))) {
      return Cause.ZONE_MAJORITY;
    }
    return shards.stream().anyMatch(this::isOneWithout) ? Cause.NO_ROOM : Cause.NO_OTHER_NODE;
  }

  private boolean isOneWithout(PlacedShard shard) {
    return situation.nodes.values().stream()
        .anyMatch(node -> node.isOpen() && !shard.assigned().contains(node.name()));
  }

  /**
   * One obstacle for each shard whose replicas share a zone because no other zone has free
   * capacity.
   */
  static List<Obstacle> ofZones(Situation situation) {
    List<Obstacle> obstacles = new ArrayList<>();
    if (situation.nodes.values().stream().map(node -> node.node.zone()).distinct().count() < 2) {
      return obstacles;
    }
    for (PlacedShard shard : situation.shards) {
      for (String name : shard.assigned()) {
        PlacedNode giver = situation.nodes.get(name);
        if (giver != null && isBlocked(situation, shard, giver)) {
          obstacles.addAll(situation.rules.reported(shard.number(), name, Cause.ZONES_FULL));
          break;
        }
      }
    }
    return obstacles;
  }

  /** Whether nodes in better zones could take the replica if one of them had free capacity. */
  private static boolean isBlocked(Situation situation, PlacedShard shard, PlacedNode giver) {
    int besideGiver = situation.inZone(giver.node.zone(), shard.assigned()) - 1;
    if (besideGiver == 0) {
      return false;
    }
    boolean isOneThere = false;
    for (PlacedNode node : situation.nodes.values()) {
      if (node.isOpen()
          && !node.node.zone().equals(giver.node.zone())
          && situation.inZone(node.node.zone(), shard.assigned()) < besideGiver
          && !shard.assigned().contains(node.name())) {
        if (node.hasCapacityFor(shard.size())) {
          return false;
        }
        isOneThere = true;
      }
    }
    return isOneThere;
  }
}
