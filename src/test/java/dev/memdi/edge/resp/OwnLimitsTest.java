package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactions and pipelines that meet a limit which Redis does not have. A value may have 1 MiB
 * here, and an answer or the writes of a batch 4 MiB.
 */
@Tag("cluster")
@SharesClusters
class OwnLimitsTest {
  private static final String LARGE = "x".repeat(1_000_000);

  private final RawRespClient client = RespNode.sharedOne().raw(0);

  @AfterEach
  void close() {
    client.call("FLUSHALL");
    client.close();
  }

  private List<String> pipeline(List<String> commands) {
    client.write(String.join("\r\n", commands) + "\r\n");
    return commands.stream().map(_ -> client.read().replace(LARGE, "large")).toList();
  }

  private String exec(String... commands) {
    List<String> all = new ArrayList<>(List.of(commands));
    all.addFirst("MULTI");
    all.add("EXEC");
    return pipeline(all).getLast();
  }

  private static List<String> numbered(int count, String pattern) {
    return IntStream.range(0, count).mapToObj(i -> pattern.replace("#", "" + i)).toList();
  }

  private void fillList() {
    IntStream.range(0, 10).forEach(i -> client.call("RPUSH", "buffer", LARGE + i));
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL buffer", "DEL buffer a b c d"})
  @Tag("long")
  void listThatIsTooLargeToReadIsNotDeleted(String delete) {
    fillList();

    assertThat(exec("LRANGE buffer 0 -1", delete)).matches("-EXECABORT .* over the limit .*");
    assertThat(client.call("LLEN", "buffer")).isEqualTo(":10");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SETBIT {n}b 100000000 1",
        "SETRANGE {n}b 2000000 x",
        "SET LONG 1",
        "SWAPDB 0 1",
        "CONFIG SET hz 20",
        "CONFIG SET appendonly yes",
        "ACL SETUSER reader on nopass (~a* +get)",
        "EVAL \"return redis.pcall('swapdb', 0, 1)\" 0",
        "EVAL \"return string.rep('xxxxxxxxxx', 1e9)\" 0",
        "EVAL \"return redis.pcall('setbit', 'b', 1e8, 1)\" 0"
      })
  void refusedCommandUndoesItsTransaction(String refused) {
    client.call("HSET", "{n}h", "f", "v");

    assertThat(exec("INCR n", refused.replace("LONG", "k".repeat(2000)), "INCR n"))
        .startsWith("-EXECABORT ");
    assertThat(client.call("GET", "n")).isEqualTo("nil");
  }

  @Test
  @Tag("long")
  void millionsOfRandomFieldsUndoTheirTransaction() {
    refusedCommandUndoesItsTransaction("HRANDFIELD {n}h -9000000");
  }

  @Test
  void transactionOfScriptsWithoutKeysIsUndone() {
    assertThat(exec("EVAL \"redis.call('incr', 'n')\" 0", "EVAL \"string.rep('x', 1e12)\" 0"))
        .startsWith("-EXECABORT ");
    assertThat(client.call("GET", "n")).isEqualTo("nil");
  }

  @Test
  void keysAreNotDeletedIfTheirListingFails() {
    assertThat(pipeline(numbered(500, "SET " + "k".repeat(1000) + "# 1"))).containsOnly("+OK");
    List<String> commands = new ArrayList<>(numbered(10, "KEYS *"));
    commands.add("DEL " + "k".repeat(1000) + 0);

    assertThat(exec(commands.toArray(String[]::new)).substring(0, 20)).startsWith("-EXECABORT ");
    assertThat(client.call("DBSIZE")).isEqualTo(":500");
  }

  @Test
  void nothingIsWrittenIfTheListingBehindTheWritesFails() {
    assertThat(pipeline(numbered(500, "SET " + "k".repeat(1000) + "# 1"))).containsOnly("+OK");
    List<String> commands = new ArrayList<>(numbered(10, "KEYS *"));
    commands.addFirst("INCR n");

    assertThat(exec(commands.toArray(String[]::new)).substring(0, 20)).startsWith("-EXECABORT ");
    assertThat(client.call("GET", "n")).isEqualTo("nil");
  }

