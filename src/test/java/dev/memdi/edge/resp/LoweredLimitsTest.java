package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random transactions and pipelines, at a node whose limits are lowered at random. */
@Tag("cluster")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoweredLimitsTest {
  /** {@code @} ends a key, {@code %} is a value, and {@code #} a number of up to four digits. */
  private static final List<String> COMMANDS =
      """
      INCR n@
      INCR s@
      SET s@ %
      SET k% 1
      MSET s@ % s@ %
      APPEND s@ %
      SETRANGE s@ # x
      SETBIT s@ #0 1
      GET s@
      GETDEL s@
      GETSET s@ %
      MGET s@ s@ s@
      COPY s@ s@ REPLACE
      RPUSH l@ % % % %
      RPUSH l@ % % % %
      LPOP l@ 2
      LRANGE l@ 0 -1
      LMOVE l@ l@ LEFT RIGHT
      RENAME l@ l@
      HSET h@ # % # %
      HGETALL h@
      COPY h@ h@ REPLACE
      ZADD z@ # % # %
      ZUNIONSTORE z@ 2 z@ z@
      DEL l@ h@ z@
      EVAL "redis.call('incr', 'n@') return redis.pcall('lrange', 'l@', 0, -1)" 0
      EVAL "redis.call('incr', KEYS[1]) for i = 1, #00 do end return 1" 1 n@
      """
          .lines()
          .toList();

  private static final List<String> STATE =
      IntStream.range(0, 3)
          .boxed()
          .flatMap(tag ->
              Stream.of(
                      "GET n@", "GET s@", "LLEN l@", "LINDEX l@ 0", "HLEN h@", "ZCARD z@", "DBSIZE")
                  .map(read -> read.replace("@", "{" + tag + "}")))
          .toList();

  private static final Pattern PLACEHOLDER = Pattern.compile("[@%#]");

  @AutoClose private final RespNode generous = RespNode.start(1, "memdi.limits.key = 64KiB");

  static LongStream seeds() {
    return LongStream.range(0, TestProfile.size(1, 4)).map(i -> TestProfile.firstSeed() + i);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void limitRefusesAWholeTransactionButOnlyOneCommandOfAPipeline(long seed) {
    Random random = new Random(seed);
    int value = random.nextInt(2048, 3000);
    int pending = value * random.nextInt(3, 6);
    String limits =
        """
        memdi.limits { key = %d, value = %d, session-pending-bytes = %d }
        memdi.node.resp.in-flight-bytes = %d
        memdi.scripts.max-steps = %d
        """
            .formatted(
                random.nextInt(16, 500),
                value,
                pending,
                pending / 2,
                random.nextInt(100_000, 200_000));
    try (RespNode node = RespNode.start(1, limits);
        RawRespClient limited = node.raw(0);
        RawRespClient oneByOne = node.raw(0);
        RawRespClient unlimited = generous.raw(0)) {
      unlimited.call("FLUSHALL");
      compareTransactions(limited, unlimited, random);
      limited.call("SELECT", "1");
      oneByOne.call("SELECT", "2");
      comparePipelines(limited, oneByOne, random);
    }
  }

  @Test
  void transactionAboveTheMemoryForClientsDoesNotWaitForItself() {
    String large = "v".repeat(500_000);
    try (RespNode node = RespNode.start(1, "memdi.node.client-memory = 1MiB");
        RawRespClient client = node.raw(0)) {
      client.call("SET", "large", large);
      client.call("MULTI");
      IntStream.range(0, 3).forEach(i -> client.call("SET", "k" + i, large));
      client.call("GET", "large");
      assertThat(client.call("EXEC").replace(large, "large")).isEqualTo("[+OK, +OK, +OK, large]");

      pipeline(
          client,
          IntStream.range(0, 900).mapToObj(i -> "SET " + "k".repeat(900) + i + " 1").toList());
      assertThat(pipeline(client, List.of("MULTI", "KEYS *", "GET large", "EXEC")).getLast())
          .hasSizeGreaterThan(900 * 900 + large.length());
    }
  }

  private static void compareTransactions(
      RawRespClient limited, RawRespClient unlimited, Random random) {
    int discarded = 0;
    for (int round = 0; round < 200; round++) {
      List<String> commands = new ArrayList<>(commands(1 + random.nextInt(6), random));
      commands.addFirst("MULTI");
      commands.add("EXEC");
      String reply = pipeline(limited, commands).getLast();
      if (reply.startsWith("-EXECABORT")) {
        discarded++;
      } else {
        assertThat(reply).as("%s", commands).isEqualTo(pipeline(unlimited, commands).getLast());
      }
      assertThat(pipeline(limited, STATE)).as("%s", commands).isEqualTo(pipeline(unlimited, STATE));
    }
    assertThat(discarded).isBetween(5, 195);
  }

  private static void comparePipelines(
      RawRespClient together, RawRespClient oneByOne, Random random) {
    for (int round = 0; round < 20; round++) {
      List<String> commands = commands(30, random);
      List<String> replies = pipeline(together, commands);
      for (int i = 0; i < commands.size(); i++) {
        String alone = pipeline(oneByOne, commands.subList(i, i + 1)).getFirst();
        if (alone.startsWith("-ERR the transaction of")
            && !replies.get(i).startsWith("-")
            && isReplacedLater(commands, i)) {
          together.call("FLUSHDB"); // the databases differ now
          oneByOne.call("FLUSHDB");
          break;
        }
        assertThat(code(replies.get(i)))
            .as("%.80s: %s in a pipeline, %s alone", commands.get(i), replies.get(i), alone)
            .isEqualTo(code(alone));
      }
    }
  }

  /**
   * Whether a later command deletes or replaces a union. Their common commit then lacks the union,
   * so it may fit a message although the union alone does not.
   */
  private static boolean isReplacedLater(List<String> commands, int at) {
    if (!commands.get(at).startsWith("ZUNIONSTORE")) {
      return false;
    }
    String key = commands.get(at).split(" ")[1];
    return commands.stream()
        .skip(at + 1L)
        .anyMatch(later ->
            later.startsWith("ZUNIONSTORE " + key)
                || (later.startsWith("DEL") && later.endsWith(key)));
  }

  /** The text of an error may have a size, or the key's database. */
  private static String code(String reply) {
    return reply.startsWith("-") ? reply.substring(0, reply.indexOf(' ')) : reply;
  }

  /** Half of the lists stay in one shard. */
  private static List<String> commands(int count, Random random) {
    int tags = random.nextBoolean() ? 1 : 3;
    return random
        .ints(count, 0, COMMANDS.size())
        .mapToObj(at ->
            PLACEHOLDER
                .matcher(COMMANDS.get(at))
                .replaceAll(found ->
                    switch (found.group()) {
                      case "@" -> "{" + random.nextInt(tags) + "}";
                      case "%" -> "v".repeat(1 + random.nextInt(1 << random.nextInt(7, 12)));
                      default -> Integer.toString(1 + random.nextInt(3000));
                    }))
        .toList();
  }

  private static List<String> pipeline(RawRespClient client, List<String> commands) {
    client.write(String.join("\r\n", commands) + "\r\n");
    return commands.stream().map(_ -> client.read()).toList();
  }
}
