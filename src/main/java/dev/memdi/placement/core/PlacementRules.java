package dev.memdi.placement.core;

import dev.memdi.placement.core.Obstacle.Cause;
import java.util.List;

/**
 * The rules of the balancer that other products had bugs in, with one method each. Production uses
 * only {@link #SOUND}. A simulation breaks one rule at a time, to prove that its checks notice.
 */
public interface PlacementRules {
  PlacementRules SOUND = new PlacementRules() {};

  /**
   * Moves in progress count as done: a node is charged for its assigned shards, not for its
   * replicas.
   */
  default List<String> holders(ShardAssignment assignment, List<String> voters) {
    return assignment.nodes();
  }

  /** A node receives one replica at a time, so that each move ends soon. */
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
  default long minGap() {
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

  /** A node is unassigned only if another node can take its replica. */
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

  /** Neither space nor load is balanced until each shard has been reported. */
  default boolean mayBalance(int unreportedShards) {
    return unreportedShards == 0;
  }

  /**
   * The space that counts against a node's capacity: its assigned shards, or its reported use if
   * that is more. A node that returns may still hold unassigned replicas.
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

  /** The fill that a move must not reach on its receiver. */
  default double fullestReceiver() {
    return 0.8;
  }

  /** A node that an operator removes keeps what can move until it has moved. */
  default boolean mayLetGo(boolean hasNoOtherPlace) {
    return hasNoOtherPlace;
  }

  /** A replica that can't move is reported with the cause. */
  default List<Obstacle> reported(int shard, String node, Cause cause) {
    return List.of(new Obstacle(shard, node, cause));
  }

  /** Only a voter that answers both the balancer and the shard's leader is made leader. */
  default boolean mayLead(boolean answers) {
    return answers;
  }
}
