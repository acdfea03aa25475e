package dev.memdi.pekko;

import static dev.memdi.pekko.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Typed entities and queries, in an application whose configuration starts its node. */
@Tag("cluster")
class PersistencePluginsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static ActorSystem<Void> system;
  private static ActorTestKit actors;
  private static KeyValues store;
  private static MemdiReadJournal queries;

  private final TestProbe<String> probe = actors.createTestProbe();

  @BeforeAll
  static void start() {
    system =
        Applications.start(
            Applications.OWN_NODE
                + """
                memdi.limits { value = 1MiB, session-pending-bytes = 4MiB }
                memdi.keyspaces = [
                  { name = default }
                  { name = fast, shards = 1, ack = leader }
                  { name = cache, shards = 1, eviction = volatile-lru }
                  { name = carts, mode = leaderless }
                ]
                """);
    actors = ActorTestKit.create(system);
    store = Memdi.get(system).keyValues();
    queries =
        PersistenceQuery.get(system).getReadJournalFor(MemdiReadJournal.class, MemdiReadJournal.ID);
    await(Memdi.get(system).whenReady());
  }

  @AfterAll
  static void stop() {
    Applications.stop(system);
  }

  @BeforeEach
  void empty() {
    await(store.call("EVAL", "return redis.call('flushall')", "0"));
  }

  private String write(ActorRef<Notebook.Write> notebook, String... words) {
    notebook.tell(new Notebook.Write(List.of(words), probe.getRef()));
    return probe.receiveMessage(TIMEOUT);
  }

  private static <T> CompletionStage<List<T>> all(Source<T, NotUsed> source) {
    return source.runWith(Sink.seq(), system);
  }

  private static List<String> shown(CompletionStage<List<EventEnvelope>> events) {
    return await(events).stream()
        .map(it ->
            "%s %s/%d %s".formatted(it.offset(), it.persistenceId(), it.sequenceNr(), it.event()))
        .toList();
  }

  @Test
  void entityRecoversFromItsSnapshotAfterItsEventsAreDeleted() {
    ActorRef<Notebook.Write> first = actors.spawn(new Notebook("n", 2));
    for (String word : List.of("a1", "-2", "a3", "-4", "a5", "-6", "a7")) {
      write(first, word);
    }
    Await.value(
        "a deletion",
        () -> shown(all(queries.currentEventsByPersistenceId("n", 0, 9))),
        it -> it.size() < 7);
    actors.stop(first);

    assertThat(write(actors.spawn(new Notebook("n", 2)), "a8"))
        .isEqualTo("a1 -2 a3 -4 a5 -6 a7 a8 ");
    assertThat(shown(all(queries.currentEventsByTag("a", Offset.noOffset())))).hasSize(5);
  }

  @Test
  void secondIncarnationFailsAndChangesNothing() {
    for (List<String> words : List.of(List.of("-x"), List.of("ax"), List.of("-x", "ax"))) {
      String id = "n" + words;
      ActorRef<Notebook.Write> one = actors.spawn(Notebook.create(id));
      write(one, "-1");
      ActorRef<Notebook.Write> other = actors.spawn(Notebook.create(id));
      write(other, "-2");

      one.tell(new Notebook.Write(words, probe.getRef()));

      probe.expectTerminated(one, TIMEOUT);
      assertThat(write(actors.spawn(Notebook.create(id)), "-3")).isEqualTo("-1 -2 -3 ");
    }
    assertThat(await(all(queries.currentEventsByTag("a", Offset.noOffset())))).isEmpty();
  }

  @Test
  void anyTextIsAnIdOfItsOwn() {
    List<String> ids =
        List.of("a", "{a}", "%007ba%007d", "a:b", "ids", "\ud800", "\ud801", "?", "😀 $1");
    for (int i = 0; i < ids.size(); i++) {
      assertThat(write(actors.spawn(Notebook.create(ids.get(i))), "{" + i))
          .isEqualTo("{" + i + " ");
    }

    assertThat(await(all(queries.currentPersistenceIds()))).isEqualTo(ids);
    assertThat(await(all(queries.currentEventsByTag("{", Offset.noOffset()))))
        .extracting(EventEnvelope::persistenceId)
        .isEqualTo(ids);
  }

  @Test
  void liveQueriesGetEarlierAndLaterEventsOnce() {
    ActorRef<Notebook.Write> one = actors.spawn(Notebook.create("one"));
    write(one, "a1", "a2");
    var byTag = all(queries.eventsByTag("a", Offset.sequence(1)).take(3));
    var byId = all(queries.eventsByPersistenceId("one", 2, 3));
    var ids = all(queries.persistenceIds().take(2));

    write(actors.spawn(Notebook.create("other")), "b1", "a3");
    write(one, "a4", "a5");

    assertThat(shown(byTag))
        .containsExactly("Sequence(2) one/2 a2", "Sequence(3) other/2 a3", "Sequence(4) one/3 a4");
    assertThat(shown(byId)).containsExactly("Sequence(2) one/2 a2", "Sequence(3) one/3 a4");
    assertThat(await(ids)).containsExactly("one", "other");
  }

  @Test
  void readerFailsAtEventsThatWereTrimmedAway() {
    write(actors.spawn(Notebook.create("n")), "a1", "a2", "a3", "a4");
    await(store.call("XTRIM", "pekko:tag:a", "MINID", "0-4"));

    assertThatThrownBy(() -> await(all(queries.eventsByTag("a", Offset.sequence(0)))))
        .hasMessageContaining("events 1 to 3 of pekko:tag:a were deleted");
    assertThat(await(all(queries.currentEventsByTag("a", Offset.sequence(3))))).hasSize(1);
    assertThatThrownBy(() -> await(all(queries.currentEventsByTag("a", Offset.noOffset()))))
        .hasMessageContainingAll("the next has offset 4", "continue from offset 3");
    await(store.call("XTRIM", "pekko:tag:a", "MAXLEN", "0"));
    assertThatThrownBy(() -> await(all(queries.currentEventsByTag("a", Offset.sequence(3)))))
        .hasMessageContaining("continue from offset 4");
    assertThatThrownBy(() -> await(all(queries.eventsByTag("a", Offset.noOffset()))))
        .as("a live reader does not wait for a further event")
        .hasMessageContaining("continue from offset 4");
    assertThat(await(all(queries.currentEventsByTag("a", Offset.sequence(4))))).isEmpty();
    await(store.call("XTRIM", "pekko:events:n", "MINID", "0-4")); // as deleteMessages does
    assertThat(await(all(queries.currentEventsByPersistenceId("n", 0, 9)))).hasSize(1);
  }

  @Test
  @Tag("long")
  void recoveryReadsManyEventsAndLargeOnes() {
    ActorRef<Notebook.Write> first = actors.spawn(Notebook.create("n"));
    write(first, IntStream.range(0, 600).mapToObj(i -> "-" + i).toArray(String[]::new));
    String all = "";
    for (int i = 0; i < 12; i++) {
      all = write(first, "-" + "x".repeat(500_000));
    }
    actors.stop(first);

    assertThat(write(actors.spawn(Notebook.create("n")), "-").equals(all + "- ")).isTrue();
  }

  @Test
  void keyOfAnotherTypeLetsNoPartOfAWriteThrough() {
    await(store.call("SET", "pekko:tag:b", "text"));
    ActorRef<Notebook.Write> notebook = actors.spawn(Notebook.create("n"));

    notebook.tell(new Notebook.Write(List.of("a1", "b2"), probe.getRef()));

    probe.expectTerminated(notebook, TIMEOUT);
    assertThat(write(actors.spawn(Notebook.create("n")), "-")).isEqualTo("- ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-plain", "tagged"})
  void entityFailsAfterAFlush(String word) {
    ActorRef<Notebook.Write> notebook = actors.spawn(Notebook.create("n"));
    write(notebook, "-1");
    empty();

    notebook.tell(new Notebook.Write(List.of(word), probe.getRef()));

    probe.expectTerminated(notebook, TIMEOUT);
    assertThat(await(store.call("DBSIZE"))).isEqualTo(ReplyValue.integer(0));
    assertThat(write(actors.spawn(Notebook.create("n")), "-new")).isEqualTo("-new ");
  }

  @Test
  void readersFailAfterAFlushAlsoIfTheTagHasGrownAgain() {
    write(actors.spawn(Notebook.create("n")), "a1", "a2");
    var running = queries.eventsByTag("a", Offset.noOffset()).runWith(Sink.queue(), system);
    await(running.pull());
    await(running.pull());
    empty();

    assertThatThrownBy(() -> await(all(queries.eventsByTag("a", Offset.sequence(2)))))
        .hasMessageContaining("up to offset 2 are gone");
    assertThatThrownBy(() -> await(all(queries.currentEventsByTag("a", Offset.sequence(2)))))
        .hasMessageContaining("up to offset 2 are gone");
    write(actors.spawn(Notebook.create("n")), "a1", "a2", "a3");
    assertThatThrownBy(() -> await(running.pull())).hasMessageContaining("are gone");
  }

  @Test
  void erasedEntityLeavesNoTraceAndReadersSkipIt() {
    ActorRef<Notebook.Write> secret = actors.spawn(new Notebook("{secret}", 2));
    write(secret, "a-secret", "b-secret");
    write(actors.spawn(Notebook.create("other")), "a-other");
    write(secret, "a-secret", "*-secret");
    Await.that("the snapshot", () -> keysAsText().contains("snapshots:"));
    actors.stop(secret);

    await(MemdiEntities.of(system).erase(Set.of("{secret}")));

    assertThat(keysAsText()).doesNotContain("secret");
    assertThat(await(all(queries.currentPersistenceIds()))).containsExactly("other");
    assertThat(shown(all(queries.currentEventsByTag("a", Offset.sequence(0)))))
        .containsExactly("Sequence(2) other/1 a-other");
    assertThat(await(all(queries.currentEventsByTag("b", Offset.sequence(0))))).isEmpty();
    assertThat(await(all(queries.currentEventsByTag("*", Offset.sequence(0))))).isEmpty();
  }

  private static String keysAsText() {
    return StoreCommands.items(await(store.call("KEYS", "*"))).stream()
        .map(StoreCommands::bytes)
        .map(Bytes::utf8)
        .toList()
        .toString();
  }

  @Test
  void importedEntityContinuesAtItsOldNumber() {
    MemdiEntities entities = MemdiEntities.of(system);
    var event = EventEnvelope.apply(Offset.noOffset(), "n", 8, "a8", 1234);

    await(entities.importSnapshot(new SnapshotMetadata("n", 7, 1000), "old "));
    assertThat(await(entities.importEvent(event, Set.of("a")))).isTrue();
    assertThat(await(entities.importEvent(event, Set.of("a")))).isFalse();
    await(entities.importSnapshot(new SnapshotMetadata("no events", 7, 1000), "old "));

    assertThat(write(actors.spawn(Notebook.create("n")), "a9")).isEqualTo("old a8 a9 ");
    assertThat(write(actors.spawn(Notebook.create("no events")), "-")).isEqualTo("old - ");
    assertThat(shown(all(queries.currentEventsByTag("a", Offset.noOffset()))))
        .containsExactly("Sequence(1) n/8 a8", "Sequence(2) n/9 a9");
  }

  @Test
  void durableStateMayBeginAtAnyRevision() {
    var states =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(MemdiDurableStateStore.class, "memdi-cluster-state");

    await(states.upsertObject("s", 7, "moved", ""));

    assertThatThrownBy(() -> await(states.upsertObject("s", 7, "stale", "")))
        .hasMessageContaining("has revision 7");
    assertThatThrownBy(() -> await(states.deleteObject("s", 0)))
        .hasCauseInstanceOf(DeleteRevisionException.class);
    assertThat(await(states.getObject("s")).value()).contains("moved");
  }

  @Test
  void queryOfDurableStatesNamesTheAlternative() {
    var registry = DurableStateStoreRegistry.get(system);
    String plugin = "memdi-cluster-state";
    DurableStateStoreQuery<?> changes =
        registry.getDurableStateStoreFor(DurableStateStoreQuery.class, plugin);
    DurableStateStorePagedPersistenceIdsQuery<?> ids =
        registry.getDurableStateStoreFor(DurableStateStorePagedPersistenceIdsQuery.class, plugin);
    org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery<?> forScala =
        registry.durableStateStoreFor(plugin);

    assertThatThrownBy(() -> changes.changes("a", Offset.noOffset()))
        .hasMessageContaining("no queries of durable states");
    assertThatThrownBy(() -> ids.currentPersistenceIds(Optional.empty(), 1))
        .hasMessageContaining("no queries of durable states");
    assertThatThrownBy(() -> forScala.currentChanges("a", Offset.noOffset()))
        .hasMessageContaining("no queries of durable states");
  }

  @Test
  void queryBySliceNamesTheAlternative() {
    var slices =
        PersistenceQuery.get(system)
            .getReadJournalFor(EventsBySliceQuery.class, MemdiReadJournal.ID);

    assertThatThrownBy(() -> slices.eventsBySlices("cart", 0, 1023, Offset.noOffset()))
        .hasMessageContaining("use eventsByTag");
  }

  @ParameterizedTest
  @CsvSource({"fast, before a quorum", "cache, evicts keys", "carts, leaderless"})
  void keyspaceThatCanLoseEventsIsRefused(String keyspace, String reason) {
    var connection =
        new KeyspaceConnection(system, ConfigFactory.parseString("keyspace = " + keyspace));

    assertThatThrownBy(() -> await(connection.store())).hasMessageContainingAll(keyspace, reason);
  }

  /** Replaces its state by the first word of a command, and replies with the old state. */
  private static final class Note extends DurableStateBehavior<Notebook.Write, String> {
    Note() {
      super(PersistenceId.ofUniqueId("note"));
    }

    @Override
    public String emptyState() {
      return "empty";
    }

    @Override
    public CommandHandler<Notebook.Write, String> commandHandler() {
      return (old, write) ->
          Effect().persist(write.words().getFirst()).thenReply(write.replyTo(), _ -> old);
    }
  }

  @Test
  void durableStateHasOneWriterAlsoAfterItsDeletion() {
    ActorRef<Notebook.Write> one = actors.spawn(new Note());
    assertThat(write(one, "a")).isEqualTo("empty");
    var states =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(MemdiDurableStateStore.class, "memdi-cluster-state");
    assertThatThrownBy(() -> await(states.deleteObject("note", 3)))
        .hasCauseInstanceOf(DeleteRevisionException.class);
    await(states.deleteObject("note", 2));

    one.tell(new Notebook.Write(List.of("stale"), probe.getRef()));

    probe.expectTerminated(one, TIMEOUT);
    assertThat(write(actors.spawn(new Note()), "b")).isEqualTo("empty");
    assertThat(write(actors.spawn(new Note()), "c")).isEqualTo("b");
  }
}
