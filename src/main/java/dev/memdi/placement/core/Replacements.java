package dev.memdi.placement.core;

import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.Obstacle.Cause;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds other nodes for the replicas of dead and draining nodes. It goes through all of these
 * replicas, so that every obstacle is known at once.
 */
final class Replacements {
  private static final long RESTART_ON_DISK_MILLIS = 15 * 60_000;
  private static final long RESTART_IN_MEMORY_MILLIS = 2 * 60_000;

  private final Situation situation;
  private final Reason reason;
  private final List<Obstacle> obstacles = new ArrayList<>();
  private Optional<Reassign> first = Optional.empty();
  private boolean waiting;

  /**
   * A replica that needs a node.
   *
   * @param assigned the shard's assigned nodes by then
   * @param leaving the node that has the replica, or empty
   */
  private record Need(PlacedShard shard, List<String> assigned, String leaving, long alive) {}

  private Replacements(Situation situation, Reason reason) {
    this.situation = situation;
    this.reason = reason;
  }

  /**
   * Plans for the replicas that are missing or on dead nodes, shards with the fewest replicas
   * first.
   */
  static Replacements ofMissing(Situation situation) {
    Replacements result = new Replacements(situation, Reason.COPIES);
    List<Need> needs = new ArrayList<>();
    for (PlacedShard shard : situation.shards) {
      result.missing(shard).ifPresent(leaving -> needs.add(result.need(shard, leaving)));
    }
    needs.sort(Comparator.comparingLong(Need::alive));
    needs.forEach(result::fill);
    return result;
  }

  /**
   * Plans for the replicas on live draining nodes, including those of shards without an assignment.
   */
  static Replacements ofDrains(Situation situation) {
    Replacements result = new Replacements(situation, Reason.DRAIN);
    for (PlacedShard shard : situation.shards) {
      List<String> assigned = shard.assigned();
      for (String name : shard.assigned()) {
        if (situation.answers(name) && result.isLeaving(name)) {
          assigned = result.drain(new Need(shard, assigned, name, 0));
        }
      }
      if (assigned.isEmpty() && !situation.hasNodeWithout(shard)) {
        result.keepVoters(shard);
      }
    }
    return result;
  }

  Optional<Reassign> first() {
    return first;
  }

  /** Whether a replica can move as soon as another move has ended or a new node has settled. */
  boolean isWaiting() {
    return waiting;
  }

  List<Obstacle> obstacles() {
    return obstacles;
  }

  private Need need(PlacedShard shard, String leaving) {
    long alive = shard.assigned().stream().filter(shard::isAnsweringVoter).count();
    return new Need(shard, shard.assigned(), leaving, alive);
  }

  /** The assigned node that has to be replaced, if any; an empty name if one is missing. */
  private Optional<String> missing(PlacedShard shard) {
    for (String name : shard.assigned()) {
      if (isLost(shard, name) || (shard.isStalled() && !shard.isVoter(name))) {
        return Optional.of(name);
      }
    }
    boolean isShort =
        !shard.assigned().isEmpty() && shard.assigned().size() < shard.shard().replicas();
    return isShort ? Optional.of("") : Optional.empty();
  }

  private boolean isLeaving(String name) {
    PlacedNode node = situation.nodes.get(name);
    return node != null && node.node.state().givesReplicasAway();
  }

  /** Whether both the balancer and the shard's leader have missed the node for long enough. */
  private boolean isLost(PlacedShard shard, String name) {
    PlacedNode node = situation.nodes.get(name);
    if (node == null) {
      return true;
    }
    if (!node.isSilent()) {
      return false;
    }
    boolean onDisk = shard.shard().onDisk();
    PlacementSettings settings = situation.settings;
    long patience =
        (onDisk ? settings.replaceOnDiskAfter() : settings.replaceInMemoryAfter()).toMillis();
    long restart = onDisk ? RESTART_ON_DISK_MILLIS : RESTART_IN_MEMORY_MILLIS;
    boolean missed = node.quietMillis >= patience && shard.misses(name, patience);
    return switch (node.node.state()) {
      case DRAINING, LEAVING, DRAINED, REPLACED -> shard.misses(name, 0);
      case IN, DOWN -> missed;
      case RESTARTING -> missed && situation.now - node.node.since() >= restart;
    };
  }

