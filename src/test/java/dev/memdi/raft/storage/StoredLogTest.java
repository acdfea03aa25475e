package dev.memdi.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.raft.MemoryLog;
import dev.memdi.raft.Stage;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.testkit.SnapshotMeta;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.apache.pekko.persistence.testkit.javadsl.SnapshotTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoredLogTest {
  private static final ActorTestKit KIT = ActorTestKit.create(MemoryLog.CONFIG);
  private static final PersistenceTestKit JOURNAL = PersistenceTestKit.create(KIT.system());
  private static final Keyspace KEYSPACE = Keyspaces.single(1, Durability.SYNC).system(3);
  private static final String LOG =
      "memdi/%s/.system/%d".formatted(Stage.SELF.id().name(), Keyspaces.SYSTEM_SHARD + 3);
  private static final ShardBootstrap.InitialVoters INITIAL_VOTERS =
      Stage.initialVoters(Stage.SELF, Stage.OTHER);
  private static final DurableChange CREATED = Stage.created(Stage.SELF, INITIAL_VOTERS);

  @BeforeEach
  void forget() {
    JOURNAL.clearAll();
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private static StoredLog.Result read() {
    CompletableFuture<StoredLog.Result> read = new CompletableFuture<>();
    KIT.spawn(StoredLog.read(Stage.SELF.id(), KEYSPACE, MemoryLog.PLUGINS, read::complete));
    return read.join();
  }

  @Test
  void tellsWhatTheReplicaHasAcknowledgedAndLeavesTheLogAsItIs() {
    Entry entry = new Entry(2, 1, 0, Payload.NO_OP);
    DurableChange appended = new DurableChange.EntriesAppended(List.of(entry));
    MemoryLog.hold(JOURNAL, LOG, CREATED, appended);

    for (int i = 0; i < 2; i++) {
      DurableState state = ((StoredLog.Found) read()).state();
      assertThat(state.log().lastTerm()).isEqualTo(2);
      assertThat(state.log().configuration()).isEqualTo(INITIAL_VOTERS.configuration());
    }
    assertThat(MemoryLog.persisted(JOURNAL, LOG)).containsExactly(CREATED, appended);
  }

  @Test
  void nodeWithoutALogHasABlankState() {
    assertThat(read()).isEqualTo(new StoredLog.Found(DurableState.BLANK));
  }

  @Test
  void tellsWhyALogCannotBeRead() {
    MemoryLog.hold(JOURNAL, LOG, CREATED);
    JOURNAL.failNextRead(LOG, new IOException("a disk that is not there"));

    assertThat(read()).isEqualTo(new StoredLog.Unreadable("a disk that is not there"));
    assertThat(read()).isInstanceOf(StoredLog.Found.class);
  }

  /** Its file would stay open until the last chunk is read. */
  @Test
  void releasesASnapshotOfWhichItReadsOnlyTheHead() {
    AtomicBoolean released = new AtomicBoolean();
    MemoryLog.hold(JOURNAL, LOG, CREATED);
    SnapshotTestKit.create(KIT.system())
        .persistForRecovery(
            LOG,
            List.of(
                new Pair<>(
                    SnapshotMeta.create(1, 0),
                    new Chunked(DurableState.BLANK.apply(CREATED), new Unread(released)))));

    assertThat(read()).isEqualTo(new StoredLog.Found(DurableState.BLANK.apply(CREATED)));
    assertThat(released).isTrue();
  }

  private record Unread(AtomicBoolean released) implements Chunked.Chunks {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public Bytes chunk(int number) {
      throw new AssertionError("only the head is needed");
    }

    @Override
    public void release() {
      released.set(true);
    }
  }
}
