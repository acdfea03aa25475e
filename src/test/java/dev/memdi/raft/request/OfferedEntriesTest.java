package dev.memdi.raft.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Subject;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.StoredValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Which reads must wait for the entries that a leader has offered. */
class OfferedEntriesTest {
  private final Subject leader = Subject.leader("b", "c");
  private OfferedEntries offered = OfferedEntries.NONE;

  private static Operation command(int database, String line) {
    return DataCommands.operation(
        DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), database, 0, 0));
  }

  private static Burst burst(Operation write) {
    BurstEncoder encoder = new BurstEncoder(1);
    encoder.add(1, (Operation.Write) write);
    return encoder.build(1);
  }

  private static Burst set(String key, int bytes) {
    return burst(Operation.Set.of(Key.utf8(key), Bytes.wrap(new byte[bytes])));
  }

  private void propose(Burst burst, String... asked) {
    leader.tell(new Input.Propose(List.of(burst), Subject.ids(asked), false, List.of()));
    offered = offered.after(leader.core).after(leader.persisted().core);
  }

  private void commit(long index) {
    offered = offered.after(leader.acknowledged("b", index).next());
  }

  private List<String> waitingKeys() {
    return Stream.of("x", "y", "z")
        .filter(key -> offered.conflictWith(new Operation.Get(Key.utf8(key))))
        .toList();
  }

  @Test
  void aKeyWaitsFromTheOfferThatCoversItUntilItsCommit() {
    propose(set("x", 1), "b");
    propose(set("y", 1));
    assertThat(waitingKeys()).containsExactly("x");
    propose(set("z", 1), "c");
    assertThat(waitingKeys()).containsExactly("x", "y", "z");
    commit(3);
    assertThat(waitingKeys()).containsExactly("z");
    commit(4);
    assertThat(waitingKeys()).isEmpty();
  }

  @Test
  void allKeysWaitForALargeEntry() {
    propose(set("x", 20_000), "b");
    propose(set("y", 1), "b");
    assertThat(waitingKeys()).containsExactly("x", "y", "z");
    commit(2);
    assertThat(waitingKeys()).containsExactly("y");
  }

  @Test
  void keyThatACommitOnlyChecksDoesNotWait() {
    Key y = Key.utf8("y");
    var write = ShardEffects.KeyWrite.hidden(StoredValue.removal(y.bytes(), 0));
    for (var writes : List.of(List.<ShardEffects.KeyWrite>of(), List.of(write))) {
      Bytes effects = new ShardEffects(0, writes, Optional.empty(), List.of()).toBytes();
      var commit =
          new CommitMessage.Commit(
              new BatchId(0, 1, 1),
              Map.of(Key.utf8("x"), 1L, y, 1L),
              new TreeMap<>(Map.of(0, effects)),
              List.of(),
              List.of(),
              /* edge= */ 7,
              /* predecessors= */ 0);
      propose(burst(TransactionCodec.operation(commit)), "b");
      assertThat(waitingKeys()).isEqualTo(writes.isEmpty() ? List.of() : List.of("y"));
    }
  }

  static Stream<Burst> withoutKeys() {
    return Stream.of(
        BurstEncoder.expire(1),
        BurstEncoder.evict(Map.of(Key.utf8("y"), 1L)),
        burst(new Operation.Coordination(Bytes.utf8("m"))));
  }

  @ParameterizedTest
  @MethodSource("withoutKeys")
  void allKeysWaitForAnEntryThatNamesNone(Burst burst) {
    propose(burst);
    propose(set("x", 1), "b");
    assertThat(waitingKeys()).containsExactly("x", "y", "z");
  }

  @ParameterizedTest
  @CsvSource({
    "RENAME x y, 0, TYPE y",
    "MOVE x 3, 3, TYPE x",
    "COPY x y DB 3, 3, TYPE y",
    "SORT x STORE y, 0, LLEN y",
    "GEORADIUS x 0 0 1 km STOREDIST y, 0, ZCARD y",
    "LMOVE x y LEFT LEFT, 0, LLEN y",
    "SADD y m, 0, SUNION x y",
    "HSET w_1 f 1, 0, SORT_RO x BY w_*->f"
  })
  void aCommandWaitsForEachKeyThatItSees(String write, int database, String read) {
    propose(burst(command(0, write)), "b");
    assertThat(offered.conflictWith((Operation.Read) command(database, read))).isTrue();
    assertThat(offered.conflictWith((Operation.Read) command(database, "LLEN z"))).isFalse();
  }

  static Stream<Operation.Read> wideReads() {
    Key x = Key.utf8("x");
    Key z = Key.utf8("z");
    return Stream.of(
        new Operation.GetMany(List.of(z, x)),
        new Operation.ReadEach(List.of(new Operation.Get(z), new Operation.Contains(x))),
        new Operation.Scan(Bytes.EMPTY, Optional.empty(), 1),
        new Operation.Names(Bytes.EMPTY, Optional.empty(), 1),
        new Operation.Count(Bytes.EMPTY),
        new Operation.UnchangedSince(List.of(z), Revision.NONE),
        new Operation.Fetch(Bytes.EMPTY));
  }

  @ParameterizedTest
  @MethodSource("wideReads")
  void aReadOfMoreThanOneKeyWaits(Operation.Read read) {
    propose(set("x", 1), "b");
    assertThat(offered.conflictWith(read)).isTrue();
    commit(2);
    assertThat(offered.conflictWith(read)).isFalse();
  }
}
