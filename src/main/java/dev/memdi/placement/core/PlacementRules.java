package dev.memdi.placement.core;

import dev.memdi.placement.core.Obstacle.Cause;
import java.util.List;

/**
 * The rules of the balancer that other products had bugs in, with one method each. Production uses
 * only {@link #SOUND}. A simulation breaks one rule at a time, to prove that its checks notice.
 */
public interface PlacementRules {
  PlacementRules SOUND = new PlacementRules() {};

  /** Moves under way count as done: a node takes the space of its seats, not of its replicas. */
  default List<String> holders(ShardAssignment assignment, List<String> voters) {
    return assignment.nodes();
  }

  /** A node takes in one replica at a time, so that each copy ends soon. */
  default boolean mayReceive(int receiving) {
    return receiving == 0;
  }

  /** A node sends two replicas at a time. */
  default boolean maySend(int sending) {
    return sending < 2;
  }

  /**
   * A move must leave the receiver emptier than the giver was, by 5 % of the mean at least. So the
   * fullest of the two gets emptier with each move, and the moves end.
   *
   * @param giver the giver's fill before the move
   * @param receiver the receiver's fill after it
   */
  default boolean isGain(double giver, double receiver, double mean) {
    return giver - receiver > 0.05 * mean;
  }

  /**
   * By how many bytes the receiver must stay below the giver in any case. A part of the mean is
   * next to nothing where there is little data.
   */
  default long leastGap() {
    return 32 << 20;
  }

  /**
   * By how much a shard's replicas are more evenly spread over zones after a move.
   *
   * @param besideGiver how many other replicas are in the giver's zone
   * @param besideReceiver how many are in the receiver's zone before
   */
  default int gainOfZones(int besideGiver, int besideReceiver) {
    return besideGiver - besideReceiver;
  }

  /** A node loses its seat only to another node that can take it. */
  default boolean staysAssignedWithoutSuccessor() {
    return true;
  }

  /**
   * Nothing moves until each node has reported twice to this balancer, or has been silent for as
   * long as a dead one.
   */
  default boolean hasHeardEnough(int reports, boolean isSilent) {
    return reports >= 2 || isSilent;
  }

  /** Neither space nor load is balanced until somebody has reported each shard. */
  default boolean mayBalance(int unreportedShards) {
    return unreportedShards == 0;
  }

  /**
   * What counts against a node's capacity: its seats, or what it reports to hold if that is more. A
   * node that returns may hold replicas that it has no seats for.
   */
  default Space occupied(Space assignedSpace, Space reported, Space arriving) {
    return assignedSpace.max(reported.plus(arriving));
  }

  /**
   * If a third of the nodes falls silent within a minute, the network may have failed and not they.
   * The rest could not take their data anyway.
   */
  default boolean isPanic(int silent, int nodes) {
    return silent >= 2 && 3 * silent >= nodes;
  }

  /** How full a node may get by a move. */
  default double fullestReceiver() {
    return 0.8;
  }

  /** A node that an operator removes keeps what can move until it has moved. */
  default boolean mayLetGo(boolean hasNoOtherPlace) {
    return hasNoOtherPlace;
  }

  /** What can't be moved is reported with its cause. */
  default List<Obstacle> reported(int shard, String node, Cause cause) {
    return List.of(new Obstacle(shard, node, cause));
  }

  /** Only a voter that answers both the balancer and the shard's leader is made leader. */
  default boolean mayLead(boolean answers) {
    return answers;
  }

  /**
   * A leader stays where most of the requests come in. Otherwise the balance of load takes back
   * what has followed the requests.
   *
   * @param percent how many of 100 come through the leader's node
   */
  default boolean keepsLeader(int percent) {
    return percent >= 50;
  }
}
