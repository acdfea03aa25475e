package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node runs the pipeline of a client that has left without reading, in order and only once. */
@Tag("cluster")
@SharesClusters
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DepartedClientsTest {
  private static final List<String> WITHOUT_EFFECT =
      List.of(
          "PING",
          "SELECT 0",
          "HELLO 3",
          "HELLO 2",
          "AUTH default any",
          "WAIT 0 0",
          "WAIT 9 1",
          "CLIENT ID",
          "CLIENT REPLY SKIP\r\nPING",
          "CLIENT NO-EVICT ON",
          "INFO server",
          "NOSUCHCOMMAND",
          "MGET @a @b @c",
          "LRANGE @log 0 -1",
          "SET @a 1\r\nSET @b 2",
          "SCAN 0 MATCH @* COUNT 10",
          "SUBSCRIBE @own\r\nUNSUBSCRIBE",
          "LPOP @jobs",
          "RPOP @jobs 2",
          "BLPOP @none @jobs 0",
          "MULTI\r\nRPUSH @log discarded\r\nDISCARD",
          "SELECT 1\r\nDEL @log\r\nSELECT 0",
          "WATCH @a\r\nSET @a 2\r\nMULTI\r\nRPUSH @log watched\r\nEXEC");

  /** Each appends the number {@code #} to the log. */
  private static final List<String> APPENDS =
      List.of(
          "RPUSH @log #",
          "MULTI\r\nINCR @b\r\nRPUSH @log #\r\nEXEC",
          "WATCH @c\r\nMULTI\r\nRPUSH @log #\r\nEXEC",
          "EVAL \"return redis.call('RPUSH', KEYS[1], ARGV[1])\" 1 @log #",
          "RPUSH @moved #\r\nBLMOVE @moved @log LEFT RIGHT 0",
          "CLIENT REPLY OFF\r\nRPUSH @log # popped\r\nRPOP @log\r\nCLIENT REPLY ON");

  /** Nothing behind these takes effect. */
  private static final List<String> ENDS =
      List.of("QUIT", "*1\r\n?", "MULTI", "BLPOP @none 0", "*3\r\n$100\r\n");

  private static final int STEPS = 30;

  RespNode nodes;

  RespNode start() {
    return RespNode.sharedThree();
  }

  @BeforeAll
  void startNodes() {
    nodes = start();
  }

  @AfterAll
  void stopNodes() {
    nodes.close();
  }

  static LongStream seeds() {
    return LongStream.range(0, TestProfile.count(30, 300)).map(n -> TestProfile.firstSeed() + n);
  }

  private static final class Pipeline {
    final List<String> commands = new ArrayList<>(List.of("CLIENT SETNAME @", "RPUSH @log first"));
    final List<String> log = new ArrayList<>(List.of("first"));
    final List<String> messages = new ArrayList<>();

    Pipeline(Random random) {
      for (int step = random.nextInt(STEPS); step >= 0; step--) {
        String number = String.valueOf(step);
        switch (random.nextInt(5)) {
          case 0, 1 -> commands.add(any(WITHOUT_EFFECT, random));
          case 2 -> {
            commands.add("PUBLISH @news " + number);
            messages.add(number);
          }
          default -> {
            commands.add(any(APPENDS, random).replace("#", number));
            log.add(number);
          }
        }
      }
      if (random.nextBoolean()) {
        commands.addAll(List.of(any(ENDS, random), "RPUSH @log late"));
      }
    }

    private static String any(List<String> choices, Random random) {
      return choices.get(random.nextInt(choices.size()));
    }
  }

  /** A crowd could otherwise leave minutes of work behind that has no effect. */
  @Test
  void searchesThatNobodyCanReadAreSkipped() {
    String own = UUID.randomUUID() + ":";
    try (RawRespClient observer = nodes.raw(0)) {
      observer.call("FT.CREATE", own, "PREFIX", "1", own, "SCHEMA", "text", "TEXT");
      RawRespClient client = nodes.raw(0);
      client.write("FT.SEARCH @ *\r\nINCR @runs\r\n".replace("@", own).repeat(100));
      client.leave(false);

      Await.value("the writes", () -> observer.call("GET", own + "runs"), "100"::equals);
      assertThat(observer.call("FT.DROPINDEX", own)).isEqualTo("+OK");
      assertThat(observer.call("INFO", "commandstats"))
          .containsPattern("cmdstat_ft.search:.*failed_calls=\\d\\d");
      observer.call("DEL", own + "runs");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allThatHasArrivedRuns(long seed) {
    Random random = new Random(new Random(seed).nextLong());
    Pipeline pipeline = new Pipeline(random);
    String own = UUID.randomUUID() + ":";
    int node = random.nextInt(3);
    try (RawRespClient observer = nodes.raw(node);
        RawRespClient subscriber = nodes.raw(random.nextInt(3))) {
      subscriber.call("SUBSCRIBE", own + "news");
      for (int job = 0; job <= 2 * STEPS; job += 4) {
        observer.call("RPUSH", own + "jobs", "a" + job, "b" + job, "c" + job, "d" + job);
      }
      String jobs = observer.call("LRANGE", own + "jobs", "0", "-1");

      RawRespClient client = nodes.raw(node);
      client.write((String.join("\r\n", pipeline.commands) + "\r\n").replace("@", own));
      client.leave(random.nextBoolean());

      Await.that("it has begun", () -> observer.call("EXISTS", own + "log").equals(":1"));
      Await.that("it has ended", () -> !observer.call("CLIENT", "LIST").contains("name=" + own));
      assertThat(observer.call("LRANGE", own + "log", "0", "-1"))
          .as("after %s", pipeline.commands)
          .isEqualTo(pipeline.log.toString());
      for (String message : pipeline.messages) {
        assertThat(subscriber.read()).endsWith(" " + message + "]");
      }
      Await.value("the jobs", () -> observer.call("LRANGE", own + "jobs", "0", "-1"), jobs::equals);
      observer.call("RPUSH", own + "none", "job");
      assertThat(observer.call("LPOP", own + "none")).isEqualTo("job");
      observer.call("DEL", own + "log", own + "jobs", own + "a", own + "b");
    }
  }
}
