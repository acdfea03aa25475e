package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CreatedKeyspace;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Messages between nodes about the generations of the catalog. {@link GenerationsSerializer} has
 * the codec.
 *
 * <pre>
 *   Ask, Prepare, Bootstrap ──► State
 *   ReadCache               ──► Cache
 * </pre>
 */
sealed interface GenerationMessage {
  sealed interface Question extends GenerationMessage, Generations.Command {}

  sealed interface Answer extends GenerationMessage {}

  /** Asks for the receiver's state. The sender has cached that generation completely. */
  record Ask(int generation, ActorRef<Answer> replyTo) implements Question {}

  /** Asks for a promise to accept no generation before this one. */
  record Prepare(NodeId to, int generation, ActorRef<Answer> replyTo) implements Question {}

  /** Bootstraps a new generation of the catalog with these initial voters. */
  record Bootstrap(
      NodeId to,
      int generation,
      List<CreatedKeyspace.InitialVoter> initialVoters,
      ActorRef<Answer> replyTo)
      implements Question {
    public Bootstrap {
      initialVoters = List.copyOf(initialVoters);
    }
  }

  record ReadCache(ActorRef<Answer> replyTo) implements Question {}

  /**
   * A node's state.
   *
   * @param accepted the generation that it takes part in
   * @param promised it accepts no generation before this one
   * @param cachedGeneration the generation of its cached catalog
   * @param revision the last revision of its cached catalog; 0 if it has none
   */
  record State(NodeId node, int accepted, int promised, int cachedGeneration, long revision)
      implements Answer {}

  record Cache(Bytes content) implements Answer {}
}
