package dev.memdi;

import static dev.memdi.SampleCluster.await;
import static scala.jdk.javaapi.FutureConverters.asJava;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.pekko.MemdiProjection;
import dev.memdi.pekko.MemdiReadJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.RunningProjectionManagement;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * What the plugins for Pekko Persistence have stored in the samples since release 0.4.0: the tagged
 * events "a" to "e", a snapshot after the third, and a durable state. 0.5.0 adds an imported and an
 * erased entity with the tag "moved", and two projections of that tag, of which one is paused.
 * 0.6.0 adds a grouped projection.
 */
final class PersistenceSamples {
  private static final String SETTINGS =
      """
      pekko.loglevel = WARNING
      pekko.actor.provider = local
      pekko.persistence.journal.plugin = memdi-cluster-journal
      pekko.persistence.snapshot-store.plugin = memdi-cluster-snapshot-store
      memdi-adapters.url = "%s"
      """;

  private PersistenceSamples() {}

  /**
   * Returns the entity's recovered state, the durable state, and the tag's later events. With
   * projections, their events and their states follow.
   */
  static List<String> read(String url, boolean hasProjections, boolean hasGroups) {
    Config config = ConfigFactory.load(ConfigFactory.parseString(SETTINGS.formatted(url)));
    ActorSystem system = ActorSystem.create("sample", config);
    try {
      CompletableFuture<String> recovered = new CompletableFuture<>();
      system.actorOf(Props.create(Cart.class, () -> new Cart(recovered)));
      DurableStateStore<?> states =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(DurableStateStore.class, "memdi-cluster-state");
      var tagged =
          eventsByTag(system, "sales", Offset.sequence(1))
              .map(envelope -> envelope.offset() + "=" + envelope.event());
      List<String> found = new ArrayList<>();
      found.add(await(recovered));
      found.add(await(states.getObject("profile|1")).toString());
      found.add(await(tagged.runWith(Sink.seq(), system)).toString());
      if (hasGroups) {
        found.add(offsetOfGroups(system));
      }
      if (hasProjections) {
        found.addAll(projections(system));
      }
      return found;
    } finally {
      system.terminate();
      await(system.getWhenTerminated());
    }
  }

  private static Source<EventEnvelope, NotUsed> eventsByTag(
      ActorSystem system, String tag, Offset offset) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(CurrentEventsByTagQuery.class, MemdiReadJournal.ID)
        .currentEventsByTag(tag, offset);
  }

  /** Also runs one projection to the end of its tag. With its stored offset, it finds no event. */
  private static List<String> projections(ActorSystem system) {
    var moved =
        eventsByTag(system, "moved", Offset.noOffset())
            .map(it -> List.of(it.offset(), it.sequenceNr(), it.event(), it.timestamp()));
    String events = await(moved.runWith(Sink.seq(), system)).toString();
    await(projection(system, "running").mappedSource(Adapter.toTyped(system)).asJava().run(system));
    return List.of(events, stateOf(system, "running"), stateOf(system, "paused"));
  }

  /** Also runs the projection to the end of its tag. */
  private static String offsetOfGroups(ActorSystem system) {
    Projection<EventEnvelope> grouped =
        MemdiProjection.groupedWithin(
            ProjectionId.of("sold", "grouped"),
            new MovedEvents(system),
            (envelopes, commands) -> {
              envelopes.forEach(it -> commands.add("HINCRBY", "sold in groups", it.event(), 1));
              return CompletableFuture.completedStage(Done.done());
            },
            Adapter.toTyped(system));
    await(grouped.mappedSource(Adapter.toTyped(system)).asJava().run(system));
    RunningProjection running = grouped.run(Adapter.toTyped(system));
    String offset =
        await(asJava(((RunningProjectionManagement<?>) running).getOffset())).toString();
    await(asJava(running.stop()));
    return offset;
  }

  /** Returns the projection's offset, and whether it is paused. */
  private static String stateOf(ActorSystem system, String key) {
    RunningProjection running = projection(system, key).run(Adapter.toTyped(system));
    var management = (RunningProjectionManagement<?>) running;
    String state =
        await(asJava(management.getOffset()))
            + " "
            + await(asJava(management.getManagementState()));
    await(asJava(running.stop()));
    return state;
  }

  private static Projection<EventEnvelope> projection(ActorSystem system, String key) {
    return MemdiProjection.exactlyOnce(
        ProjectionId.of("sold", key),
        new MovedEvents(system),
        (envelope, commands) -> {
          commands.add("HINCRBY", "sold", envelope.event(), 1);
          return CompletableFuture.completedStage(Done.done());
        },
        Adapter.toTyped(system));
  }

  private static final class MovedEvents extends SourceProvider<Offset, EventEnvelope> {
    private final ActorSystem system;

    MovedEvents(ActorSystem system) {
      this.system = system;
    }

    @Override
    public CompletionStage<Source<EventEnvelope, NotUsed>> source(
        Supplier<CompletionStage<Optional<Offset>>> offset) {
      return offset
          .get()
          .thenApply(from -> eventsByTag(system, "moved", from.orElse(Offset.noOffset())));
    }

    @Override
    public Offset extractOffset(EventEnvelope envelope) {
      return envelope.offset();
    }

    @Override
    public long extractCreationTime(EventEnvelope envelope) {
      return envelope.timestamp();
    }
  }

  /** Its state is the snapshot in brackets, followed by the later events. */
  private static final class Cart extends AbstractPersistentActor {
    private final CompletableFuture<String> recovered;
    private String state = "";

    Cart(CompletableFuture<String> recovered) {
      this.recovered = recovered;
    }

    @Override
    public String persistenceId() {
      return "cart {odd} 1";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> state = "[" + offer.snapshot() + "]")
          .match(String.class, event -> state += event)
          .match(RecoveryCompleted.class, _ -> recovered.complete(state))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }
  }
}
