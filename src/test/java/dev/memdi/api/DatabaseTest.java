package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DatabaseTest {
  @Test
  void aNameHasOneSlotInAllDatabases() {
    for (int database = 0; database < Database.COUNT; database++) {
      for (String name : List.of("", "a", "user:1234567", "{tag}x", "x}", "{}", "{", "}{a}")) {
        Key key = Database.key(database, Bytes.utf8(name));
        assertThat(HashSlot.of(key)).isEqualTo(HashSlot.of(Key.utf8(name)));
        assertThat(Database.of(key)).isEqualTo(database);
        assertThat(key).hasToString(name);
      }
    }
  }

  @Test
  void thePrefixNeverChanges() {
    assertThat(Database.prefix(1)).hasToString("0xffff6462fe0148d7");
  }

  @Test
  void watchesOfValuesLeaveOutOtherDatabases() {
    List<Changes.Event> events =
        Stream.of(0, 1)
            .map(n -> Database.key(n, Bytes.utf8("k")))
            .map(key ->
                new Changes.Event(
                    key, new Revision(1), Optional.of(Bytes.EMPTY), List.of(Cause.SET)))
            .toList();
    assertThat(new Changes(0, 1, 2, false, events).ofValues().events())
        .containsExactly(events.getFirst());
  }

  @Test
  void aMoveReplacesAnExpiredKeyThatIsStillStored() {
    PlainShard shard = new PlainShard();
    shard.run("SET k old PX 10");
    assertThat(inDatabaseOne(shard, "SET k new")).contains("OK");
    assertThat(inDatabaseOne(shard, "MOVE k 0")).endsWith("0");
    shard.advance(20);
    assertThat(inDatabaseOne(shard, "MOVE k 0")).endsWith("1");
    assertThat(shard.run("GET k")).isEqualTo("new");
  }

  private static String inDatabaseOne(PlainShard shard, String line) {
    return shard.run(
        DataCommands.operation(
            DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 1, 0, 0)));
  }
}