  @Test
  void nothingIsWrittenIfItsOwnKeysMakeTheListingFail() {
    List<String> commands = new ArrayList<>(numbered(500, "SET " + "k".repeat(1000) + "# 1"));
    commands.addAll(numbered(10, "KEYS *"));

    assertThat(exec(commands.toArray(String[]::new)).substring(0, 20)).startsWith("-EXECABORT ");
    assertThat(client.call("DBSIZE")).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'swapdb', 0, 1",
        "'cluster', 'keyslot', 'k'",
        "'lastsave'",
        "'slowlog', 'len'",
        "'lolwut'",
        "'object', 'help'",
        "'config', 'help'"
      })
  void scriptIsUndoneByACommandThatOnlyRedisRuns(String call) {
    assertThat(client.call("EVAL", "redis.call('incr', 'n') redis.pcall(" + call + ")", "0"))
        .matches("-ERR .* It changed nothing");
    assertThat(client.call("GET", "n")).isEqualTo("nil");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'multi'", "'config', 'get', 'x'", "'nonsense'", "'memory', 'nonsense'"})
  void scriptKeepsItsWritesAfterACommandThatRedisRefusesToo(String call) {
    assertThat(client.call("EVAL", "redis.call('incr', 'n') redis.call(" + call + ")", "0"))
        .startsWith("-ERR ");
    assertThat(client.call("GET", "n")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CONFIG SET maxmemory nonsense",
        "INCR {n}s",
        "INCRBYFLOAT {n}s 1",
        "HINCRBYFLOAT {n}h f 1",
        "LPUSH {n}s x",
        "SET {n}s 1 NONSENSE",
        "RENAME {n}absent {n}s",
        "LSET {n}absent 0 x",
        "EVALSHA 0000000000000000000000000000000000000000 0",
        "EVAL \"error('mine')\" 0",
        "EVAL \"not lua\" 0"
      })
  void errorThatRedisHasTooUndoesNothing(String failing) {
    client.call("SET", "{n}s", "text");
    client.call("HSET", "{n}h", "f", "text");

    assertThat(exec("INCR n", failing, "INCR n")).matches("(?s)\\[:1, -.*, :2]");
  }

  @Test
  void errorOfRedisBeforeTheWritesUndoesNothing() {
    client.call("SET", "k", "v");

    assertThat(exec("OBJECT FREQ k", "INCR n")).matches("\\[-ERR An LFU .*, :1]");
  }

  @Test
  void pipelinePopsMoreThanOneAnswerHoldsInOrder() {
    fillList();

    assertThat(pipeline(numbered(10, "LPOP buffer"))).isEqualTo(numbered(10, "large#"));
  }

  @Test
  @Tag("long")
  void pipelineDeletesNoValueThatItCouldNotReturn() {
    IntStream.range(0, 10).forEach(i -> client.call("SET", "{t}" + i, LARGE + i));

    assertThat(pipeline(numbered(10, "GETDEL {t}#"))).isEqualTo(numbered(10, "large#"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SETBIT b # 1", "EVAL \"return redis.call('setbit', 'b', #, 1)\" 1 b"})
  void pipelineWritesMoreThanOneBatchMay(String setBit) {
    client.call("SETBIT", "b", "7999999", "0");
    List<String> commands = new ArrayList<>(numbered(20, setBit));
    commands.add(9, setBit.replace("#", "100000000"));

    List<String> replies = new ArrayList<>(pipeline(commands));

    assertThat(replies.remove(9)).contains("over the limit");
    assertThat(replies).containsOnly(":0");
    assertThat(client.call("BITCOUNT", "b")).isEqualTo(":20");
  }
}
