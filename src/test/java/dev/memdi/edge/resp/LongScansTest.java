package dev.memdi.edge.resp;

import static dev.memdi.edge.resp.KeyReaders.write;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scans that writers stay ahead of, and scans with a huge {@code COUNT}. */
@Timeout(120)
@Tag("cluster")
@SharesClusters
class LongScansTest {
  private static final int FIRST = 1_000_000;

  /** New names lie ahead of the cursor, and the last name is older than the scan. */
  @ParameterizedTest
  @CsvSource({
    "default, SCAN %s COUNT 20, SET @ 1, DEL @, 40",
    "default, HSCAN c %s NOVALUES, HSET c @ 1, HDEL c @, 130",
    "default, SSCAN c %s, SADD c @, SREM c @, 130",
    "default, ZSCAN c %s, ZADD c 1 @, ZREM c @, 130",
    "carts, SCAN %s COUNT 20, SET @ 1, DEL @, 20",
  })
  void endsAlthoughWritersAddAPageAfterEachPage(
      String keyspace, String scan, String add, String remove, int rate) {
    int size = 3 * rate;
    boolean hasLeaders = keyspace.equals("default");
    try (RespNode nodes = hasLeaders ? RespNode.sharedThree() : RespNode.sharedOne();
        RawRespClient a = nodes.raw(0);
        RawRespClient b = nodes.raw(hasLeaders ? 1 : 0)) {
      List.of(a, b).forEach(client -> client.call("CLIENT", "KEYSPACE", keyspace));
      write(a, add.replace("@", "a#"), 0, 3);
      write(a, add.replace("@", "z#"), 0, 3);
      write(a, add.replace("@", "job:#"), FIRST, FIRST + size);
      List<String> found = new ArrayList<>();
      String cursor = "0";
      int pages = 0;
      do {
        assertThat(pages).as("pages").isLessThan(100);
        KeyReaders way = KeyReaders.values()[hasLeaders ? pages % 3 : 0];
        WireReply page = way.call(pages % 2 == 0 ? a : b, scan.formatted(cursor));
        cursor = page.items().getFirst().text();
        found.addAll(names(page));
        int oldest = FIRST + rate * pages++;
        write(a, add.replace("@", "job:#"), oldest + size, oldest + size + rate);
        write(a, remove.replace("@", "job:#"), oldest, oldest + rate);
      } while (!cursor.equals("0"));
      assertThat(found).containsOnlyOnce("a0", "a1", "a2", "z0", "z1", "z2");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "default, SCAN 0, SET @ 1",
    "default, HSCAN c 0 NOVALUES, HSET c @ 1",
    "default, SSCAN c 0, SADD c @",
    "default, ZSCAN c 0, ZADD c 1 @",
    "carts, SCAN 0, SET @ 1",
    "carts, SSCAN c 0, SADD c @",
  })
  void examinesAsManyAsItsCountSays(String keyspace, String scan, String add) {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      client.call("CLIENT", "KEYSPACE", keyspace);
      write(client, add.replace("@", "item:#"), 0, 3000);
      write(client, add.replace("@", "user:#:cart"), 0, 5);
      for (KeyReaders way : KeyReaders.values()) {
        if (way == KeyReaders.IN_SCRIPT && keyspace.equals("carts")) {
          continue;
        }
        WireReply carts = way.call(client, scan + " MATCH *:cart COUNT " + Long.MAX_VALUE);
        assertThat(names(carts))
            .as("%s", way)
            .isEqualTo(IntStream.range(0, 5).mapToObj(i -> "user:" + i + ":cart").toList());
        assertThat(carts.items().getFirst().text()).isEqualTo("0");

        WireReply some = way.call(client, scan + " COUNT 2500");
        String rest = scan.replace("0", some.items().getFirst().text()) + " COUNT 2500";
        assertThat(names(some)).as("%s", way).hasSize(2500).doesNotHaveDuplicates();
        assertThat(names(way.call(client, rest))).hasSize(505);
      }
    }
  }

  /** One answer of a shard can't have all these fields. */
  @Test
  void examinesALargeHashAfterTheEarlierWritesOfItsPipeline() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      write(client, "HSET h a# " + "v".repeat(4000), 0, 1500);
      client.write("HSET h z 2\r\nHSCAN h 0 MATCH z COUNT 9999\r\nHSET h z 3\r\n");
      assertThat(IntStream.range(0, 3).mapToObj(_ -> client.read()))
          .containsExactly(":1", "[0, [z, 2]]", ":0");
      for (KeyReaders way : KeyReaders.values()) {
        assertThat(names(way.call(client, "HSCAN h 0 MATCH z COUNT 9999")))
            .containsExactly("z", "3");
      }
    }
  }

  /** The leader's node answers each slice at once, on the thread that asks for it. */
  @Test
  @Tag("long")
  void examinesAMillionMembersInOneCall() {
    try (RespNode node = RespNode.start(1, "memdi.limits.scan = 1");
        RawRespClient client = node.raw(0)) {
      String members = IntStream.range(0, 1000).mapToObj(i -> "#:" + i).collect(joining(" "));
      write(client, "SADD s " + members, 0, 1000);
      client.call("SADD", "s", "z");
      assertThat(names(KeyReaders.ALONE.call(client, "SSCAN s 0 MATCH *z COUNT 9999999")))
          .containsExactly("z");
    }
  }

  @Test
  void aLongScanIsTracked() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0);
        RawRespClient writer = node.raw(0)) {
      writer.call("HSET", "h", "a", "1");
      client.call("HELLO", "3");
      client.call("CLIENT", "TRACKING", "ON");
      assertThat(client.call("HSCAN", "h", "0", "COUNT", "9999")).isEqualTo("[0, [a, 1]]");
      writer.call("DEL", "h");
      assertThat(client.read()).contains("invalidate", "h");
    }
  }

  @Test
  void aPageEndsAtTheLimitOfAReply() {
    try (RespNode node = RespNode.start(1, "memdi.limits { message = 2MiB, value = 64KiB }");
        RawRespClient client = node.raw(0)) {
      write(client, "SET " + "k".repeat(1000) + "# 1", 0, 4000);
      WireReply first = KeyReaders.ALONE.call(client, "SCAN 0 COUNT 1000000");
      String cursor = first.items().getFirst().text();
      WireReply rest = KeyReaders.ALONE.call(client, "SCAN " + cursor + " COUNT 1000000");
      assertThat(names(first).size()).isBetween(2000, 3100);
      assertThat(names(first).size() + names(rest).size()).isEqualTo(4000);
    }
  }

  private static List<String> names(WireReply page) {
    assertThat(page.items().size()).as(page.text()).isEqualTo(2);
    return page.items().getLast().items().stream()
        .map(WireReply::text)
        .filter(name -> !name.equals("1")) // a score
        .toList();
  }
}
