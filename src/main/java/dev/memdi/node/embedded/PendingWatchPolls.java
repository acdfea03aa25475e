package dev.memdi.node.embedded;

import dev.memdi.api.Changes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The pending long polls of the watches in this JVM. They are refused when the node stops, since it
 * will not answer them. Thread-safe.
 */
public final class PendingWatchPolls {
  private final Routers routers;
  private final Set<Question> open = ConcurrentHashMap.newKeySet();
  private volatile boolean over;

  public PendingWatchPolls(Routers routers) {
    this.routers = routers;
  }

  private final class Question {
    private final Consumer<Changes> whenDone;
    private final Consumer<Refusal> whenRefused;

    Question(Consumer<Changes> whenDone, Consumer<Refusal> whenRefused) {
      this.whenDone = whenDone;
      this.whenRefused = whenRefused;
    }

    void answer(Changes changes) {
      if (open.remove(this)) {
        whenDone.accept(changes);
      }
    }

    void refuse(Refusal why) {
      if (open.remove(this)) {
        whenRefused.accept(why);
      }
    }
  }

  void ask(
      Router router,
      ChangesQuestion asked,
      Consumer<Changes> whenDone,
      Consumer<Refusal> whenRefused) {
    Question question = new Question(whenDone, whenRefused);
    open.add(question);
    Keyspace keyspace = router.keyspace();
    int number = keyspace.first() + asked.shard();
    boolean isOther = asked.number() != ChangesQuestion.UNKNOWN && asked.number() != number;
    if (over) {
      refuseAll();
    } else if (isOther || routers.of(number).isEmpty()) {
      question.refuse(Refusal.Invalid.noKeyspace(keyspace.name()));
    } else {
      router.changes(
          asked.shard(),
          asked.prefix(),
          asked.from(),
          changes -> question.answer(changes.ofValues().ofShard(number)));
    }
  }

  /** The node has stopped. */
  public void end() {
    over = true;
    refuseAll();
  }

  private void refuseAll() {
    open.forEach(question -> question.refuse(new Refusal.Unavailable("the node has stopped")));
  }
}
