package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.Optional;

/**
 * Finds the shard whose leader it is best to change, so that all nodes have as much to do. A node
 * that is away stays the one that should lead: the shard elects another for that time.
 *
 * <p>Every change reduces the sum of the squares of the nodes' loads, so the changes end.
 */
final class LeaderBalance {
  /** The load of leading a shard without any request, so that idle shards are spread as well. */
  private static final long IDLE_LOAD = 100;

  private final Situation situation;
  private final double mean;

  LeaderBalance(Situation situation) {
    this.situation = situation;
    long sum = 0;
    for (PlacedShard shard : situation.shards) {
      PlacedNode leader = situation.nodes.get(shard.assignment().lead());
      sum += loadOf(shard);
      if (leader != null) {
        leader.lead(loadOf(shard));
      }
    }
    this.mean = (double) sum / Math.max(1, situation.nodes.size());
  }

  Optional<Reassign> next() {
    Optional<Reassign> best = Optional.empty();
    double bestGain = 0;
    for (PlacedShard shard : situation.shards) {
      PlacedNode giver = situation.nodes.get(shard.assignment().lead());
      if (giver == null
          || !shard.leader().equals(giver.name()) // it is away, or an operator has chosen another
          || !shard.isLeaderRested()
          || !isLoadSteady(shard)) {
        continue;
      }
      for (String name : shard.assigned()) {
        PlacedNode receiver = situation.nodes.get(name);
        if (receiver == null || receiver == giver || !mayLead(shard, receiver)) {
          continue;
        }
        double left = giver.load() - receiver.load() - loadOf(shard);
        double gain = left * loadOf(shard);
        if (left > mean / 10 && gain > bestGain) {
          bestGain = gain;
          best = Optional.of(shard.reassigned(shard.assigned(), name, Reason.LEADERS));
        }
      }
    }
    return best;
  }

  private boolean mayLead(PlacedShard shard, PlacedNode node) {
    boolean answers = !node.isSilent() && shard.isAnsweringVoter(node.name());
    return node.node.state() == State.IN && !node.isSick && situation.rules.mayLead(answers);
  }

  /** After an election, it takes some time to measure the load. */
  private static boolean isLoadSteady(PlacedShard shard) {
    return shard.report().map(ShardReport::isLoadSteady).orElse(true);
  }

  private static long loadOf(PlacedShard shard) {
    return IDLE_LOAD + shard.report().map(ShardReport::load).orElse(0L);
  }
}
