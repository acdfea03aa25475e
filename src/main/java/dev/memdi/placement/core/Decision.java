package dev.memdi.placement.core;

import java.util.List;

/** The balancer's next step. */
public sealed interface Decision {
  /**
   * Replaces the assignment {@code before} with {@code after}. The catalog must refuse if the shard
   * has another assignment by then, because that is another balancer's.
   */
  record Reassign(int shard, ShardAssignment before, ShardAssignment after) implements Decision {}

  /**
   * Nothing more can move away from a node that is draining. The catalog records that. If an
   * operator removes the node, it leaves now.
   */
  record Drained(String node) implements Decision {}

  /**
   * Nothing changes.
   *
   * @param detail a sentence for operators
   * @param obstacles what should move and can't
   */
  record Hold(Cause cause, String detail, List<Obstacle> obstacles) implements Decision {
    public Hold {
      obstacles = List.copyOf(obstacles);
    }
  }

  /** Why nothing changes. */
  enum Cause {
    /** Some nodes have not reported often enough since this balancer started. */
    BLIND,
    /** Many nodes fell silent at once, so the network may have failed rather than the nodes. */
    PANIC,
    /** Moves have to end first. */
    MOVING,
    /** Replicas that should move can't. */
    BLOCKED,
    /** All is where it should be. */
    BALANCED
  }
}
