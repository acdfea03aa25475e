package dev.memdi;

import static dev.memdi.SampleCluster.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.pekko.MemdiReadJournal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * What the plugins for Pekko Persistence of release 0.4.0 stored: the tagged events "a" to "e", a
 * snapshot after the third, and a durable state.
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

  /** Returns the entity's recovered state, the durable state, and the tag's later events. */
  static List<String> read(String url) {
    Config config = ConfigFactory.load(ConfigFactory.parseString(SETTINGS.formatted(url)));
    ActorSystem system = ActorSystem.create("sample", config);
    try {
      CompletableFuture<String> recovered = new CompletableFuture<>();
      system.actorOf(Props.create(Cart.class, () -> new Cart(recovered)));
      DurableStateStore<?> states =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(DurableStateStore.class, "memdi-cluster-state");
      var tagged =
          PersistenceQuery.get(system)
              .getReadJournalFor(CurrentEventsByTagQuery.class, MemdiReadJournal.ID)
              .currentEventsByTag("sales", Offset.sequence(1))
              .map(envelope -> envelope.offset() + "=" + envelope.event());
      return List.of(
          await(recovered),
          await(states.getObject("profile|1")).toString(),
          await(tagged.runWith(Sink.seq(), system)).toString());
    } finally {
      system.terminate();
      await(system.getWhenTerminated());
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
