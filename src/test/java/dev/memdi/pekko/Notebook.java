package dev.memdi.pekko;

import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.EventRejectedException;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** An entity whose events are words. A word has its first letter as a tag, unless that is "-". */
final class Notebook extends EventSourcedBehavior<Notebook.Write, String, String> {
  /** Persists the words together, and replies with all words so far. */
  record Write(List<String> words, ActorRef<String> replyTo) {}

  private final int snapshotEvery;

  Notebook(String id, int snapshotEvery) {
    super(PersistenceId.ofUniqueId(id));
    this.snapshotEvery = snapshotEvery;
  }

  /** It stops after a failure, and continues after a rejection. */
  static Behavior<Write> create(String id) {
    return Behaviors.supervise(new Notebook(id, 1000))
        .onFailure(EventRejectedException.class, SupervisorStrategy.resume());
  }

  @Override
  public String emptyState() {
    return "";
  }

  @Override
  public CommandHandler<Write, String, String> commandHandler() {
    return (_, write) -> Effect().persist(write.words).thenReply(write.replyTo, all -> all);
  }

  @Override
  public EventHandler<String, String> eventHandler() {
    return (all, word) -> all + word + " ";
  }

  @Override
  public Set<String> tagsFor(String word) {
    return word.startsWith("-") ? Set.of() : Set.of(word.substring(0, 1));
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(snapshotEvery, 1).withDeleteEventsOnSnapshot();
  }
}