  /** A shard without an assignment has too few voters. Its leader keeps them all. */
  private void keepVoters(PlacedShard shard) {
    shard.report().stream()
        .flatMap(report -> report.voters().stream())
        .filter(voter -> situation.answers(voter) && isLeaving(voter))
        .forEach(voter -> report(new Need(shard, List.of(), voter, 0), Cause.NO_OTHER_NODE));
  }

  private List<String> drain(Need need) {
    PlacedShard shard = need.shard;
    if (shard.isWhole()) {
      return fill(need);
    }
    if (shard.underWay().isPresent()) {
      waiting = true;
    } else {
      report(need, shard.report().isEmpty() ? Cause.NO_LEADER : Cause.MEMBER_SILENT);
    }
    return need.assigned;
  }

  /** Returns the shard's assigned nodes after the replacement. */
  private List<String> fill(Need need) {
    PlacedShard shard = need.shard;
    if (shard.report().isEmpty()) {
      report(need, Cause.NO_LEADER);
      return need.assigned;
    }
    Optional<PlacedNode> best = Optional.empty();
    Comparator<PlacedNode> order = order(need);
    Cause cause = Cause.NO_OTHER_NODE;
    for (PlacedNode node : situation.nodes.values()) {
      if (!node.isOpen() || need.assigned.contains(node.name())) {
        continue;
      }
      if (shard.hasStalledOn(node.name())) {
        cause = Cause.STALLED;
      } else if (!shard.isVoter(node.name()) && !node.hasCapacityFor(shard.size())) {
        cause = cause == Cause.SICK ? cause : Cause.NO_ROOM; // a removal must wait for that node
      } else if (!shard.isVoter(node.name()) && node.isSick) {
        cause = Cause.SICK;
      } else if (best.isEmpty() || order.compare(node, best.get()) < 0) {
        best = Optional.of(node);
      }
    }
    if (best.isPresent()) {
      give(need, best.get());
      return ShardAssignment.replace(need.assigned, need.leaving, best.get().name());
    }
    report(need, cause);
    giveUp(need);
    return need.assigned;
  }

  /**
   * A voter comes first, since it has a replica already. Then the nodes whose zones have the fewest
   * other replicas, then those that can begin at once, then the emptiest.
   */
  private Comparator<PlacedNode> order(Need need) {
    PlacedShard shard = need.shard;
    List<String> rest = need.assigned.stream().filter(s -> !s.equals(need.leaving)).toList();
    return Comparator.comparing((PlacedNode node) -> !shard.isVoter(node.name()))
        .thenComparingInt(node -> situation.inZone(node.node.zone(), rest))
        .thenComparing(node -> !situation.canCopy(shard, node))
        .thenComparingDouble(PlacedNode::fill);
  }

  private void give(Need need, PlacedNode node) {
    boolean hasReplica = need.shard.isVoter(node.name());
    if (first.isEmpty() && (hasReplica || situation.canCopy(need.shard, node))) {
      Reason why = hasReplica && need.shard.isStalled() ? Reason.STALLED : reason;
      first = Optional.of(situation.move(need.shard, need.leaving, node.name(), why));
    } else {
      waiting = true;
    }
    if (!hasReplica) {
      node.assign(need.shard.size()); // the next replica has to find free capacity beside this one
    }
  }

  private void giveUp(Need need) {
    List<String> before = need.shard.assigned();
    if (situation.rules.staysAssignedWithoutSuccessor() || before.size() < 2) {
      return;
    }
    List<String> rest = before.stream().filter(s -> !s.equals(need.leaving)).toList();
    first = first.or(() -> Optional.of(need.shard.reassigned(rest, rest.getFirst(), reason)));
  }

  private void report(Need need, Cause cause) {
    obstacles.addAll(situation.rules.reported(need.shard.number(), need.leaving, cause));
  }
}
