package dev.memdi.cluster.discovery;

import dev.memdi.cluster.actor.TimedActor;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Reads a {@link ClusterMemory} for a node that looks for its cluster. If the disk fails, it tries
 * again from time to time. Stop it when the node is in a cluster, since the catalog's replica takes
 * care of its log then.
 */
final class MemoryReader {
  /** The pause before the next attempt. */
  static final Duration PAUSE = Duration.ofSeconds(30);

  private record Again() {}

  private MemoryReader() {}

  /**
   * @param receiver told after each attempt, by this actor
   */
  static Behavior<Object> create(ClusterMemory memory, Consumer<FormerCluster> receiver) {
    return TimedActor.setup((context, timers) -> {
      var self = context.getSelf();
      memory.read(self::tell);
      return Behaviors.receiveMessage(message -> {
        if (!(message instanceof ClusterMemory.Answer answer)) {
          memory.read(self::tell);
          return Behaviors.same();
        }
        receiver.accept(answer.former());
        if (answer.problem().isEmpty()) {
          return Behaviors.stopped();
        }
        context
            .getLog()
            .warn(
                "this node's log of the catalog can't be read, so the node does not count when"
                    + " its cluster starts again: {}; trying again in {} s",
                answer.problem().get(),
                PAUSE.toSeconds());
        timers.startSingleTimer(new Again(), PAUSE);
        return Behaviors.same();
      });
    });
  }
}
