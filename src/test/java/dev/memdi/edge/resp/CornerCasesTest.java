package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Step;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rare uses of commands that get the answers of Redis. They need no Redis to compare with. */
@Tag("cluster")
@SharesClusters
class CornerCasesTest {
  private static final String YEAR_2100 = "4102444800000";

  private RawRespClient client;
  private RawRespClient other; // at another node

  @BeforeEach
  void connect() {
    client = RespNode.sharedThree().raw(0);
    other = RespNode.sharedThree().raw(1);
  }

  @AfterEach
  void disconnect() {
    client.close();
    other.close();
  }

  @Test
  void replyOnIsAnsweredAfterSkip() {
    client.send("CLIENT", "REPLY", "SKIP");
    client.send("CLIENT", "REPLY", "ON");
    assertThat(client.call("PING")).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo("+PONG");
  }

  @Test
  void subscriptionIsConfirmedWhileRepliesAreOff() {
    client.send("HELLO", "3");
    client.read();
    client.send("CLIENT", "REPLY", "OFF");
    client.send("SUBSCRIBE", "c");
    client.send("UNSUBSCRIBE");
    assertThat(client.call("CLIENT", "REPLY", "ON")).contains("subscribe, c, :1");
    assertThat(client.read()).contains("unsubscribe, c, :0");
    assertThat(client.read()).isEqualTo("+OK");
  }

  @Test
  void countWithoutNegationIsOutOfRange() {
    client.call("SADD", "s", "a");
    assertThat(client.call("SRANDMEMBER", "s", "" + Long.MIN_VALUE))
        .startsWith("-ERR value is out of range");
  }

  @Test
  void keyKeepsTheLongestTtl() {
    client.call("SET", "a", "1");
    assertThat(client.call("PEXPIREAT", "a", "" + Long.MAX_VALUE)).isEqualTo(":1");
    assertThat(client.call("PTTL", "a")).matches(":922337\\d{13}");
    assertThat(client.call("TTL", "a")).matches(":922337\\d{10}");
    assertThat(client.call("PEXPIRETIME", "a")).matches(":922337\\d{13}");
  }

  @Test
  void everyNodeReturnsTheExactTimeOfExpiry() {
    int exact = 0;
    for (int i = 0; i < 20; i++) { // in all shards
      String key = "k" + i;
      long begun = System.nanoTime();
      List<String> answers =
          List.of(
              client.call("SET", key, "1", "PXAT", YEAR_2100),
              other.call("PEXPIRETIME", key),
              other.call("PEXPIREAT", key, YEAR_2100, "GT"),
              other.call("PEXPIREAT", key, YEAR_2100, "LT"),
              other.call("GETEX", key, "PXAT", "4102444800007"),
              client.call("PEXPIRETIME", key),
              client.call("SET", key, "2", "GET", "EXAT", "4102444801"),
              client.call("PEXPIRETIME", key));
      if (System.nanoTime() - begun < Step.AsOf.TOLERANCE.toNanos() / 2) { // else none is promised
        assertThat(String.join(" ", answers))
            .isEqualTo("+OK :4102444800000 :0 :0 1 :4102444800007 1 :4102444801000");
        exact++;
      }
    }
    assertThat(exact).isPositive();
  }

  @Test
  void watchedKeyThatWasCreatedAndDeletedAbortsTheTransaction() {
    for (int i = 0; i < 10; i++) {
      String key = "k" + i;
      client.call("WATCH", key);
      other.call("SET", key, "1");
      other.call("DEL", key);
      client.call("WATCH", key); // again, which forgets nothing
      assertThat(exec("SET " + key + " 2")).isEqualTo("nil");
      assertThat(client.call("EXISTS", key)).isEqualTo(":0");
    }
  }

  @Test
  void watchOfAnAbsentKeyIgnoresEarlierChangesAndOtherKeys() {
    other.call("SET", "{t}a", "1");
    other.call("DEL", "{t}a");
    client.call("WATCH", "{t}a");
    other.call("SET", "{t}ab", "1");
    other.call("DEL", "{t}ab", "{t}a");
    assertThat(exec("SET {t}a 2")).isEqualTo("[+OK]");
  }

  @Test
  void parameterThatHasAMeaningAcceptsOnlyItsValue() {
    assertThat(client.call("CONFIG", "SET", "save", "")).isEqualTo("+OK");
    assertThat(client.call("CONFIG", "SET", "list-compress-depth", "7", "appendonly", "yes"))
        .contains("'appendonly'", "can't set immutable config");
    assertThat(client.call("CONFIG", "GET", "list-compress-depth"))
        .isEqualTo("[list-compress-depth, 0]");
  }

