package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node that may have missed something does not answer as if nothing had happened. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class MissedChangesTest {
  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.start(3, "memdi.store.history-bytes = 64KiB");
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  /** One write that is larger than the history of the shard of {@code {t}}. */
  private static void overflowHistory(RawRespClient client) {
    List<String> words = new ArrayList<>(List.of("MSET"));
    for (int i = 0; i < 200; i++) {
      words.addAll(List.of("{t}filler" + i, "x".repeat(1000)));
    }
    assertThat(client.call(words.toArray(String[]::new))).isEqualTo("+OK");
  }

  private static String redeem(RawRespClient client) {
    client.call("MULTI");
    client.call("SET", "{t}redeemed", "1");
    return client.call("EXEC");
  }

  @Test
  void watchedKeyThatCameAndWentBeforeTheHistoryAbortsTheTransaction() {
    try (RawRespClient client = nodes.raw(0);
        RawRespClient other = nodes.raw(1)) {
      client.call("WATCH", "{t}token");
      other.call("SET", "{t}token", "once");
      assertThat(client.call("GET", "{t}token")).isEqualTo("once");
      assertThat(other.call("GETDEL", "{t}token")).isEqualTo("once");
      overflowHistory(other);
      assertThat(redeem(client)).isEqualTo("nil");

      other.call("SET", "{t}unrelated", "1");
      client.call("WATCH", "{t}token");
      assertThat(other.call("DEL", "{t}unrelated")).isEqualTo(":1");
      overflowHistory(other);
      assertThat(redeem(client)).as("another key was deleted").isEqualTo("[+OK]");
    }
  }

  @Test
  void subscribersThatMayHaveMissedANotificationAreDisconnected() {
    try (RawRespClient writer = nodes.raw(0);
        RawRespClient byChannel = nodes.raw(0);
        RawRespClient byPattern = nodes.raw(0);
        RawRespClient ofNews = nodes.raw(0)) {
      assertThat(writer.call("CONFIG", "SET", "notify-keyspace-events", "K$")).isEqualTo("+OK");
      byChannel.call("SUBSCRIBE", "__keyspace@0__:{t}last");
      byPattern.call("PSUBSCRIBE", "*last");
      ofNews.call("SUBSCRIBE", "news");
      ofNews.call("PSUBSCRIBE", "sports*");
      writer.call("SET", "{t}last", "1");
      assertThat(List.of(byChannel.read(), byPattern.read())).allMatch(it -> it.endsWith("set]"));

      overflowHistory(writer);
      writer.call("SET", "{t}last", "2");

      assertThat(List.of(byChannel.read(), byPattern.read())).containsOnly("closed");
      assertThat(ofNews.call("PING")).contains("pong");
      writer.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void flushThatIsLargerThanTheHistoryDisconnectsNobody() {
    try (RawRespClient writer = nodes.raw(0);
        RawRespClient subscriber = nodes.raw(1)) {
      writer.call("FLUSHALL");
      List<String> words = new ArrayList<>(List.of("MSET"));
      for (int i = 0; i < 2 * 4096 + 10; i++) { // two pages, and a rest
        words.addAll(List.of("{t}" + i, ""));
      }
      assertThat(writer.call(words.toArray(String[]::new))).isEqualTo("+OK");
      assertThat(subscriber.call("DBSIZE")).isEqualTo(":8202");
      assertThat(subscriber.call("CONFIG", "SET", "notify-keyspace-events", "K$")).isEqualTo("+OK");
      subscriber.call("SUBSCRIBE", "__keyspace@0__:{t}last");

      assertThat(writer.call("FLUSHALL")).isEqualTo("+OK");
      writer.call("SET", "{t}last", "1");

      assertThat(subscriber.read()).endsWith("set]");
      writer.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void killOfAUserNamesTheNodeThatMayStillServeIt() {
    String[] kill = {"CLIENT", "KILL", "USER", "default"};
    try (RawRespClient admin = nodes.raw(0)) {
      nodes.cluster().isolate(2);
      try {
        assertThat(admin.call(kill)).startsWith("-UNKNOWN").contains("did not answer");
        assertThat(admin.call("CLIENT", "KILL", "ID", "1")).startsWith(":");
      } finally {
        nodes.cluster().heal();
      }
      Await.that("all nodes answer", () -> admin.call(kill).startsWith(":"));

      nodes.cluster().kill(2);
      try {
        Await.that("a dead node has no clients", () -> admin.call(kill).startsWith(":"));
      } finally {
        nodes.cluster().restart(2);
      }
    }
  }
}
