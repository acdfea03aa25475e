package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application continues in a cluster with other shards, which was restored from its backup. */
@Tag("cluster")
@Tag("long")
class RestoredJournalTest {
  @Test
  void entitiesAndReadersContinueAfterARestore(@TempDir Path directory) throws Exception {
    String file = directory.resolve("backup").toString();
    try (Application old = new Application(2)) {
      old.write("deleted", "a1", "-2", "b3", "a4");
      Await.that(
          "a snapshot", () -> await(old.store().contains(Key.utf8("pekko:snapshots:deleted"))));
      await(old.store().call("XTRIM", "pekko:events:deleted", "MAXLEN", "0"));
      await(old.store().call("XTRIM", "pekko:tag:b", "MAXLEN", "0"));
      old.write("{plain}", "a5", "-6", "a7");
      old.store().texts().set("offset", "3");
      await(old.states.upsertObject("kept", 1, "state", ""));
      await(old.states.upsertObject("gone", 1, "state", ""));
      await(old.states.deleteObject("gone", 2));
      old.run(new BackupCommand(), "--from", file);
    }

    try (Application restored = new Application(3)) {
      restored.run(new RestoreCommand(), "--to", file);

      assertThat(restored.write("deleted", "b8")).isEqualTo("a1 -2 b3 a4 b8 ");
      assertThat(restored.write("{plain}", "a9")).isEqualTo("a5 -6 a7 a9 ");
      restored.write("new", "a10");
      long offset = Long.parseLong(restored.store().texts().get("offset").orElseThrow());
      assertThat(restored.tagged("a", offset, 3))
          .containsExactly(
              "Sequence(4) {plain}/3 a7", "Sequence(5) {plain}/4 a9", "Sequence(6) new/1 a10");
      assertThat(restored.tagged("b", 1, 1)).containsExactly("Sequence(2) deleted/5 b8");
      assertThat(restored.all(restored.queries.currentPersistenceIds()))
          .containsExactly("deleted", "{plain}", "new");
      assertThat(await(restored.states.getObject("kept")).value()).contains("state");
      await(restored.states.upsertObject("kept", 2, "next", ""));
      assertThat(await(restored.states.getObject("gone")).value()).isEmpty();
      assertThatThrownBy(() -> await(restored.states.upsertObject("gone", 1, "stale", "")))
          .hasMessageContaining("has revision 2");
    }
  }

  private static final class Application implements AutoCloseable {
    final ActorSystem<Void> system;
    final ActorTestKit actors;
    final MemdiReadJournal queries;
    final MemdiDurableStateStore states;

    Application(int shards) {
      system = Applications.start(Applications.OWN_NODE + "memdi.cluster.shards = " + shards);
      actors = ActorTestKit.create(system);
      queries =
          PersistenceQuery.get(system)
              .getReadJournalFor(MemdiReadJournal.class, MemdiReadJournal.ID);
      states =
          DurableStateStoreRegistry.get(system)
              .getDurableStateStoreFor(MemdiDurableStateStore.class, "memdi-cluster-state");
      await(Memdi.get(system).whenReady());
    }

    KeyValues store() {
      return Memdi.get(system).keyValues();
    }

    /** A new incarnation persists the words. It takes a snapshot at each fourth event. */
    String write(String id, String... words) {
      TestProbe<String> probe = actors.createTestProbe();
      actors.spawn(new Notebook(id, 4)).tell(new Notebook.Write(List.of(words), probe.getRef()));
      return probe.receiveMessage(Duration.ofSeconds(60));
    }

    List<String> tagged(String tag, long offset, int count) {
      return all(queries.eventsByTag(tag, Offset.sequence(offset)).take(count)).stream()
          .map((EventEnvelope it) ->
              "%s %s/%d %s".formatted(it.offset(), it.persistenceId(), it.sequenceNr(), it.event()))
          .toList();
    }

    <T> List<T> all(Source<T, NotUsed> source) {
      return await(source.runWith(Sink.seq(), system));
    }

    void run(Object command, String option, String file) throws Exception {
      Ended ended = Ended.run(command, option, HttpOf.url(Memdi.get(system)), file);
      assertThat(ended.code()).as(ended.err()).isZero();
    }

    @Override
    public void close() {
      Applications.stop(system);
    }
  }
}
