package dev.memdi.catalog.rebuild;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CreatedKeyspace;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * What nodes tell each other about the generations of the catalog. {@link GenerationsSerializer}
 * has the codec.
 *
 * <pre>
 *   Ask, Prepare, Found ──► Told
 *   ReadCopy            ──► Copy
 * </pre>
 */
sealed interface GenerationMessage {
  sealed interface Question extends GenerationMessage, Generations.Command {}

  sealed interface Answer extends GenerationMessage {}

  /** The sender has a whole copy of that generation. */
  record Ask(int generation, ActorRef<Answer> replyTo) implements Question {}

  /** Asks for a promise to accept no generation before this one. */
  record Prepare(NodeId to, int generation, ActorRef<Answer> replyTo) implements Question {}

  /** The catalog is founded again, by these processes. */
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
   * What a node knows.
   *
   * @param accepted the generation that it takes part in
   * @param promised it accepts none before this one
   * @param cachedGeneration the generation of its copy
   * @param revision that of the last change in its copy; 0 if it has none
   */
  record State(NodeId node, int accepted, int promised, int cachedGeneration, long revision)
      implements Answer {}

  record Cache(Bytes content) implements Answer {}
}
