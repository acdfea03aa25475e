package dev.memdi.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges values and files with a real Redis. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class DumpComparisonTest {
  private static final String LIBRARY =
      "#!lua name=greeter\nredis.register_function('hi', function() return 1 end)";

  @TempDir private Path directory;

  @BeforeAll
  static void needsRedis() throws IOException, InterruptedException {
    assumeTrue(RedisServer.isRecent(), "there is no redis-server 7.4 or newer here");
  }

  @Test
  void valuesGoToMemdiAndBack() throws IOException {
    try (RespNode node = RespNode.sharedOne();
        RedisServer redis = RedisServer.start(directory);
        RawRespClient ours = node.raw(0);
        RawRespClient theirs = redis.raw()) {
      assertThat(theirs.call("CONFIG", "SET", "sanitize-dump-payload", "yes")).isEqualTo("+OK");
      fill(theirs);
      List<String> keys = keys(theirs);
      List<String> expected = describe(theirs, keys);

      move(theirs, ours, keys);
      assertThat(describe(ours, keys)).isEqualTo(expected);
      move(ours, theirs, keys);
      assertThat(describe(theirs, keys)).isEqualTo(expected);

      String payload = ours.exactly(List.of("DUMP", "text")).text();
      for (String rest :
          List.of(
              "text 0 %",
              "k -1 %",
              "k x %",
              "k 0 short",
              "k 0 % FOO",
              "k 0 % IDLETIME",
              "k 0 % IDLETIME -1",
              "k 0 % FREQ 256",
              "k 0 % FREQ x",
              "k 0 % FREQ 1 IDLETIME 1",
              "k 1 % ABSTTL",
              "k 0 % FREQ 255",
              "k 0 % IDLETIME 9 REPLACE")) {
        List<String> arguments = new ArrayList<>(List.of(("RESTORE " + rest).split(" ", -1)));
        arguments.replaceAll(argument -> argument.equals("%") ? payload : argument);
        assertThat(ours.exactly(arguments)).as(rest).isEqualTo(theirs.exactly(arguments));
      }
    }
  }

  @Test
  void redisLoadsAWrittenFile() throws IOException {
    try (RdbWriter writer = new RdbWriter(directory.resolve("dump.rdb"), false)) {
      RdbSamples.read(RdbSamples.file("valkey-9.1"), writer);
      writer.finish();
    }
    try (RedisServer redis = RedisServer.start(directory);
        RawRespClient client = redis.raw()) {
      while (client.call("PING").startsWith("-LOADING")) {
        Thread.onSpinWait();
      }
      List<String> keys = keys(client);
      List<String> loaded = describe(client, keys);
      assertThat(client.call("FLUSHALL") + client.call("FUNCTION", "FLUSH")).isEqualTo("+OK+OK");
      fill(client);
      assertThat(keys).hasSameElementsAs(keys(client));
      assertThat(loaded).isEqualTo(describe(client, keys));
    }
  }

  private static void fill(RawRespClient client) {
    List<List<String>> commands = new ArrayList<>(RdbSamples.commands(12));
    commands.add(List.of("SELECT", "0"));
    commands.add(List.of("FUNCTION", "LOAD", LIBRARY));
    assertThat(client.pipeline(commands)).noneMatch(reply -> reply.kind() == '-');
  }

  private static List<String> keys(RawRespClient client) {
    return client.exactly(List.of("KEYS", "*")).items().stream().map(WireReply::text).toList();
  }

  private static void move(RawRespClient from, RawRespClient to, List<String> keys) {
    assertThat(to.call("FLUSHALL")).isEqualTo("+OK");
    for (String key : keys) {
      String payload = from.exactly(List.of("DUMP", key)).text();
      String at = from.exactly(List.of("PEXPIRETIME", key)).text().replace("-1", "0");
      assertThat(to.exactly(List.of("RESTORE", key, at, payload, "ABSTTL")))
          .as(key)
          .hasToString("+OK");
    }
    String libraries = from.exactly(List.of("FUNCTION", "DUMP")).text();
    assertThat(to.exactly(List.of("FUNCTION", "RESTORE", libraries, "FLUSH"))).hasToString("+OK");
  }

  private static List<String> describe(RawRespClient client, List<String> keys) {
    List<List<String>> queries = new ArrayList<>();
    for (String key : keys) {
      queries.addAll(RdbSamples.queries(key, client.exactly(List.of("TYPE", key)).text()));
      queries.add(List.of("PEXPIRETIME", key));
    }
    queries.add(List.of("XREVRANGE", "plainstream", "+", "-"));
    queries.add(List.of("XINFO", "GROUPS", "stream"));
    queries.add(List.of("FCALL", "hi", "0"));
    return queries.stream().map(query -> query + " " + client.exactly(query)).toList();
  }
}
