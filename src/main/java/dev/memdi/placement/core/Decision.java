package dev.memdi.placement.core;

import java.util.List;

/** What the balancer does next. */
public sealed interface Decision {
  /**
   * The catalog gets {@code after} in place of {@code before}. It must refuse if the shard has
   * other seats by then, because they are another balancer's.
   */
  record Reassign(int shard, ShardAssignment before, ShardAssignment after) implements Decision {}

  /**
   * Nothing more can move away from a node that is draining. The catalog notes it. If an operator
   * removes the node, it leaves now.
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
    /** So many nodes fell silent at once that the network may have failed, not the nodes. */
    PANIC,
    /** Moves have to end first. */
    MOVING,
    /** What should move can't. */
    BLOCKED,
    /** All is where it should be. */
    BALANCED
  }
}
