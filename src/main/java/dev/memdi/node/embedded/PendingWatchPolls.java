package dev.memdi.node.embedded;

import dev.memdi.api.Changes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The pending long polls of the watches in this JVM, and its commands, which may wait without a
 * timeout. They end when the node stops, since it will not answer them. Thread-safe.
 */
public final class PendingWatchPolls {
  private final Routers routers;
  private final Set<Question> open = ConcurrentHashMap.newKeySet();
  private final Map<Object, Consumer<Outcome>> calls = new ConcurrentHashMap<>();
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
          changes -> question.answer(changes.ofValues(true).ofShard(number)));
    }
  }

  /** Returns the receiver of a command's outcome, which gets an unknown one if the node stops. */
  Consumer<Outcome> untilStopped(Consumer<Outcome> whenDone) {
    Object call = new Object();
    calls.put(call, whenDone);
    if (over) {
      refuseAll();
    }
    return outcome -> answer(call, outcome);
  }

  private void answer(Object call, Outcome outcome) {
    Consumer<Outcome> whenDone = calls.remove(call);
    if (whenDone != null) {
      whenDone.accept(outcome);
    }
  }

  /** The node has stopped. */
  public void end() {
    over = true;
    refuseAll();
  }

  private void refuseAll() {
    open.forEach(question -> question.refuse(new Refusal.Unavailable("the node has stopped")));
    calls.keySet().forEach(call -> answer(call, new Outcome.Unknown("the node has stopped")));
  }
}
