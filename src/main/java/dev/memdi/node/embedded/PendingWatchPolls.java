package dev.memdi.node.embedded;

import dev.memdi.api.Changes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.watch.ChangePolls;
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
    private final Consumer<Refusal> whenRefused;

    Question(Consumer<Refusal> whenRefused) {
      this.whenRefused = whenRefused;
    }

    <T> void answer(Consumer<T> callback, T answer) {
      if (open.remove(this)) {
        callback.accept(answer);
      }
    }

    void refuse(Refusal why) {
      answer(whenRefused, why);
    }
  }

  void ask(
      Router router,
      ChangesQuestion asked,
      Consumer<Changes> whenDone,
      Consumer<Continuation> whenContinued,
      Consumer<Refusal> whenRefused) {
    Question question = new Question(whenRefused);
    open.add(question);
    String keyspace = router.keyspace().name();
    ShardGeneration initial = router.initial();
    boolean exists = routers.named(keyspace).filter(it -> it.initial().equals(initial)).isPresent();
    if (over) {
      refuseAll();
    } else if (!exists || !asked.belongsTo(initial)) {
      question.refuse(Refusal.Invalid.noKeyspace(keyspace));
    } else {
      ShardGeneration generation = asked.generation(initial);
      int number = generation.first() + asked.shard();
      ChangePolls.ofPrefix(router, asked.prefix())
          .poll(
              generation,
              asked.shard(),
              asked.from(),
              changes -> question.answer(whenDone, changes.ofValues(true).ofShard(number)),
              next -> question.answer(whenContinued, next));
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
