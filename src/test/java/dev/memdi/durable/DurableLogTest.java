package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
        };
    log.tell(
        new DurableLog.SaveSnapshot<>(
            List.of(word), new Chunked(head, chunks), ticket, replies.getRef()));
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
}