  @Test
  void transactionRunsServerCommandsInOrder() {
    String get = "CONFIG GET maxclients";
    String before = client.call(get.split(" "));
    try {
      assertThat(exec(get, "CONFIG SET maxclients 777", "SET a 1", get, "UNSUBSCRIBE"))
          .isEqualTo("[" + before + ", +OK, +OK, [maxclients, 777], [unsubscribe, nil, :0]]");
    } finally {
      client.call("CONFIG", "SET", "maxclients", before.replaceAll("\\D", ""));
    }
    assertThat(exec("INFO")).contains("redis_version", "used_memory");
  }

  @Test
  void transactionOfAClosedConnectionLeavesNoSubscription() {
    String id = client.call("CLIENT", "ID").substring(1);
    other.call("SUBSCRIBE", "progress");
    client.call("MULTI");
    client.call("SET", "a", "1");
    client.call("PUBLISH", "progress", "begun");
    IntStream.range(0, 100).forEach(_ -> client.call("DBSIZE")); // each asks all shards
    client.call("SUBSCRIBE", "left");
    client.call("PUBLISH", "progress", "ended");

    try (RawRespClient same = RespNode.sharedThree().raw(0)) {
      same.call("PING");
      client.send("EXEC");
      assertThat(other.read()).contains("begun");
      same.call("CLIENT", "KILL", "ID", id);
      assertThat(other.read()).contains("ended");
      Await.value(
          "no subscriber",
          () -> same.call("PUBSUB", "NUMSUB", "left"),
          answer -> answer.equals("[left, :0]"));
    }
  }

  @Test
  void waitDoesNotBlockInTransaction() {
    assertThat(exec("SET a 1", "WAIT 9 0")).matches("\\[\\+OK, :[12]]");
  }

  @Test
  void transactionCountsKeysBeforeAndAfterItsWrites() {
    assertThat(exec("DBSIZE", "SET {t}a 1", "SET {t}b 1", "DBSIZE", "KEYS *a"))
        .isEqualTo("[:0, +OK, +OK, :2, [{t}a]]");
  }

  @Test
  void commandsOnAllKeysWorkBetweenTheWritesOfATransaction() {
    client.call("SET", "old", "1");
    assertThat(
            exec(
                "SET a 1",
                "KEYS a*",
                "DBSIZE",
                "FLUSHDB",
                "RANDOMKEY",
                "SET b 1",
                "SCAN 0 TYPE string",
                "SCAN 0 COUNT 0",
                "RANDOMKEY",
                "SELECT 1",
                "SET c 1",
                "KEYS *",
                "SELECT 0",
                "DEL b",
                "DBSIZE"))
        .isEqualTo(
            "[+OK, [a], :2, +OK, nil, +OK, [0, [b]], -ERR syntax error, b, +OK, +OK, [c], +OK, :1, :0]");
  }

  @Test
  @Tag("long")
  void listsOfKeysInOneTransactionShareTheLimitOfAnswers() {
    IntStream.range(0, 100).forEach(i -> client.call("SET", i + "k".repeat(1000), "v"));
    String[] lists = Collections.nCopies(45, "KEYS *").toArray(String[]::new); // 4 MiB are allowed
    assertThat(exec(lists))
        .startsWith("-EXECABORT")
        .contains("is over the limit", "memdi.limits.message");
  }

  @Test
  void abortedTransactionChangesNoSetting() {
    String before = client.call("CONFIG", "GET", "maxclients");
    client.call("WATCH", "a");
    other.call("SET", "a", "1");
    assertThat(exec("CONFIG SET maxclients 777", "SET a 2")).isEqualTo("nil");
    assertThat(client.call("CONFIG", "GET", "maxclients")).isEqualTo(before);
  }

  @Test
  @Tag("long")
  void scanContinuesAfterManyScansOfSet() {
    IntStream.range(0, 3).forEach(i -> client.call("SET", "k" + i, "v"));
    // a set of only integers would come in one page
    client.call(("SADD s word " + String.join(" ", numbers(129))).split(" "));
    String cursor = client.call("SCAN", "0", "COUNT", "1").replaceAll("^\\[(\\d+),.*", "$1");
    for (int batch = 0; batch < 21; batch++) {
      IntStream.range(0, 500).forEach(_ -> client.send("SSCAN", "s", "0", "MATCH", "none"));
      IntStream.range(0, 500).forEach(_ -> assertThat(client.read()).matches("\\[[1-9].*"));
    }
    assertThat(client.call("SCAN", cursor)).isEqualTo("[0, [k1, k2, s]]");
  }

  private static String[] numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
  }

  private String exec(String... commands) {
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    for (String command : commands) {
      assertThat(client.call(command.split(" "))).as(command).isEqualTo("+QUEUED");
    }
    return client.call("EXEC");
  }
}
