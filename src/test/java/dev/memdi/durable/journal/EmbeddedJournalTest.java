package dev.memdi.durable.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.disk.DiskSetup;
import dev.memdi.durable.disk.ObservedWrites;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.disk.SnapshotName;
import dev.memdi.durable.disk.Source;
import dev.memdi.durable.disk.Stamps;
import dev.memdi.testing.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import scala.Option;

/** Persistent actors over the plugin, on a disk in memory. */
class EmbeddedJournalTest {
  /** Persists the events that it gets, and returns them on request. */
  static final class Notebook extends AbstractPersistentActor {
    private final ActorRef reader;
    private final StringBuilder notes = new StringBuilder();

    Notebook(ActorRef reader) {
      this.reader = reader;
    }

    @Override
    public String persistenceId() {
      return "notebook";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(String.class, notes::append).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Long.class, this::deleteMessages)
          .match(DeleteMessagesSuccess.class, _ -> reader.tell("deleted", getSelf()))
          .match(Object[].class, events -> persistAll(List.of(events), _ -> {}))
          .match(Hasty.class, event -> persist(event, _ -> {}))
          .matchEquals("?", _ -> reader.tell(notes.toString(), getSelf()))
          .match(
              String.class,
              text ->
                  persist(
                      text,
                      kept -> {
                        notes.append(kept);
                        reader.tell("kept " + kept, getSelf());
                      }))
          .build();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
      reader.tell("not recovered: " + cause.getMessage(), getSelf());
    }

