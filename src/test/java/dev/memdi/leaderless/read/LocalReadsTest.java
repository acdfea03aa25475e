package dev.memdi.leaderless.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.SharedTable;
import dev.memdi.leaderless.data.VersionTable;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalReadsTest {
  private static final Key KEY = Key.utf8("k");
  private static final ReadQuorum ALONE = new ReadQuorum(true, 0, 1, List.of());

  private final PublishedKeys published = new PublishedKeys();
  private final VersionTable table = SharedTable.of(published);
  private final LocalReads reads = new LocalReads(published, new MachineClock(), true);
  private long count;

  private void set(String... values) {
    table.put(
        TableKeys.of(KEY),
        List.of(values).stream()
            .map(value ->
                new Version(new Dot(1, ++count), count, Version.NO_DEADLINE, Bytes.utf8(value)))
            .toList());
  }

  private Optional<Outcome> read(Operation.Read read, Consistency consistency) {
    return reads.glance(consistency).map(glance -> glance.apply(read));
  }

  private Optional<String> get() {
    return read(new Operation.Get(KEY), Consistency.ONE)
        .map(outcome ->
            ((Outcome.Done) outcome).result() instanceof Result.Found found
                ? found.value().utf8()
                : "none");
  }

  @Test
  void readNeverReturnsLessThanWhatWasWrittenBefore() {
    published.quorumChanged(ALONE);
    assertThat(get()).as("nobody has read yet").isEmpty();
    for (int i = 0; i < 5; i++) {
      set("value " + i);
      assertThat(get()).isIn(Optional.empty(), Optional.of("value " + i));
      set("again " + i);
      assertThat(get()).contains("again " + i);
    }
    table.put(TableKeys.of(KEY), List.of());
    assertThat(get()).contains("none");
    set("unread");
    set("unread too");
    assertThat(get()).as("there was a write since the last read, and no read since").isEmpty();
    table.contents(); // as if the partition was asked
    assertThat(get()).contains("unread too");
  }

  @Test
  void partitionAnswersWhatNeedsMoreThanOneLookup() {
    published.quorumChanged(ALONE);
    get();
    set("a", "b");
    assertThat(read(new Operation.Get(KEY), Consistency.ONE)).as("siblings").isEmpty();
    assertThat(read(new Operation.GetVersions(KEY), Consistency.ONE)).isEmpty();
    set("a");
    assertThat(get()).contains("a");
    assertThat(read(new Operation.Get(KEY), Consistency.QUORUM)).isEmpty();
    published.quorumChanged(ReadQuorum.NONE);
    assertThat(get()).as("the replica gets what it has missed").isEmpty();
  }

  /** The reader would count this replica in a quorum that no longer meets those of writes. */
  @Test
  void digestIsConfirmedOnlyByACompleteReplicaThatKnowsNoLaterQuorum() {
    ReadQuorum known = new ReadQuorum(true, 2, 3, List.of());
    published.quorumChanged(known);
    get();
    set("a");
    long hash = reads.draft(new Operation.Get(KEY)).digest();
    DigestMessage.Digest digest = new DigestMessage.Digest(0, 2, 3, List.of(KEY), hash);
    assertThat(reads.hasSame(digest)).isTrue();

    for (ReadQuorum other :
        List.of(
            new ReadQuorum(true, 3, 3, List.of()),
            new ReadQuorum(true, 2, 4, List.of()),
            new ReadQuorum(false, 2, 3, List.of()))) {
      published.quorumChanged(other);
      assertThat(reads.hasSame(digest)).as("%s", other).isFalse();
    }
  }
}
