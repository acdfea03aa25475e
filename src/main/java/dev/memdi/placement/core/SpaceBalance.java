package dev.memdi.placement.core;

import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the best replica to move for zones or space. A shard moves only if it is whole, and has
 * rested since its last change.
 */
final class SpaceBalance {
  static final double NEARLY_FULL = 0.85;

  /** From this many requests a second on, a shard is worth moving however small it is. */
  static final long BUSY = 500;

  private final Situation situation;
  private final double mean;

  /** The nodes that can receive a replica now, the emptiest first. */
  private final List<PlacedNode> receivers;

  private final Space largestCapacity;
  private final Map<String, Integer> leads = new HashMap<>();
  private Optional<Reassign> best = Optional.empty();
  private double bestGain;

  SpaceBalance(Situation situation) {
    this.situation = situation;
    situation.shards.forEach(shard -> leads.merge(shard.assignment().lead(), 1, Integer::sum));
    this.mean =
        situation.nodes.values().stream()
            .filter(PlacedNode::isOpen)
            .mapToDouble(PlacedNode::fill)
            .average()
            .orElse(0);
    this.largestCapacity =
        situation.nodes.values().stream()
            .map(node -> node.node.capacity())
            .reduce(Space.NONE, Space::max);
    this.receivers =
        situation.nodes.values().stream()
            .filter(PlacedNode::isFree)
            .sorted(Comparator.comparingDouble(PlacedNode::fill))
            .toList();
  }

  /** The best move for that reason, which is ZONES, FULL or SPACE. */
  Optional<Reassign> next(Reason reason) {
    best = Optional.empty();
    bestGain = 0;
    if (receivers.isEmpty()) {
      return best;
    }
    for (PlacedShard shard : situation.shards) {
      boolean mayMove = false;
      for (String name : shard.assigned()) {
        PlacedNode giver = situation.nodes.get(name);
        if (giver == null || !mayGive(reason, shard, giver)) {
          continue;
        }
        if (!mayMove && !canMove(shard, reason)) {
          break;
        }
        mayMove = true;
        consider(shard, giver, reason);
      }
    }
    return best;
  }

  private boolean mayGive(Reason reason, PlacedShard shard, PlacedNode giver) {
    return switch (reason) {
      case FULL -> giver.fill() > NEARLY_FULL;
      case SPACE ->
          !giver.name().equals(shard.shard().staysOn())
              && mayGain(shard, giver, receivers.getFirst());
      default -> situation.inZone(giver.node.zone(), shard.assigned()) > 1;
    };
  }

  /** A quick look at whether the move can be worth it, for a receiver as large as the largest. */
  private boolean mayGain(PlacedShard shard, PlacedNode giver, PlacedNode receiver) {
    double after = receiver.fill() + shard.size().fillOf(largestCapacity);
    return situation.rules.isGain(giver.fill(), after, mean);
  }

  private boolean canMove(PlacedShard shard, Reason reason) {
    PlacedNode leader = situation.nodes.get(shard.leader());
    return shard.isRestedFor(reason) && leader != null && leader.canSend() && shard.isWhole();
  }

  private void consider(PlacedShard shard, PlacedNode giver, Reason reason) {
    int besideGiver = situation.inZone(giver.node.zone(), shard.assigned()) - 1;
    for (PlacedNode receiver : receivers) {
      if (reason == Reason.SPACE && !mayGain(shard, giver, receiver)) {
        return; // and so are all after it
      }
      if (shard.assigned().contains(receiver.name())) {
        continue;
      }
      boolean sameZone = receiver.node.zone().equals(giver.node.zone());
      int besideReceiver =
          sameZone ? besideGiver : situation.inZone(receiver.node.zone(), shard.assigned());
      double gain =
          switch (reason) {
            case ZONES -> situation.rules.gainOfZones(besideGiver, besideReceiver);
            case FULL ->
                !sameZone && givesMajority(shard, besideGiver, besideReceiver)
                    ? 0
                    : shard.assigned().size() + besideGiver - besideReceiver - receiver.fill();
            default -> besideReceiver > besideGiver ? 0 : gainOfSpace(shard, giver, receiver);
          };
      if (gain > bestGain && receiver.hasCapacityFor(shard.size())) {
        best = Optional.of(situation.move(shard, giver.name(), receiver.name(), reason));
        bestGain = gain;
      }
      if (reason == Reason.SPACE && gain > 0) {
        return; // the next receiver is fuller
      }
    }
  }

  /** Whether one zone holds a majority of the replicas after a move to it, and none did before. */
  static boolean givesMajority(PlacedShard shard, int besideGiver, int besideReceiver) {
    int majority = shard.assigned().size() / 2 + 1;
    return besideReceiver + 1 == majority && besideGiver + 1 < majority;
  }

  /** By how much the sum of the squares of both fills falls; 0 if the move is not worth it. */
  private double gainOfSpace(PlacedShard shard, PlacedNode giver, PlacedNode receiver) {
    Space size = shard.size();
    boolean relieves =
        giver.shards() > receiver.shards() + 1
            && shard.report().filter(it -> it.isLoadSteady() && it.load() >= BUSY).isPresent();
    long gap = relieves ? 0 : situation.rules.minGap();
    Space more = size.plus(new Space(size.memory() > 0 ? gap : 0, size.disk() > 0 ? gap : 0));
    double before = giver.fill();
    double after = receiver.fillWith(size);
    boolean isGain =
        giver.fillWithout(size) < before
            && situation.rules.isGain(before, receiver.fillWith(more), mean);
    double weight = relieves ? weightOfLeaders(shard, giver, receiver) : 1;
    double gain = weight * (after - receiver.fill()) * (before - after);
    return isGain ? Math.max(Double.MIN_VALUE, gain) : 0;
  }

  /**
   * Prefers moves that spread the leaders. The receiver succeeds a giver that leads, and the leader
   * then stays while the shard rests.
   */
  private double weightOfLeaders(PlacedShard shard, PlacedNode giver, PlacedNode receiver) {
    if (!shard.assignment().lead().equals(giver.name())) {
      return 1;
    }
    int more = leads.getOrDefault(giver.name(), 0) - leads.getOrDefault(receiver.name(), 0);
    return more > 1 ? 4 : 0.25;
  }
}