    @Override
    public void onPersistFailure(Throwable cause, Object event, long number) {
      reader.tell("failed: " + cause.getMessage(), getSelf());
    }
  }

  private enum Hasty implements Unforced {
    EVENT
  }

  private final FragileDisk disk = new FragileDisk();

  @Test
  void writesCountForThePaceOfSnapshots() throws Exception {
    in(kit -> {
      tell(kit, notebook(kit), "a", "kept a");
      assertThat(Pace.Load.of(kit.getSystem()).journalBytes).hasPositiveValue();
    });
  }

  @Test
  void anActorsEventsOutliveAFailingDiskAndARestart() throws Exception {
    in(kit -> {
      ActorRef notebook = notebook(kit);
      tell(kit, notebook, "a", "kept a");
      disk.writesFail = true;
      notebook.tell("b", ActorRef.noSender());
      assertThat(kit.expectMsgClass(String.class)).startsWith("failed: can't write");
      disk.writesFail = false;
      ActorRef again = notebook(kit);
      tell(kit, again, "?", "a");
      tell(kit, again, "c", "kept c");
    });
    in(kit -> tell(kit, notebook(kit), "?", "ac"));
  }

  @Test
  void unforcedEventIsSyncedWithoutAFurtherRequest() throws Exception {
    CompletableFuture<Boolean> synced = new CompletableFuture<>();
    in(kit -> {
      ActorRef notebook = notebook(kit);
      tell(kit, notebook, "a", "kept a");
      disk.afterForce = () -> synced.complete(true);

      notebook.tell(Hasty.EVENT, ActorRef.noSender());

      assertThat(synced).succeedsWithin(Duration.ofSeconds(10));
    });
  }

  @Test
  void fsyncOfAConfirmedEventCountsAsAnOpenWrite() throws Exception {
    CompletableFuture<Long> openInFsync = new CompletableFuture<>();
    in(kit -> {
      ActorRef notebook = notebook(kit);
      tell(kit, notebook, "a", "kept a");
      ObservedWrites writes = ObservedWrites.of(kit.getSystem());
      disk.afterForce = () -> openInFsync.complete(writes.open.get());

      notebook.tell(Hasty.EVENT, ActorRef.noSender());

      assertThat(openInFsync).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(1L);
      Await.that("the write ends", () -> writes.open.get() == 0);
      assertThat(writes.durable).hasValue(1);
      assertThat(writes.bytes).hasPositiveValue();
    });
  }

  @Test
  void writeWithOneOrdinaryEventIsNotConfirmedWithoutAnFsync() throws Exception {
    in(kit -> {
      ActorRef notebook = notebook(kit);
      tell(kit, notebook, "a", "kept a");
      disk.forcesFail = true;

      notebook.tell(new Object[] {Hasty.EVENT, "b", Hasty.EVENT}, ActorRef.noSender());

      assertThat(kit.expectMsgClass(Duration.ofSeconds(10), String.class)).startsWith("failed");
    });
  }

  @Test
  void compressedCopyIsOfferedOnlyIfItIsSyncedAndReadsBack() throws Exception {
    var log = new LogDriver(disk, 8192);
    log.write("a", 1, "one").get();
    log.write("a", 2, "x".repeat(8192)).get();
    Segment sealed = log.log.catalog().segments().iterator().next();
    List<String> before = disk.list();
    in(kit -> {
      ActorRef writer = kit.getRef();
      ActorRef packer =
          kit.getSystem()
              .actorOf(Props.create(JournalPacker.class, () -> new JournalPacker(disk, writer)));
      Supplier<Source> packed =
          () -> {
            packer.tell(new JournalPacker.Pack(sealed, sealed.source()), writer);
            return kit.expectMsgClass(Duration.ofSeconds(10), JournalRequest.Swap.class).packed();
          };

      disk.forcesFail = true;
      assertThat(packed.get()).isNull();
      disk.forcesFail = false;
      disk.afterForce = () -> disk.bytes(SegmentName.unfinished(1))[SegmentHeader.BYTES + 40]++;
      assertThat(packed.get()).isNull();
      assertThat(disk.list()).isEqualTo(before);

      disk.afterForce = () -> {};
      assertThat(packed.get().name()).isEqualTo(SegmentName.packed(1));
    });
  }

  @Test
  void unforcedEventThatArrivesDuringAnFsyncGetsOneOfItsOwn() throws Exception {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> synced = new CompletableFuture<>();
    in(kit -> {
      ActorRef notebook = notebook(kit);
      tell(kit, notebook, "a", "kept a");
      disk.slow = true;
      disk.afterForce = () -> begun.complete(true);
      notebook.tell(Hasty.EVENT, ActorRef.noSender());
      assertThat(begun).succeedsWithin(Duration.ofSeconds(10));
      var arrived = Pace.Load.of(kit.getSystem()).journalBytes;
      long before = arrived.get();
      notebook.tell(Hasty.EVENT, ActorRef.noSender());
      kit.awaitCond(Duration.ofSeconds(10), Duration.ofMillis(5), () -> arrived.get() > before);
      disk.slow = false;
      disk.afterForce = () -> synced.complete(true);

      disk.complete();

      assertThat(synced).succeedsWithin(Duration.ofSeconds(10));
    });
  }

  @Test
  void replayBeginsInTheMiddleOfAnAtomicWrite() throws Exception {
    in(kit -> {
      ActorRef notebook = notebook(kit);
      notebook.tell(new String[] {"a", "b", "c"}, ActorRef.noSender());
      tell(kit, notebook, 2L, "deleted");

      tell(kit, notebook(kit), "?", "c");
    });
  }

  @Test
  void damagedEventFailsTheRecovery() throws Exception {
    in(kit -> tell(kit, notebook(kit), "to be spoilt", "kept to be spoilt"));
    byte[] bytes = disk.bytes(disk.list().getFirst());
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("spoilt")]++;

    in(kit -> {
      notebook(kit);
      assertThat(kit.expectMsgClass(Duration.ofSeconds(10), String.class))
          .startsWith("not recovered")
          .contains("checksum");
    });
  }

  @Test
  void nothingOfALogIsDeletedWhileItsQuarantineIsNotSynced() throws Exception {
    String snapshot = SnapshotName.of("notebook", 1, 1).file();
    disk.create(snapshot, 0).close();
    disk.forcesFail = true;
    var plugins = new DurableLog.Plugins("memdi-journal", "memdi-snapshot-store");

    in(kit -> {
      Adapter.spawnAnonymous(
          kit.getSystem(),
          DurableLog.quarantine("notebook", plugins, Adapter.toTyped(kit.getRef())));
      assertThat(kit.expectMsgClass(Duration.ofSeconds(10), DurableLog.Discarded.class).failure())
          .isPresent();
    });

    assertThat(disk.list()).containsExactly(snapshot);
  }

  private interface Scene {
    void play(TestKit kit);
  }

  private void in(Scene scene) throws Exception {
    var config =
        ConfigFactory.parseString(
                """
                pekko.persistence.journal.plugin = memdi-journal
                pekko.persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store
                pekko.loglevel = off
                pekko.actor.allow-java-serialization = on
                memdi-journal.segment-bytes = 64KiB
                """)
            .withFallback(ConfigFactory.load());
    ActorSystem system =
        ActorSystem.create(
            "journal",
            ActorSystemSetup.create(
                BootstrapSetup.create(config), new DiskSetup(_ -> disk, Stamps.OF_PEKKO)));
    try {
      scene.play(new TestKit(system));
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  private static ActorRef notebook(TestKit kit) {
    ActorRef reader = kit.getRef();
    return kit.getSystem().actorOf(Props.create(Notebook.class, () -> new Notebook(reader)));
  }

  private static void tell(TestKit kit, ActorRef notebook, Object message, String answer) {
    notebook.tell(message, ActorRef.noSender());
    kit.expectMsg(Duration.ofSeconds(10), answer);
  }
}
