package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.durable.disk.ObservedWrites;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.persistence.testkit.DeleteEvents;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.apache.pekko.persistence.testkit.ProcessingSuccess;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.apache.pekko.persistence.testkit.javadsl.SnapshotTestKit;
import org.apache.pekko.persistence.typed.PublishedEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The log alone, on a journal in memory; its changes are words, their sum is the list of them. */
class DurableLogTest {
  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              pekko.persistence.testkit.events.serialize = off
              pekko.persistence.testkit.snapshots.serialize = off
              pekko.loglevel = OFF
              """)
          .withFallback(PersistenceTestKitPlugin.config())
          .withFallback(PersistenceTestKitSnapshotPlugin.config());

  private static final DurableLog.Plugins PLUGINS =
      new DurableLog.Plugins(
          PersistenceTestKitPlugin.PluginId(), PersistenceTestKitSnapshotPlugin.PluginId());
  private static final String NAME = "memdi/n1/default/0";

  private static final DurableLog.Fold<String, List<String>> WORDS =
      new DurableLog.Fold<>() {
        @Override
        public List<String> empty() {
          return List.of();
        }

        @Override
        public List<String> apply(List<String> state, String change) {
          List<String> next = new ArrayList<>(state);
          next.add(change);
          return List.copyOf(next);
        }

        @Override
        public boolean resetsState(String change) {
          return change.equals("anew");
        }

        @Override
        @SuppressWarnings("unchecked")
        public List<String> head(Object head) {
          return (List<String>) head;
        }
      };

  /** Each test has its own journal, which may still write after the actors have stopped. */
  private final ActorTestKit kit = ActorTestKit.create(CONFIG);

  private final PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
  private final SnapshotTestKit snapshots = SnapshotTestKit.create(kit.system());
  private final TestProbe<DurableLog.Reply> replies = kit.createTestProbe(DurableLog.Reply.class);

  @SuppressWarnings({"unchecked", "rawtypes"})
  private final TestProbe<DurableLog.Recovered<List<String>>> recovered =
      (TestProbe) kit.createTestProbe(DurableLog.Recovered.class);

  private final TestProbe<DurableLog.Unreadable> unreadable =
      kit.createTestProbe(DurableLog.Unreadable.class);

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  private ActorRef<DurableLog.Command<String>> start() {
    return kit.spawn(
        DurableLog.create(NAME, PLUGINS, WORDS, recovered.getRef(), unreadable.getRef()));
  }

  private void stop(ActorRef<DurableLog.Command<String>> log) {
    kit.stop(log);
  }

  private void append(ActorRef<DurableLog.Command<String>> log, long ticket, String... words) {
    log.tell(new DurableLog.Append<>(List.of(words), ticket, replies.getRef()));
  }

  private void keep(
      ActorRef<DurableLog.Command<String>> log, long ticket, String word, List<String> head) {
    Chunked.Chunks chunks =
        new Chunked.Chunks() {
          @Override
          public int count() {
            return 1;
          }

          @Override
          public Bytes chunk(int number) {
            return Bytes.utf8("image");
          }

          @Override
          public void release() {}
        };
    log.tell(
        new DurableLog.SaveSnapshot<>(
            List.of(word), new Chunked(head, chunks), ticket, replies.getRef()));
  }

  @Test
  void writesToAnotherJournalAreTimedAndAFailedOneDoesNotStayOpen() {
    ObservedWrites writes = ObservedWrites.of(kit.system().classicSystem());
    var log = start();
    recovered.receiveMessage();
    append(log, 1, "a");
    replies.expectMessage(new DurableLog.Done(1));
    assertThat(writes.durable).hasValue(1);

    journal.failNextPersisted();
    append(log, 2, "b");
    replies.expectTerminated(log);
    assertThat(writes.open).hasValue(0);
    assertThat(writes.durable).hasValue(1);
  }

  @Test
  void aLogThatIsNewHoldsNothing() {
    start();

    DurableLog.Recovered<List<String>> found = recovered.receiveMessage();

    assertThat(found.state()).isEmpty();
    assertThat(found.chunks()).isEmpty();
  }

  /** A snapshot retains entries and values that its replica has dropped since. */
  @Test
  void savedSnapshotLeavesTheHeapWhileOldEventsAreDeleted() {
    CompletableFuture<Void> mayDelete = new CompletableFuture<>();
    journal.withPolicy((_, operation) -> {
      if (operation instanceof DeleteEvents) {
        mayDelete.join();
      }
      return ProcessingSuccess.getInstance();
    });
    String name = "memdi/n1/released/0";
    ActorRef<DurableLog.Command<String>> log =
        kit.spawn(DurableLog.create(name, PLUGINS, WORDS, recovered.getRef(), unreadable.getRef()));
    recovered.receiveMessage();
    try {
      WeakReference<List<String>> head = saveUnreferenced(log);
      replies.expectMessage(new DurableLog.Done(1));
      replies.expectMessage(new DurableLog.SnapshotSaved(1));
      forgetSnapshot(name);

      Await.that(
          "the snapshot to be collected",
          () -> {
            System.gc();
            return head.get() == null;
          });
    } finally {
      journal.resetPolicy();
      mayDelete.complete(null);
    }
    stop(log);
  }

  /** The store of the test kit keeps the object itself, in a queue and in a map. */
  private void forgetSnapshot(String name) {
    snapshots.expectNextPersisted(name, snapshots.persistedInStorage(name).getFirst().second());
    snapshots.clearAll();
  }

  private WeakReference<List<String>> saveUnreferenced(ActorRef<DurableLog.Command<String>> log) {
    List<String> head = new ArrayList<>(List.of("a"));
    keep(log, 1, "a", head);
    return new WeakReference<>(head);
  }

  @Test
  void publishesNothingToTheEventStreamOfTheSystem() {
    record Marker() {}
    TestProbe<Object> published = kit.createTestProbe(Object.class);
    ActorRef<EventStream.Command> stream = kit.system().eventStream();
    stream.tell(new EventStream.Subscribe<>(PublishedEvent.class, published.getRef().narrow()));
    stream.tell(new EventStream.Subscribe<>(Marker.class, published.getRef().narrow()));
    ActorRef<DurableLog.Command<String>> log = start();
    append(log, 1, "a", "b");
    replies.receiveMessage();

    stream.tell(new EventStream.Publish<>(new Marker()));

    assertThat(published.receiveMessage()).as("the first").isEqualTo(new Marker());
    stream.tell(new EventStream.Unsubscribe<>(published.getRef().narrow()));
  }

  @Test
  void confirmedEventsAreRecoveredInOrder() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    append(log, 1, "a", "b");
    append(log, 2, "c");
    assertThat(replies.receiveSeveralMessages(2))
        .containsExactly(new DurableLog.Done(1), new DurableLog.Done(2));
    stop(log);

    start();

    assertThat(recovered.receiveMessage().state()).containsExactly("a", "b", "c");
  }

  @Test
  void aSnapshotTakesThePlaceOfWhatCameBeforeIt() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    append(log, 1, "a", "b");
    keep(log, 2, "mark", List.of("sum of all"));
    assertThat(replies.receiveSeveralMessages(3))
        .containsExactly(
            new DurableLog.Done(1), new DurableLog.Done(2), new DurableLog.SnapshotSaved(2));
    append(log, 3, "c");
    replies.receiveMessage();
    stop(log);

    start();
    DurableLog.Recovered<List<String>> found = recovered.receiveMessage();

    assertThat(found.state()).containsExactly("sum of all", "c");
    assertThat(found.chunks().orElseThrow().chunk(0)).isEqualTo(Bytes.utf8("image"));
    // gone, but for those behind the snapshot
    assertThat(journal.persistedInStorage(NAME)).containsExactly("c");
  }

  @Test
  void rewrittenChangesTakeThePlaceOfTheEventsSinceTheSnapshot() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    keep(log, 1, "mark", List.of("sum of all"));
    replies.receiveSeveralMessages(2);
    append(log, 2, "a", "b");
    append(log, 3, "c");
    replies.receiveSeveralMessages(2);

    log.tell(new DurableLog.Rewrite<>(List.of("ab", "c"), 4, replies.getRef()));
    append(log, 5, "d");

    assertThat(replies.receiveSeveralMessages(2))
        .containsExactly(new DurableLog.Done(4), new DurableLog.Done(5));
    replies.awaitAssert(
        () -> assertThat(journal.persistedInStorage(NAME)).containsExactly("ab", "c", "d"));
    stop(log);
    start();
    assertThat(recovered.receiveMessage().state()).containsExactly("sum of all", "ab", "c", "d");
  }

  @Test
  void theOnlyEventOfAnEmptyLogMovesAwayFromOldSegments() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    append(log, 1, "a", "anew");
    replies.receiveMessage();
    retains(Long.MAX_VALUE);

    log.tell(new DurableLog.Refresh<>());

    replies.awaitAssert(() -> assertThat(journal.persistedInStorage(NAME)).containsExactly("anew"));
    append(log, 2, "b");
    replies.receiveMessage();
    retains(Long.MAX_VALUE);
    log.tell(new DurableLog.Refresh<>()); // the owner of a log with other events sees to it
    append(log, 3, "c");
    replies.receiveMessage();
    assertThat(journal.persistedInStorage(NAME)).containsExactly("anew", "b", "c");
  }

  private void retains(long bytes) {
    RetainedSegments.tell(Map.of(NAME, bytes), kit.system().classicSystem());
  }

  @Test
  void snapshotIsDroppedByAnEventThatResetsTheState() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    keep(log, 1, "mark", List.of("sum of all"));
    replies.receiveSeveralMessages(2);
    append(log, 2, "anew");
    replies.receiveMessage();
    stop(log);

    start();

    assertThat(recovered.receiveMessage().chunks()).isEmpty();
  }

  @Test
  void whileASnapshotIsWrittenTheLogContinues() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    snapshots.failNextPersisted(NAME, new IOException("no space left"));
    keep(log, 1, "a", List.of("never"));
    append(log, 2, "b");

    assertThat(replies.receiveSeveralMessages(3))
        .filteredOn(DurableLog.Done.class::isInstance)
        .containsExactly(new DurableLog.Done(1), new DurableLog.Done(2));
    stop(log);
    start();
    assertThat(recovered.receiveMessage().state()).containsExactly("a", "b");
  }

  @Test
  void failedSnapshotIsReported() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    snapshots.failNextPersisted(NAME, new IOException("no space left"));

    keep(log, 1, "a", List.of("never"));

    assertThat(replies.receiveMessage()).isEqualTo(new DurableLog.Done(1));
    assertThat(replies.expectMessageClass(DurableLog.SnapshotFailed.class).cause())
        .hasMessageContaining("no space left");
  }

  @Test
  void aFailureToWriteEndsTheLogAndConfirmsNothing() {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    TestProbe<Void> watcher = kit.createTestProbe();
    journal.failNextPersisted(NAME, new IOException("no space left"));

    append(log, 1, "a");

    watcher.expectTerminated(log);
    append(log, 2, "b");
    start();
    assertThat(recovered.receiveMessage().state()).isEmpty();
    replies.expectNoMessage(java.time.Duration.ZERO);
  }

  @Test
  void unreadableEventIsReportedAndStopsTheLog() {
    journal.failNextRead(NAME, new IOException("a damaged record"));

    ActorRef<DurableLog.Command<String>> log = start();

    assertThat(unreadable.receiveMessage().cause()).hasMessageContaining("a damaged record");
    kit.<Void>createTestProbe().expectTerminated(log);
  }

  @Test
  void quarantinedLogStaysInTheJournalWhileANewOneBegins() throws IOException {
    loadQuarantine();
    write("old");
    assertThat(DamagedLog.place(kit.system(), NAME, PLUGINS)).isEmpty();

    assertThat(quarantine(NAME)).isEmpty();
    assertThat(quarantine("memdi/n1/default/1")).isEmpty();

    loadQuarantine();
    assertThat(isBeingDiscarded()).isTrue();
    assertThat(DamagedLog.place(kit.system(), NAME, PLUGINS).orElseThrow()).contains(NAME);
    write("new");
    assertThat(markReplaced()).isEmpty();
    loadQuarantine();
    assertThat(isBeingDiscarded()).isFalse();
    assertThat(read()).containsExactly("new");
    assertThat(journal.persistedInStorage(NAME)).containsExactly("old");
  }

  @Test
  void disposalDeletesTheQuarantinedLogsAndSparesTheCurrentOne() throws IOException {
    loadQuarantine();
    for (String word : List.of("first", "second")) {
      write(word);
      assertThat(quarantine(NAME)).isEmpty();
      assertThat(markReplaced()).isEmpty();
    }
    write("current");
    assertThat(journal.persistedInStorage(NAME + "#1")).containsExactly("second");
    TestProbe<DamagedLog.Disposed> disposed = kit.createTestProbe();

    kit.spawn(DamagedLog.dispose(NAME, PLUGINS, disposed.getRef()));

    assertThat(disposed.receiveMessage().failure()).isEmpty();
    assertThat(journal.persistedInStorage(NAME)).isEmpty();
    assertThat(journal.persistedInStorage(NAME + "#1")).isEmpty();
    loadQuarantine();
    assertThat(DamagedLog.place(kit.system(), NAME, PLUGINS)).isEmpty();
    assertThat(isBeingDiscarded()).isFalse();
    assertThat(read()).containsExactly("current");
  }

  /** Otherwise a log would acknowledge writes that the next start does not read. */
  @Test
  void quarantineAndReplacementCountOnlyOnceTheirNoteIsWritten() throws IOException {
    loadQuarantine();
    write("old");

    journal.failNextPersisted(quarantineNote().name());
    assertThat(quarantine(NAME)).isPresent();
    assertThat(isBeingDiscarded()).isFalse();
    assertThat(read()).containsExactly("old");

    assertThat(quarantine(NAME)).isEmpty();
    journal.failNextPersisted(quarantineNote().name());
    assertThat(markReplaced()).isPresent();
    assertThat(isBeingDiscarded()).isTrue();
  }

  /** Without the note, an outdated log would pass for the current one. */
  @Test
  void unreadableQuarantineNoteIsNotTakenForAnEmptyOne() throws IOException {
    journal.failNextRead(quarantineNote().name());
    assertThatThrownBy(this::loadQuarantine).isInstanceOf(IOException.class);

    quarantineNote().write(NAME + " 0 1 tru");
    assertThatThrownBy(this::loadQuarantine).hasMessageContaining("unreadable line");
  }

  @Test
  void deletedLogLeavesNeitherEventsNorAQuarantine() throws IOException {
    loadQuarantine();
    write("old");
    assertThat(quarantine(NAME)).isEmpty();
    write("new");

    LogTask.delete(kit.system(), NAME, PLUGINS);

    assertThat(read()).isEmpty();
    assertThat(journal.persistedInStorage(NAME)).isEmpty();
    assertThat(DamagedLog.place(kit.system(), NAME, PLUGINS)).isEmpty();
  }

  /** A snapshot without the events after it would pass for a whole log. */
  @Test
  void failedDeletionIsReportedAndNeverLeavesOnlyTheSnapshots() {
    write("a");

    var refusing = new DurableLog.Plugins(PLUGINS.journal(), "pekko.persistence.no-snapshot-store");
    assertThatThrownBy(() -> LogTask.delete(kit.system(), NAME, refusing))
        .hasMessageContaining("No snapshot store");
    assertThat(read()).containsExactly("a");

    journal.failNextDelete(NAME, new IOException("events stay"));
    assertThatThrownBy(() -> LogTask.delete(kit.system(), NAME, PLUGINS)).hasMessage("events stay");
  }

  /** The note names the journal of the snapshots, so a failure must not read as "none". */
  @Test
  void noteInASnapshotStoreIsKeptAndItsFailuresAreReported() throws IOException {
    SnapshotNote note = new SnapshotNote(kit.system(), PLUGINS.snapshots(), "note");
    assertThat(note.exists()).isFalse();
    assertThat(note.read()).isEmpty();
    snapshots.failNextPersisted("note", new IOException("not written"));
    assertThatThrownBy(() -> note.write("lost")).hasMessage("not written");

    note.write("text");

    assertThat(note.exists()).isTrue();
    assertThat(note.read()).isEqualTo("text");
    snapshots.failNextRead("note", new IOException("not read"));
    assertThatThrownBy(note::read).hasMessage("not read");
  }

  /** Reads the note from the journal, as a node does when it starts. */
  private void loadQuarantine() throws IOException {
    JournalQuarantine.load(kit.system(), PLUGINS, "n1");
  }

  private JournalNote quarantineNote() {
    return JournalNote.of(kit.system(), PLUGINS, "n1", "quarantine");
  }

  private boolean isBeingDiscarded() throws IOException {
    return DamagedLog.isBeingDiscarded(kit.system(), NAME, PLUGINS);
  }

  private Optional<Throwable> quarantine(String name) {
    TestProbe<DurableLog.Discarded> discarded = kit.createTestProbe();
    kit.spawn(DurableLog.quarantineBesideEarlier(name, PLUGINS, discarded.getRef()));
    return discarded.receiveMessage().failure();
  }

  private Optional<Throwable> markReplaced() {
    TestProbe<DamagedLog.Replaced> replaced = kit.createTestProbe();
    kit.spawn(DamagedLog.markReplaced(NAME, PLUGINS, replaced.getRef()));
    return replaced.receiveMessage().failure();
  }

  private void write(String word) {
    ActorRef<DurableLog.Command<String>> log = start();
    recovered.receiveMessage();
    append(log, 1, word);
    replies.expectMessage(new DurableLog.Done(1));
    stop(log);
  }

  private List<String> read() {
    ActorRef<DurableLog.Command<String>> log = start();
    List<String> words = recovered.receiveMessage().state();
    stop(log);
    return words;
  }
}
