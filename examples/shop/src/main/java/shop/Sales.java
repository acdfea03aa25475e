package shop;

import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.pekko.MemdiReadJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A projection that counts the sold items. It writes the counts and its offset in one batch, which
 * checks the offset before. So each event counts exactly once, whichever node fails.
 */
final class Sales {
  private static final String COUNTS = "sold:";
  private static final Key OFFSET = Key.utf8("sales-offset");

  private final ActorSystem<?> system;
  private final KeyValues store;

  Sales(ActorSystem<?> system) {
    this.system = system;
    this.store = Memdi.get(system).keyValues();
  }

  /** Runs the projection on one node of the cluster. */
  void init() {
    Behavior<Void> singleton =
        Behaviors.setup(context -> {
          var backoff = RestartSettings.create(Duration.ofMillis(200), Duration.ofSeconds(2), 0.2);
          RestartSource.withBackoff(backoff, this::project)
              .run(Materializer.createMaterializer(context)); // it stops with the actor
          return Behaviors.empty();
        });
    ClusterSingleton.get(system).init(SingletonActor.of(singleton, "sales"));
  }

  private Source<Result.Many, ?> project() {
    MemdiReadJournal journal =
        PersistenceQuery.get(system).getReadJournalFor(MemdiReadJournal.class, MemdiReadJournal.ID);
    return Source.completionStage(store.get(OFFSET))
        .map(found -> found.map(it -> Long.parseLong(it.value().utf8())).orElse(0L))
        .flatMapConcat(offset -> journal.eventsByTag(Cart.SALES_TAG, Offset.sequence(offset)))
        .mapAsync(1, this::count);
  }

  private CompletionStage<Result.Many> count(EventEnvelope envelope) {
    long offset = ((Sequence) envelope.offset()).value();
    Condition isNext = offset == 1 ? Condition.ABSENT : new Condition.Holds(number(offset - 1));
    List<Operation.Change> changes = new ArrayList<>();
    changes.add(Operation.Set.of(OFFSET, number(offset)));
    ((Cart.CheckedOut) envelope.event())
        .items()
        .forEach((item, n) -> changes.add(new Operation.Increment(Key.utf8(COUNTS + item), n)));
    return store.batch(List.of(new Operation.Check(OFFSET, isNext)), changes);
  }

  private static Bytes number(long value) {
    return Bytes.utf8(Long.toString(value));
  }

  /** How often each item was sold. */
  CompletionStage<Map<String, Long>> counts() {
    return countsAfter(Optional.empty(), new TreeMap<>());
  }

  private CompletionStage<Map<String, Long>> countsAfter(
      Optional<Key> after, Map<String, Long> counts) {
    return store
        .scan(Bytes.utf8(COUNTS), after, 1000)
        .thenCompose(page -> {
          for (Result.Entry entry : page.entries()) {
            String item = entry.key().bytes().utf8().substring(COUNTS.length());
            counts.put(item, Long.parseLong(entry.value().utf8()));
          }
          return page.more()
              ? countsAfter(Optional.of(page.entries().getLast().key()), counts)
              : CompletableFuture.completedStage(counts);
        });
  }
}
