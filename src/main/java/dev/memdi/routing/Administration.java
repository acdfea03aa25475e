package dev.memdi.routing;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** What an application that embeds a node needs to stop it safely, and to remove it. */
public interface Administration {
  /** Why a stop of this node would cost a shard its majority now; empty if it would not. */
  CompletionStage<Optional<String>> stopObstacle();

  /**
   * Removes a node from the cluster, as {@code memdi remove} does. The stage fails if it is unknown
   * whether the command took effect.
   */
  CompletionStage<Verdict> removeNode(String node);

  /** The answer to an operator's command. */
  sealed interface Verdict {
    /**
     * The command is in progress or done, as {@code message} explains.
     *
     * @param obstacles the parts that are impossible at the moment, a sentence each
     */
    record Accepted(String message, List<String> obstacles) implements Verdict {
      public Accepted {
        obstacles = List.copyOf(obstacles);
      }

      public Accepted(String message) {
        this(message, List.of());
      }
    }

    /** There is no such shard or node. */
    record NotFound(String message) implements Verdict {}

    /** The command is impossible at the moment; {@code message} gives the reason. */
    record Impossible(String message) implements Verdict {}
  }
}
