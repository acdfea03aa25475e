package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code CLIENT TRACKING}. Keys with the tag {t} share a shard, so their changes come in order. */
@Tag("cluster")
@SharesClusters
class TrackingTest {
  private final GuardedRespNode node = new GuardedRespNode();

  private final RawRespClient writer = node.admin();
  private final RawRespClient reader = node.admin();

  @BeforeEach
  void speakVersion3() {
    reader.call("HELLO", "3");
  }

  @AfterEach
  void closeAndExpectNoLeak() {
    reader.close();
    Await.value(
        "an empty table",
        () -> writer.call("INFO"),
        info -> info.contains("tracking_clients:0") && info.contains("tracking_total_items:0"));
    writer.close();
  }

  private static String call(RawRespClient client, String command) {
    return client.call(command.split(" "));
  }

  private void track(String options) {
    assertThat(call(reader, ("CLIENT TRACKING ON " + options).strip())).isEqualTo("+OK");
  }

  private static String invalidate(String key) {
    return "[invalidate, [" + key + "]]";
  }

  /** Everything that the reader gets until a change of a further key has reached it. */
  private List<String> received() {
    List<String> all = new ArrayList<>();
    reader.write("CLIENT CACHING yes\r\nEXISTS {t}end\r\n");
    for (String next = reader.read(); !next.matches(":\\d"); next = reader.read()) {
      all.add(next);
    }
    call(writer, "INCR {t}end");
    for (String next = reader.read(); !next.contains("{t}end"); next = reader.read()) {
      all.add(next);
    }
    return all.stream().filter(line -> line.startsWith("[invalidate")).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "GET {t}k, SET {t}k 1",
    "MGET other {t}k, SET {t}k 1",
    "HGETALL {t}k, HSET {t}k f 1",
    "SMEMBERS {t}k, SADD {t}k 1",
    "LRANGE {t}k 0 -1, RPUSH {t}k 1",
    "ZCARD {t}k, ZADD {t}k 1 a",
    "XLEN {t}k, XADD {t}k * f 1",
    "HSCAN {t}k 0, HSET {t}k f 1",
    "EVAL return(redis.call('llen';'{t}k')) 0, RPUSH {t}k 1",
  })
  void keyIsInvalidatedOnceAfterItWasRead(String read, String write) {
    track("");
    assertThat(call(reader, read.replace(';', ','))).doesNotStartWith("-");
    call(writer, write);
    assertThat(reader.read()).isEqualTo(invalidate("{t}k"));
    call(writer, "DEL {t}k");
    assertThat(received()).isEmpty();
  }

  @Test
  void transactionsOtherDatabasesAndExpiryCount() {
    call(writer, "SELECT 3");
    call(writer, "SET {t}k 1 EX 1000");
    track("");
    List.of("MULTI", "SELECT 3", "GET {t}k").forEach(command -> call(reader, command));
    assertThat(call(reader, "EXEC")).isEqualTo("[+OK, 1]");
    call(writer, "PEXPIRE {t}k 20");
    assertThat(reader.read()).isEqualTo(invalidate("{t}k"));
    if (call(reader, "GET {t}k").equals("1")) {
      assertThat(reader.read()).isEqualTo(invalidate("{t}k"));
    }
  }

  @Test
  void scriptTracksOnlyWhatItReads() {
    track("");
    String script = "redis.call('set', KEYS[1], 1) return redis.call('get', KEYS[2]) or 'none'";
    assertThat(reader.call("EVAL", script, "3", "{t}a", "{t}b", "{t}c")).isEqualTo("none");
    call(writer, "MSET {t}a 2 {t}b 2 {t}c 2");
    assertThat(received()).containsExactly(invalidate("{t}b"));
    call(reader, "GET {t}c");
    assertThat(reader.call("EVAL", "for i = 1, 3000 do redis.call('get', i) end return 1", "0"))
        .isEqualTo(":1");
    assertThat(reader.read()).as("too many keys to report").isEqualTo("[invalidate, nil]");
    assertThat(received()).as("some caches ignore the null").contains(invalidate("{t}c"));
  }

  @Test
  @Tag("long")
  void scriptWithTooManyChangesToReportInvalidatesAllKeysOfItsClient() {
    track("");
    call(reader, "GET untouched");
    assertThat(reader.call("EVAL", "for i = 1, 3000 do redis.call('set', i, 1) end return 1", "0"))
        .isEqualTo(":1");
    assertThat(reader.read()).isEqualTo(invalidate("untouched"));
  }

  @Test
  void cachingChoosesTheKeysOfTheNextCommand() {
    track("OPTIN");
    reader.write("GET {t}a\r\nCLIENT CACHING yes\r\nGET {t}b\r\nGET {t}c\r\n");
    reader.write("CLIENT CACHING yes\r\nMULTI\r\nTTL {t}d\r\nGET {t}e\r\nEXEC\r\n");
    Await.that("the last reply", () -> reader.read().equals("[:-2, nil]"));
    call(writer, "MSET {t}a 1 {t}b 1 {t}c 1 {t}d 1 {t}e 1");
    assertThat(received())
        .containsExactly(invalidate("{t}b"), invalidate("{t}d"), invalidate("{t}e"));

    call(reader, "CLIENT TRACKING OFF");
    track("OPTOUT");
    List.of("CLIENT CACHING no", "GET {t}a", "CLIENT CACHING no", "NONSENSE", "GET {t}b")
        .forEach(command -> call(reader, command));
    call(writer, "DEL {t}a {t}b");
    assertThat(received()).containsExactly(invalidate("{t}b"));
  }

  @Test
  void manyPrefixesAreTrackedUnlessTheyOverlap() {
    List<String> arguments = new ArrayList<>(List.of("CLIENT", "TRACKING", "ON", "BCAST"));
    for (int i = 0; i < 1100; i++) {
      arguments.addAll(List.of("PREFIX", "p" + i + ":"));
    }
    assertThat(reader.call(arguments.toArray(String[]::new))).isEqualTo("+OK");
    String more = "CLIENT TRACKING ON BCAST PREFIX ";
    assertThat(call(reader, more + "p7:a")).contains("an existing prefix 'p7:'");
    assertThat(call(reader, more + "p1099")).contains("an existing prefix 'p1099:'");
    assertThat(call(reader, more + "ab PREFIX b PREFIX a"))
        .contains("'ab' overlaps with another provided prefix 'a'");
  }

  @Test
  void noLoopHidesOwnWritesButNoOthers() {
    track("BCAST PREFIX {t} NOLOOP");
    for (String own : List.of("SET {t}a 1 EX 100", "HSET {t}h f 1", "RPUSH {t}l 1", "INCR {t}n")) {
      assertThat(call(reader, own)).matches("\\+OK|:1");
    }
    assertThat(received()).isEmpty();
    assertThat(call(reader, "SETNX {t}a 2")).isEqualTo(":0");
    assertThat(call(reader, "HDEL {t}h none")).isEqualTo(":0");
    call(writer, "DEL {t}a {t}h");
    assertThat(received()).containsExactly("[invalidate, [{t}a, {t}h]]");
  }

  @Test
  void ownWriteIsAnsweredBeforeItsInvalidation() {
    track("");
    reader.write("GET {t}k\r\nSET {t}k 1\r\n");
    assertThat(List.of(reader.read(), reader.read(), reader.read()))
        .containsExactly("nil", "+OK", invalidate("{t}k"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET k | INCR k",
        "HLEN k | HINCRBY k f 1",
        "GET k | MSET other 1 k 1 third 1",
        "GET k | EVAL redis.call('incr','other');return(redis.call('incr','k')) 0",
      })
  void ownWriteIsFollowedByItsInvalidationAndNothingElse(String read, String write) {
    track("");
    for (int i = 0; i < 10; i++) {
      assertThat(call(reader, read)).doesNotContain("invalidate");
      assertThat(call(reader, write)).matches("\\+OK|:\\d+");
      reader.send("PING");
      assertThat(List.of(reader.read(), reader.read())).containsExactly(invalidate("k"), "+PONG");
      received(); // a shard may apply its part of a commit after the reply
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "BCAST"})
  void replyFollowsTheInvalidationsOfEarlierWrites(String options) {
    track(options);
    for (int i = 0; i < 100; i++) {
      assertThat(call(reader, "HLEN k")).isEqualTo(":" + i);
      call(writer, "HSET k f" + i + " v");
      assertThat(List.of(call(reader, "PING"), reader.read()))
          .containsExactly(invalidate("k"), "+PONG");
    }
  }

  @Test
  void noLoopHidesOwnScriptsAndTransactionsOverSeveralShards() {
    track("BCAST NOLOOP");
    String script =
        "redis.call('set', '{t}a', 1, 'ex', 100) redis.call('hset', '{t}h', 'f', 1)"
            + " redis.call('del', '{t}h') return redis.call('incr', 'other')";
    assertThat(reader.call("EVAL", script, "0")).isEqualTo(":1");
    assertThat(call(reader, "MSET {t}b 1 other 5 third 1")).isEqualTo("+OK");
    List.of("MULTI", "INCR {t}b", "INCR fourth").forEach(command -> call(reader, command));
    assertThat(call(reader, "EXEC")).isEqualTo("[:2, :1]");
    assertThat(received()).isEmpty();
    writer.call("EVAL", "redis.call('incr', '{t}a')", "0");
    call(writer, "GET {t}a"); // waits until its shard has applied the commit
    assertThat(received()).containsExactly(invalidate("{t}a"));
  }

  @Test
  void noLoopScriptInvalidatesOtherClients() {
    track("");
    call(writer, "CLIENT TRACKING ON NOLOOP");
    call(reader, "GET k");
    writer.call("EVAL", "redis.call('set', 'k', 1)", "0");
    assertThat(reader.read()).isEqualTo(invalidate("k"));
    call(writer, "CLIENT TRACKING OFF");
  }

  @ParameterizedTest
  @CsvSource({"Lettuce, true", "jedis, false"})
  void flushNamesTheKeysOnlyForALibraryThatIgnoresTheNull(String library, boolean names) {
    call(reader, "CLIENT SETINFO LIB-NAME " + library);
    track("");
    call(reader, "GET {t}k");
    call(writer, "FLUSHALL");
    assertThat(reader.read()).isEqualTo("[invalidate, nil]");
    assertThat(received()).isEqualTo(names ? List.of(invalidate("{t}k")) : List.of());
  }

  @Test
  void readBetweenTwoWritesOfOneEntryIsInvalidated() {
    track("");
    reader.write("MULTI\r\nSET {t}k 1\r\nGET {t}k\r\nSET {t}k 2\r\nEXEC\r\n");
    Await.that("the last reply", () -> reader.read().equals("[+OK, 1, +OK]"));
    assertThat(received()).contains(invalidate("{t}k"));
  }

  @Test
  void changeThatTheReadHasSeenIsNotReported() {
    track("");
    for (int i = 0; i < 20; i++) {
      call(writer, "SET {t}k" + i + " 1");
      assertThat(call(reader, "GET {t}k" + i)).isEqualTo("1");
    }
    assertThat(received()).isEmpty();
  }

  @Test
  void redirectReachesASubscriberOfTheSameUser() {
    try (RawRespClient other = node.user("other", "read")) {
      assertThat(
              call(reader, "CLIENT TRACKING ON REDIRECT " + call(other, "CLIENT ID").substring(1)))
          .isEqualTo("-ERR The client ID you want redirect to does not exist");
    }
    RawRespClient target = node.admin();
    String id = call(target, "CLIENT ID").substring(1);
    call(target, "SUBSCRIBE __redis__:invalidate");
    track("REDIRECT " + id);
    call(reader, "MGET {t}a {t}b");
    call(writer, "SET {t}a 1");
    assertThat(target.read()).isEqualTo("[message, __redis__:invalidate, [{t}a]]");
    target.close();
    Await.value("its end", () -> call(writer, "CLIENT LIST ID " + id), String::isEmpty);
    call(writer, "SET {t}b 1");
    assertThat(reader.read()).isEqualTo("[tracking-redir-broken, :" + id + "]");
    assertThat(call(reader, "CLIENT INFO")).contains("flags=tR ", "redir=" + id);
  }

  @Test
  void userLearnsOnlyOfKeysThatItMayRead() {
    try (RawRespClient limited = node.user("limited", "read default/{t}mine")) {
      limited.call("HELLO", "3");
      assertThat(call(limited, "CLIENT TRACKING ON BCAST")).isEqualTo("+OK");
      call(writer, "MSET {t}secret 1 {t}mine 1");
      assertThat(limited.read()).isEqualTo(invalidate("{t}mine"));
      node.access().with("limited", "secret of limited", "read default/other");
      assertThat(limited.read()).isEqualTo("[invalidate, nil]");
    }
  }

  @Test
  void fullTableInvalidatesTheOldestKeyAndAFlushAll() {
    track("");
    call(writer, "CONFIG SET tracking-table-max-keys 1");
    try {
      assertThat(call(reader, "MGET {t}a {t}b")).isEqualTo("[nil, nil]");
      assertThat(reader.read()).isEqualTo(invalidate("{t}a"));
    } finally {
      call(writer, "CONFIG SET tracking-table-max-keys 1000000");
    }
    call(writer, "FLUSHALL");
    assertThat(reader.read()).isEqualTo("[invalidate, nil]");
    assertThat(call(reader, "CLIENT KEYSPACE default")).contains("while tracking is on");
    call(reader, "RESET");
    assertThat(call(writer, "INFO clients")).contains("tracking_clients:0");
  }
}
