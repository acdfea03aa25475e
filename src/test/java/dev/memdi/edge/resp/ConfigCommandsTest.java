package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.memdi.testing.SharesClusters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("cluster")
@SharesClusters
class ConfigCommandsTest {
  private final RawRespClient client = RespNode.sharedOne().raw(0);

  @AfterEach
  void disconnect() {
    client.close();
  }

  @ParameterizedTest
  @CsvSource({
    "maxclients, 10000, 4294967295, 4294967295",
    "tracking-table-max-keys, 1000000, 9223372036854775807, 9223372036854775807",
    "slowlog-log-slower-than, 10000, -1, -1",
    "slowlog-max-len, 128, 0, 0",
    "latency-monitor-threshold, 0, 5, 5",
    "notify-keyspace-events, '', KEA, AKE",
    "lua-time-limit, 5000, 1, 1",
    "zset-max-ziplist-value, 64, 2KB, 2048",
    "stream-node-max-bytes, 4096, 3m, 3000000",
    "lazyfree-lazy-expire, no, YES, yes",
    "stop-writes-on-bgsave-error, yes, no, no",
    "appendonly, no, NO, no",
    "tcp-keepalive, 300, 300, 300"
  })
  @Tag("long")
  void parameterIsReadBackInRedisForm(String name, String initial, String given, String shown) {
    assertThat(client.call("CONFIG", "GET", name)).isEqualTo("[%s, %s]", name, initial);
    assertThat(client.call("CONFIG", "SET", name, given)).isEqualTo("+OK");
    assertThat(client.call("CONFIG", "GET", name)).isEqualTo("[%s, %s]", name, shown);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          maxclients | 0 | argument must be between 1 and 4294967295 inclusive
          maxclients | 07 | argument couldn't be parsed into an integer
          timeout | -0 | argument couldn't be parsed into an integer
          timeout | 9223372036854775808 | argument couldn't be parsed into an integer
          hash-max-ziplist-value | 1tb | argument must be a memory value
          maxmemory | 9000000000gb | argument must be between 0 and 9223372036854775807 inclusive
          lazyfree-lazy-expire | 1 | argument must be 'yes' or 'no'
          notify-keyspace-events | q | Invalid event class character. Use 'Ag$lshzxeKEtmdn'.
          databases | 16 | can't set immutable config
          proto-max-bulk-len | 5x | argument must be a memory value
          """)
  @Tag("long")
  void wrongValueIsRefusedInRedisWords(String name, String given, String reason) {
    assertThat(client.call("CONFIG", "SET", name, given))
        .isEqualTo("-ERR CONFIG SET failed (possibly related to argument '%s') - %s", name, reason);
  }

  @Test
  @Tag("long")
  void zoneIsShownAsInValkeyIfItIsSet() {
    assertThat(client.call("CONFIG", "GET", "avail*")).isEqualTo("[availability-zone, ]");
    assertThat(client.call("INFO")).doesNotContain("availability_zone");
    assertThat(client.call("HELLO", "2")).doesNotContain("availability_zone");

    try (RespNode node = RespNode.start(1, "memdi.cluster.shards = 1, memdi.node.zone = east");
        RawRespClient zoned = node.raw(0)) {
      assertThat(zoned.call("CONFIG", "GET", "avail*")).isEqualTo("[availability-zone, east]");
      assertThat(zoned.call("INFO", "server")).contains("availability_zone:east");
      assertThat(zoned.call("HELLO", "2")).endsWith("availability_zone, east]");
    }
  }

  @Test
  void parameterHoldsAtAllNodesWhenTheReplyComes() {
    RespNode nodes = RespNode.sharedThree();
    try (RawRespClient a = nodes.raw(0);
        RawRespClient b = nodes.raw(1);
        RawRespClient c = nodes.raw(2)) {
      assertThat(b.call("SUBSCRIBE", "__keyevent@0__:set")).contains("subscribe");
      assertThat(a.call("CONFIG", "SET", "notify-keyspace-events", "E$", "lua-time-limit", "7"))
          .isEqualTo("+OK");

      assertThat(c.call("CONFIG", "GET", "notify-*", "lua-*"))
          .isEqualTo("[lua-time-limit, 7, notify-keyspace-events, $E]");
      assertThat(c.call("SET", "t", "1")).isEqualTo("+OK");
      assertThat(b.read()).isEqualTo("[message, __keyevent@0__:set, t]");
      assertThat(c.call("CONFIG", "REWRITE")).startsWith("-ERR this cluster is in memory");
    }
  }

  @Test
  @Tag("long")
  void parameterWithoutEffectIsLoggedOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.memdi.edge.resp.dispatch.NodeParameters");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try {
      client.call("CONFIG", "SET", "list-compress-depth", "1", "maxclients", "0");
      client.call("CONFIG", "SET", "list-max-ziplist-size", "1", "slowlog-max-len", "5");
      client.call("CONFIG", "SET", "list-max-listpack-size", "2");
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "CONFIG SET list-max-listpack-size is accepted, but has no effect in memdi");
  }

  @Test
  void bufferLimitOfOneClassKeepsTheOthers() {
    String name = "client-output-buffer-limit";
    assertThat(client.call("CONFIG", "SET", name, "pubsub 0 0 0")).isEqualTo("+OK");
    assertThat(client.call("CONFIG", "SET", name, "replica 1k 1kb 3")).isEqualTo("+OK");
    assertThat(client.call("CONFIG", "GET", name))
        .isEqualTo("[%s, normal 0 0 0 slave 1000 1024 3 pubsub 0 0 0]", name);
  }
}
