package dev.memdi.command.sort;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharesClusters
class SortPatternsTest {
  private final PlainShard shard = new PlainShard();

  @Test
  void expiredKeysOfAPatternAreNeverSeen() {
    shard.run("RPUSH k 1 2");
    shard.run("SET w1 9 PX 10");
    shard.run("SET w2 5");
    assertThat(shard.run("SORT k BY w* GET w*")).isEqualTo("[5, 9]");
    shard.advance(10);
    assertThat(shard.waitsForStamp("SORT_RO k GET w*")).isTrue();
    assertThat(shard.waitsForStamp("SORT_RO k GET other*")).isFalse();
    assertThat(shard.run("SORT k BY w* GET w*")).isEqualTo("[nil, 5]");
    assertThat(shard.run("SORT_RO k BY w* GET w*")).isEqualTo("[nil, 5]");
    assertThat(shard.waitsForStamp("SORT_RO k GET w*")).as("after an entry").isFalse();
  }

  @Test
  void aPatternStaysInTheDatabaseOfItsCommand() {
    Bytes name = Bytes.utf8("w");
    Bytes stored = Database.key(3, name).bytes();
    shard.run("SET w zero");
    run(3, "SET w", Bytes.utf8("three"));
    run(3, "RPUSH k", name);
    run(0, "RPUSH k w", stored);
    assertThat(run(3, "SORT k BY no GET", Bytes.utf8("*"))).isEqualTo("[three]");
    assertThat(shard.run("SORT k BY no GET *")).isEqualTo("[zero, nil]");
  }

  private String run(int database, String start, Bytes last) {
    List<Bytes> arguments =
        Stream.concat(Stream.of(start.split(" ")).map(Bytes::utf8), Stream.of(last)).toList();
    return shard.run(DataCommands.operation(DataCommands.step(arguments, database, 0, 0)));
  }

  @Test
  void onlyTheLastRealStoreNamesAKey() {
    assertThat(keys("SORT k BY store x")).containsExactly("k");
    assertThat(keys("SORT k GET store STORE by")).containsExactly("k", "by");
    assertThat(keys("SORT k STORE a LIMIT store b STORE c")).containsExactly("k", "c");
    assertThat(keys("SORT_RO k STORE a")).containsExactly("k");
  }

  private static List<String> keys(String line) {
    return PlainShard.operation(line).keys().stream().map(key -> key.bytes().utf8()).toList();
  }

  @Test
  void patternsReachKeysOfAllShards() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      client.call("RPUSH", "{sorted}k", "1");
      client.call("SET", "{sorted}w1", "found");
      assertThat(client.call("SORT", "{sorted}k", "BY", "no", "GET", "#", "GET", "{sorted}w*"))
          .contains("found");
      for (String pattern : List.of("sorted*", "{unsorted}*", "*{sorted}", "{sorted*}")) {
        String key = pattern.replace('*', '1');
        client.call("SET", key, "far");
        assertThat(client.call("SORT_RO", "{sorted}k", "GET", pattern)).isEqualTo("[far]");
        client.call("DEL", key);
      }
      client.write("SET {sorted}w1 newer\r\nSORT_RO {sorted}k GET {sorted}w*\r\n");
      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).as("a read after a write in one pipeline").contains("newer");
      client.call("DEL", "{sorted}k", "{sorted}w1");
    }
  }
}
