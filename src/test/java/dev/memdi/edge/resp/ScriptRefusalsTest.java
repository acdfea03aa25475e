package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts that undo themselves, and scripts in a keyspace that is over its quota. */
@Tag("cluster")
@SharesClusters
class ScriptRefusalsTest {
  private static final String OOM = "-OOM command not allowed when used memory > 'maxmemory'.";

  private final RespNode node = RespNode.sharedOne();
  private final RawRespClient client = node.raw(0);

  @BeforeEach
  void fill() {
    client.call("FLUSHALL");
    client.call("SET", "stock", "none");
  }

  @AfterEach
  void clear() {
    client.call("CONFIG", "SET", "maxmemory", "0");
    awaitPush(":");
    client.call("FUNCTION", "FLUSH");
    client.close();
    node.close();
  }

  private void awaitPush(String reply) {
    Await.that("the new quota", () -> client.call("RPUSH", "probe", "x").startsWith(reply));
  }

  private void load(String flags, String body) {
    String library =
        "#!lua name=refusals\nredis.register_function{function_name = 'f', flags = {%s},"
            + " callback = function() %s end}";
    assertThat(client.call("FUNCTION", "LOAD", library.formatted(flags, body)))
        .isEqualTo("refusals");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          redis.undo('no stock')                      | no stock
          redis.undo(redis.pcall('DECR', 'stock'))    | value is not an integer or out of range
          redis.undo(redis.error_reply('SOLD out'))   | SOLD out
          redis.undo(42)                              | 42
          redis.undo('first', 'second')               | first
          redis.undo()                                | the script called redis.undo
          redis.undo(nil, 1)                          | the script called redis.undo
          redis.undo('')                              | the script called redis.undo
          redis.undo(false)                           | the script called redis.undo
          redis.undo({err = {}})                      | the script called redis.undo
          redis.undo(setmetatable({}, {__index = error})) | the script called redis.undo
          pcall(server.undo, redis.undo)              | the script called redis.undo
          xpcall(error, redis.undo)                   | the script called redis.undo
          xpcall(function() redis.undo(1) end, type)  | 1
          xpcall(function() redis.call('DECR', 'stock') end, redis.undo) | value is not an integer or out of range
          """)
  void everyCallOfUndoUndoesTheScript(String call, String reason) {
    String body = "redis.call('INCR', 'sold') " + call;
    String error = "ERR " + reason + ". It changed nothing";
    load("", body);

    for (List<String> run : List.of(List.of("EVAL", body, "0"), List.of("FCALL", "f", "0"))) {
      assertThat(client.call(run.toArray(String[]::new))).isEqualTo("-" + error);
      client.call("MULTI");
      client.call(run.toArray(String[]::new));
      assertThat(client.call("EXEC")).contains(error);
      assertThat(client.call("EXISTS", "sold")).isEqualTo(":0");
    }
  }

  @Test
  void scriptWritesAboveTheQuotaWithAllowOomOrAfterAWriteCommand() {
    String body = "return redis.call('INCR', 'a') + redis.call('INCR', 'b')";
    load("'allow-oom'", body);
    client.call("SET", "large", "x".repeat(100_000));
    assertThat(client.call("CONFIG", "SET", "maxmemory", "10kb")).isEqualTo("+OK");
    awaitPush("-OOM");

    assertThat(client.call("EVAL", body, "0")).startsWith(OOM);
    assertThat(client.call("EVAL", "#!lua\n" + body, "0")).startsWith("-OOM");
    String allowed = "#!lua flags=allow-oom\n" + body;
    assertThat(client.call("EVAL", allowed, "0")).isEqualTo(":2");
    client.call("DEL", "a", "b");
    assertThat(client.call("FCALL", "f", "2", "a", "b")).isEqualTo(":2");
    client.call("DEL", "a", "b");
    client.call("MULTI");
    client.call("EVAL", allowed, "1", "a");
    assertThat(client.call("EXEC")).isEqualTo("[:2]");

    String add = " return redis.call('INCR', 'c')";
    assertThat(client.call("EVAL", "redis.pcall('INCR', 'c')" + add, "0")).startsWith(OOM);
    assertThat(client.call("EVAL", "redis.call('GET', 'c')" + add, "0")).startsWith(OOM);
    assertThat(client.call("EVAL", "redis.call('DEL', 'absent')" + add, "0")).isEqualTo(":1");
    assertThat(client.call("INCR", "d")).startsWith("-OOM");
  }
}
