package shop;

import dev.memdi.Memdi;
import dev.memdi.api.Key;
import dev.memdi.pekko.MemdiProjection;
import dev.memdi.pekko.MemdiReadJournal;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;

/** A projection that counts each sold item exactly once, whichever node fails. */
final class Sales {
  private static final String COUNTS = "sold";

  private Sales() {}

  /** Runs the projection on one node of the cluster. */
  static void init(ActorSystem<?> system) {
    var projection =
        MemdiProjection.exactlyOnce(
                ProjectionId.of("sales", "all"),
                EventSourcedProvider.<Cart.CheckedOut>eventsByTag(
                    system, MemdiReadJournal.ID, Cart.SALES_TAG),
                (envelope, writes) -> {
                  envelope.event().items().forEach((item, n) -> writes.add("HINCRBY", COUNTS, item, n));
                  return CompletableFuture.completedStage(Done.done());
                },
                system)
            .withWriteOnlyHandler(); // it never reads the counts, so waiting events share a commit
    ClusterSingleton.get(system)
        .init(
            SingletonActor.of(ProjectionBehavior.create(projection), "sales")
                .withStopMessage(ProjectionBehavior.stopMessage()));
  }

  /** How often each item was sold. */
  static CompletionStage<Map<String, Long>> counts(ActorSystem<?> system) {
    return Memdi.get(system)
        .keyValues()
        .hashes()
        .getAll(Key.utf8(COUNTS))
        .thenApply(fields -> {
          Map<String, Long> counts = new TreeMap<>();
          fields.forEach((item, n) -> counts.put(item.utf8(), Long.parseLong(n.utf8())));
          return counts;
        });
  }
}
