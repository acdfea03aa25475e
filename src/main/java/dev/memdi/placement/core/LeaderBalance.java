package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the shard whose leader it is best to change. All nodes should have as much to do, and
 * requests should come in at the node that leads their shard. A node that is away stays the one
 * that should lead: the shard elects another for that time.
 *
 * <p>Both purposes are one sum: half the squares of the nodes' loads, less {@link #DRAW} times the
 * mean load times the load of each shard that is held where its requests come in. Every change
 * makes the sum smaller. A shard that nothing holds yet may leave that node for the sake of load,
 * and come back. Then it is held, so the changes end.
 */
final class LeaderBalance {
  /** The load of leading a shard without any request, so that idle shards are spread as well. */
  private static final long IDLE_LOAD = 100;

  /**
   * The extra load that a node may carry because requests arrive there, in mean loads. If all
   * requests come through one of three nodes, that node leads two thirds of the load.
   */
  private static final double DRAW = 1.5;

  /** The percentage of requests that must come through a node for the leader to follow them. */
  private static final int CLEAR_MAJORITY = 67;

  /** The requests per second that are worth a change. */
  private static final long LEAST_FOLLOWED = 10;

  private final Situation situation;
  private final double mean;

  /** The nodes through which most requests for some shards come that others lead. */
  private final Set<String> edges = new TreeSet<>();

  private LeaderBalance(Situation situation) {
    this.situation = situation;
    long sum = 0;
    for (PlacedShard shard : situation.shards) {
      PlacedNode leader = situation.nodes.get(shard.assignment().lead());
      sum += loadOf(shard);
      if (leader != null) {
        leader.lead(loadOf(shard));
      }
      shard
          .report()
          .filter(report -> isFromElsewhere(shard, report))
          .ifPresent(report -> edges.add(report.origin().node()));
    }
    this.mean = (double) sum / Math.max(1, situation.nodes.size());
  }

  static Optional<Reassign> next(Situation situation) {
    return new LeaderBalance(situation).next();
  }

  private Optional<Reassign> next() {
    Optional<Reassign> best = Optional.empty();
    double bestGain = 0;
    for (PlacedShard shard : situation.shards) {
      PlacedNode giver = situation.nodes.get(shard.assignment().lead());
      if (giver == null
          || !shard.leader().equals(giver.name()) // it is away, or an operator has chosen another
          || !shard.isLeaderRested()
          || !isOriginKnown(shard)) {
        continue;
      }
      for (String name : shard.assigned()) {
        PlacedNode receiver = situation.nodes.get(name);
        if (receiver == null || receiver == giver || !mayLead(shard, receiver)) {
          continue;
        }
        double left =
            giver.load()
                - receiver.load()
                - loadOf(shard)
                + draw(shard, receiver)
                - draw(shard, giver);
        double gain = left * loadOf(shard);
        if (left > mean / 10 && gain > bestGain) {
          bestGain = gain;
          best = Optional.of(change(shard, receiver));
        }
      }
    }
    return best;
  }

  private Reassign change(PlacedShard shard, PlacedNode receiver) {
    ShardAssignment before = shard.assignment();
    Reason why = draw(shard, receiver) > 0 ? Reason.REQUESTS : Reason.LEADERS;
    return new Reassign(
        shard.number(),
        before,
        before.changed(before.nodes(), receiver.name(), why, situation.now));
  }

  private boolean mayLead(PlacedShard shard, PlacedNode node) {
    boolean answers = !node.isSilent() && shard.isAnsweringVoter(node.name());
    return node.node.state() == State.IN && situation.rules.mayLead(answers);
  }

  /** After an election, it takes some time to know where the requests come in. */
  private static boolean isOriginKnown(PlacedShard shard) {
    return shard.report().map(report -> report.origin().isKnown()).orElse(true);
  }

  /**
   * The extra load that the node may carry because this shard's requests arrive there.
   *
   * <p>Requests that go straight to a leader do not tie it to its node, since such clients follow
   * the leaders. So requests hold a leader only if it has followed them, or if its node also gets
   * requests for shards that others lead.
   */
  private double draw(PlacedShard shard, PlacedNode node) {
    if (shard.report().isEmpty() || node.node.state() != State.IN) {
      return 0;
    }
    ShardReport report = shard.report().get();
    if (!report.origin().node().equals(node.name())) {
      return 0;
    }
    int percent = report.origin().percent();
    boolean isDrawn =
        shard.assignment().lead().equals(node.name())
            ? (shard.assignment().why() == Reason.REQUESTS || edges.contains(node.name()))
                && situation.rules.keepsLeader(percent)
            : isFromElsewhere(shard, report);
    return isDrawn ? DRAW * mean : 0;
  }

  /** Whether most requests come through one node that does not lead the shard. */
  private static boolean isFromElsewhere(PlacedShard shard, ShardReport report) {
    return !report.origin().node().equals(shard.assignment().lead())
        && report.origin().percent() >= CLEAR_MAJORITY
        && report.load() >= LEAST_FOLLOWED;
  }

  private static long loadOf(PlacedShard shard) {
    return IDLE_LOAD + shard.report().map(ShardReport::load).orElse(0L);
  }
}
