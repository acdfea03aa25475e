package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that keep a cursor while the node loses it, or that bring one from another server. */
@Timeout(120)
@Tag("cluster")
@SharesClusters
class StoredCursorsTest {
  private static final List<String> NAMES =
      IntStream.range(100, 400).mapToObj(i -> "n" + i).toList();

  /** Each command has the place of its cursor left open. */
  private static final List<String> SCANS =
      List.of("SCAN %s MATCH n* COUNT 100", "HSCAN h %s", "SSCAN s %s", "ZSCAN z %s");

  /** Of Redis, of memdi 0.5.0, two that this release could have issued, and the highest. */
  private static final List<String> FOREIGN =
      List.of("1108", "9232063040072", "1073741824", "2147483647", "18446744073709551615");

  /** One step of a job that keeps its cursor in a key. */
  private static final String STEP =
      """
      local page = redis.call('scan', tonumber(redis.call('get', KEYS[1])) or 0, 'match', 'n*',
        'count', 100)
      redis.call('set', KEYS[1], page[1])
      return page
      """;

  @TempDir Path data;

  @Test
  @Tag("long")
  void scansSkipNothingAfterARestart() {
    String settings = "memdi.node.data = \"%s\"\nmemdi.cluster.durability = sync".formatted(data);
    try (RespNode nodes = RespNode.start(1, settings)) {
      List<String> stored = new ArrayList<>();
      try (RawRespClient client = nodes.raw(0)) {
        fill(client, true);
        SCANS.forEach(scan -> stored.add(cursorOf(client.exactly(words(scan, "0")))));
        client.exactly(List.of("EVAL", STEP, "1", "cursor"));
      }
      Await.that("the counter is stored", () -> Files.exists(data.resolve("cursors")));
      nodes.kill(0);
      nodes.restart(0);
      try (RawRespClient client = nodes.raw(0)) {
        long next = Long.parseLong(cursorOf(client.exactly(words("SCAN %s", "0"))));
        assertThat(Math.floorMod(next - Long.parseLong(stored.getFirst()), 1 << 29))
            .as("the node continues after the numbers that it had reserved")
            .isBetween(1_000_000, 2_000_000);
        for (int i = 0; i < SCANS.size(); i++) {
          String scan = SCANS.get(i);
          findsAll(stored.get(i), cursor -> client.exactly(words(scan, cursor)));
        }
        findsAll("", _ -> client.exactly(List.of("EVAL", STEP, "1", "cursor")));
      }
    }
  }

  @Test
  void foreignCursorsStartAgainInCommandsScriptsAndTransactions() {
    try (RespNode nodes = RespNode.sharedThree();
        RawRespClient client = nodes.raw(0)) {
      fill(client, true);
      for (String foreign : FOREIGN) {
        for (String scan : SCANS) {
          findsAll(foreign, cursor -> client.exactly(words(scan, cursor)));
          findsAll(foreign, cursor -> client.exactly(inScript(words(scan, cursor))));
          findsAll(foreign, cursor -> inTransaction(client, words(scan, cursor)));
        }
      }
      assertThat(client.call("SCAN", "18446744073709551616")).isEqualTo("-ERR invalid cursor");
    }
  }

  @Test
  void foreignCursorsStartAgainAtAnyNodeOfALeaderlessKeyspace() {
    try (RespNode nodes = RespNode.sharedThree();
        RawRespClient a = nodes.raw(0);
        RawRespClient b = nodes.raw(1)) {
      List.of(a, b).forEach(client -> client.call("CLIENT", "KEYSPACE", "carts"));
      fill(a, false);
      for (String scan : SCANS.subList(0, 3)) {
        for (RawRespClient client : List.of(a, b)) { // a scan reads one replica
          Await.that(
              "all names", () -> scan("0", at -> client.exactly(words(scan, at))).size() == 300);
        }
        int[] pages = {0};
        for (String foreign : FOREIGN) {
          findsAll(foreign, cursor -> (pages[0]++ % 2 == 0 ? a : b).exactly(words(scan, cursor)));
        }
      }
    }
  }

  private static void fill(RawRespClient client, boolean hasSortedSets) {
    List<List<String>> writes = new ArrayList<>();
    for (String name : NAMES) {
      writes.add(List.of("SET", name, "1"));
      writes.add(List.of("HSET", "h", name, "1"));
      writes.add(List.of("SADD", "s", name));
      if (hasSortedSets) {
        writes.add(List.of("ZADD", "z", "1", name));
      }
    }
    client.pipeline(writes);
  }

  private static List<String> words(String scan, String cursor) {
    return List.of(scan.formatted(cursor).split(" "));
  }

  private static List<String> inScript(List<String> words) {
    return Stream.concat(Stream.of("EVAL", "return redis.call(unpack(ARGV))", "0"), words.stream())
        .toList();
  }

  private static WireReply inTransaction(RawRespClient client, List<String> words) {
    WireReply all = client.pipeline(List.of(List.of("MULTI"), words, List.of("EXEC"))).getLast();
    assertThat(all.items()).as("%s", all).hasSize(1);
    return all.items().getFirst();
  }

  private static String cursorOf(WireReply page) {
    assertThat(page.items()).as("%s", page).hasSize(2);
    String cursor = page.items().getFirst().text();
    assertThat(Long.parseLong(cursor)).isBetween(0L, (long) Integer.MAX_VALUE);
    return cursor;
  }

  private static void findsAll(String first, Function<String, WireReply> next) {
    assertThat(scan(first, next)).containsExactlyElementsOf(NAMES);
  }

  private static Set<String> scan(String first, Function<String, WireReply> next) {
    Set<String> found = new TreeSet<>();
    String cursor = first;
    int pages = 0;
    do {
      assertThat(++pages).isLessThan(50);
      WireReply page = next.apply(cursor);
      cursor = cursorOf(page);
      page.items().getLast().items().forEach(item -> found.add(item.text()));
    } while (!cursor.equals("0"));
    found.remove("1"); // the values and scores
    return found;
  }
}
