package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Key;
import dev.memdi.testing.CountingMailbox;
import dev.memdi.testing.SharedClusters;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Ceilings for the bytes that a leader and its follower allocate for one request at a time, and for
 * their actor messages. A third node would merge entries by chance. {@code bench/counts.py --sites}
 * shows where the bytes come from. Its figures are lower: those of one node, with optimised code.
 */
@Tag("cluster")
@Isolated
@Timeout(120)
class RequestCostTest {
  private static final String SETTINGS =
      """
      memdi.cluster { shards = 1, durability = sync }
      memdi.node.data = "%s"
      memdi-dispatcher.threads = 1
      """;

  private static final int REQUESTS = 101;
  private static final String VALUE = "v".repeat(200);
  private static final String LARGE = "v".repeat(100_000);
  private static final String LIMITER =
      "local n = redis.call('incr', KEYS[1])"
          + " if n == 1 then redis.call('expire', KEYS[1], 600) end return n";
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private record Ceiling(String name, List<List<String>> request, long bytes, long messages) {}

  private record Cost(long bytes, long messages) {}

  private static final List<Ceiling> CEILINGS =
      List.of(
          new Ceiling("SET", List.of(List.of("SET", "key", VALUE, "EX", "600")), 44_000, 25),
          new Ceiling(
              "a large SET", List.of(List.of("SET", "large", LARGE, "EX", "600")), 824_000, 32),
          new Ceiling(
              "a large HSET", List.of(List.of("HSET", "hash", "field", LARGE)), 786_000, 32),
          new Ceiling("a large RPUSH", List.of(List.of("RPUSH", "list", LARGE)), 786_000, 32),
          new Ceiling("100 INCRs", pipeline("INCR", "count"), 210_000, 27),
          new Ceiling("100 HSETs", pipeline("HSET", "small", "field", "value"), 338_000, 27),
          new Ceiling("100 HGETs", pipeline("HGET", "small", "field"), 130_000, 0),
          new Ceiling("GET", List.of(List.of("GET", "key")), 1_640, 0),
          new Ceiling("MGET", List.of(List.of("MGET", "key", "key", "key", "none")), 3_750, 0),
          new Ceiling(
              "a limiter's script", List.of(List.of("EVAL", LIMITER, "1", "rate")), 76_000, 32),
          new Ceiling(
              "a session's MULTI",
              List.of(
                  List.of("MULTI"),
                  List.of("HSET", "session", "data", VALUE),
                  List.of("EXPIRE", "session", "600"),
                  List.of("ZADD", "online", "1", "user"),
                  List.of("EXEC")),
              58_000,
              25));

  private static List<List<String>> pipeline(String... words) {
    return Collections.nCopies(100, List.of(words));
  }

  @Test
  void requestsStayBelowTheirCeilings(@TempDir Path data) {
    Set<Thread> ofOthers = Thread.getAllStackTraces().keySet();
    String settings = SharedClusters.STEADY + CountingMailbox.SETTINGS + SETTINGS;
    try (RespNode nodes = RespNode.startAtPorts(2, i -> settings.formatted(data.resolve("" + i)));
        RawRespClient client = nodes.raw(0)) {
      nodes.handOver(Key.utf8("key"), 0);
      SoftAssertions softly = new SoftAssertions();
      for (Ceiling ceiling : CEILINGS) {
        Cost cost = measure(client, ceiling.request(), ofOthers);
        softly
            .assertThat(cost.bytes())
            .as("bytes for " + ceiling.name())
            .isBetween(1L, ceiling.bytes());
        softly
            .assertThat(cost.messages())
            .as("messages for " + ceiling.name())
            .isLessThanOrEqualTo(ceiling.messages());
      }
      softly.assertAll();
      assertThat(CountingMailbox.messages()).isPositive();
    }
  }

  /**
   * Takes the lowest decile, since heartbeats and gossip add to many requests of a slow machine.
   */
  private static Cost measure(
      RawRespClient client, List<List<String>> request, Set<Thread> others) {
    assertThat(client.pipeline(request)).noneMatch(reply -> reply.toString().contains("ERR"));
    long[] threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> !others.contains(thread))
            .mapToLong(Thread::threadId)
            .toArray();
    long[] bytes = new long[REQUESTS];
    long[] messages = new long[REQUESTS];
    Cost before = soFar(threads);
    for (int i = 0; i < REQUESTS; i++) {
      var _ = client.pipeline(request);
      Cost after = soFar(threads);
      bytes[i] = after.bytes() - before.bytes();
      messages[i] = after.messages() - before.messages();
      before = after;
    }
    return new Cost(lowestDecile(bytes), lowestDecile(messages));
  }

  private static Cost soFar(long[] threads) {
    long bytes = Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum();
    return new Cost(bytes, CountingMailbox.messages());
  }

  private static long lowestDecile(long[] values) {
    Arrays.sort(values);
    return values[values.length / 10];
  }
}
