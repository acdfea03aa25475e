package dev.memdi.placement.core;

import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import java.util.Optional;

/**
 * A shard during one plan.
 *
 * @param report its leader's report; empty if no leader reports
 * @param leader the node that leads it; empty without one
 * @param size the space of one replica; the mean of the other shards if none was reported
 * @param now the time of the plan
 */
record PlacedShard(
    CatalogShard shard, Optional<ShardReport> report, String leader, Space size, long now) {
  /** A move that makes no progress for this long goes to another node. */
  private static final long STALLED_MILLIS = 600_000;

  /** A shard stays where it is for this long after a change, unless a replica is missing. */
  private static final long REST_MILLIS = 600_000;

  private static final long RETRY_MILLIS = 3_600_000;

  int number() {
    return shard.number();
  }

  ShardAssignment assignment() {
    return shard.assignment();
  }

  List<String> assigned() {
    return shard.assignment().nodes();
  }

  /** The decision to give it that assignment now. */
  Reassign reassigned(List<String> nodes, String lead, Reason why) {
    return new Reassign(number(), assignment(), assignment().changed(nodes, lead, why, now));
  }

  boolean isVoter(String node) {
    return report.isPresent() && report.get().voters().contains(node);
  }

  /** Whether the shard's leader hears that member. */
  boolean hears(String node) {
    return report.isPresent() && report.get().answering().contains(node);
  }

  /**
   * Whether the shard's leader misses that node: a voter does not answer, or another node has made
   * no progress towards becoming one for {@code millis}.
   */
  boolean misses(String node, long millis) {
    return isVoter(node) ? !hears(node) : hasIdled(millis);
  }

  boolean isAnsweringVoter(String node) {
    return isVoter(node) && hears(node);
  }

  /** Whether every assigned node is a voter that answers, and there are no other voters. */
  boolean isWhole() {
    return report.isPresent()
        && assigned().size() >= shard.replicas()
        && report.get().voters().size() == assigned().size()
        && assigned().stream().allMatch(this::isAnsweringVoter);
  }

  /** Whether the move has made no progress. A late report may be about an earlier assignment. */
  private boolean hasIdled(long millis) {
    return report.isPresent()
        && Math.min(report.get().idleMillis(), now - assignment().since()) >= millis;
  }

  boolean isStalled() {
    return hasIdled(STALLED_MILLIS);
  }

  /** Why a replica is being copied, if one is and gets further. */
  Optional<Reason> underWay() {
    if (report.isEmpty() || isStalled()) {
      return Optional.empty();
    }
    boolean all = true;
    boolean returning = true;
    for (String node : assigned()) {
      if (!isVoter(node)) {
        all = false;
        returning &= assignment().was().contains(node);
      }
    }
    if (all) {
      return Optional.empty();
    }
    return Optional.of(returning ? Reason.COPIES : assignment().why());
  }

  /** Whether a move to that node was cancelled within the last hour. */
  boolean hasStalledOn(String node) {
    ShardAssignment assignment = assignment();
    return assignment.why() == Reason.STALLED
        && assignment.was().contains(node)
        && !assignment.nodes().contains(node)
        && now - assignment.since() < RETRY_MILLIS;
  }

  /** Whether its leader may change for the sake of load. */
  boolean isLeaderRested() {
    return assignment().why() == Reason.ADOPTED || hasRested();
  }

  /**
   * Whether a replica may move for the sake of zones or space. Leaders change in between. A shard
   * may need several moves until its replicas are in different zones, or none is on a full node. It
   * does not rest before.
   */
  boolean isRestedFor(Reason reason) {
    Reason last = assignment().why();
    return last.isOfLeader()
        || (last == reason && (reason == Reason.ZONES || reason == Reason.FULL))
        || isLeaderRested();
  }

  /**
   * Whether the last change is long enough ago for one that could wait. A move that was cancelled
   * is not tried again for an hour.
   */
  private boolean hasRested() {
    long rest = assignment().why() == Reason.STALLED ? RETRY_MILLIS : REST_MILLIS;
    return now - assignment().since() >= rest;
  }
}
