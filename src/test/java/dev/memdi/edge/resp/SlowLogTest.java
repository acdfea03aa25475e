package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The slow log names the command that the others have waited for, at whichever node it ran. */
@Tag("cluster")
@SharesClusters
class SlowLogTest {
  /** Runs for as many rounds as its argument says. */
  private static final String SLOW = "local n = 0 for i = 1, ARGV[1] do n = n + i end return 1";

  private final RespNode nodes = RespNode.sharedThree();

  @BeforeEach
  void configure() {
    configure("8");
  }

  @AfterEach
  void restore() {
    configure("128");
  }

  private void configure(String length) {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("CONFIG", "SET", "slowlog-max-len", length)).isEqualTo("+OK");
    }
    for (int node = 0; node < 3; node++) {
      try (RawRespClient client = nodes.raw(node)) {
        Await.that(
            "the setting holds",
            () -> client.call("CONFIG", "GET", "slowlog-max-len").contains(length));
        assertThat(client.call("SLOWLOG", "RESET")).isEqualTo("+OK");
      }
    }
  }

  private static List<String> log(RawRespClient client, String subcommand) {
    return client.exactly(List.of("SLOWLOG", subcommand, "-1")).items().stream()
        .map(entry ->
            entry.items().get(3).items().stream()
                .map(WireReply::text)
                .collect(Collectors.joining(" ")))
        .toList();
  }

  @Test
  void thoseThatWaitForAScriptDoNotDisplaceIt() {
    List<RawRespClient> victims = Stream.generate(() -> nodes.raw(0)).limit(30).toList();
    try (RawRespClient culprit = nodes.raw(0)) {
      var reply =
          CompletableFuture.supplyAsync(() -> culprit.call("EVAL", SLOW, "1", "k", "30000000"));
      while (!reply.isDone()) {
        victims.forEach(victim -> victim.send("EVAL", "return 1", "1", "k"));
        victims.forEach(victim -> assertThat(victim.read()).isEqualTo(":1"));
      }

      assertThat(reply.join()).isEqualTo(":1");
      assertThat(log(culprit, "GET")).containsOnlyOnce("EVAL " + SLOW + " 1 k 30000000");
      assertThat(log(culprit, "WAITING")).hasSize(8).containsOnly("EVAL return 1 1 k");
    } finally {
      victims.forEach(RawRespClient::close);
    }
  }

  @Test
  void eachNodeNamesTheSlowCommandsAmongThoseOfAPipeline() {
    String padding = "x".repeat(100); // makes the quick commands look larger
    try (RawRespClient client = nodes.raw(0)) {
      client.call(
          "EVAL", "for i = 1, 200000 do redis.call('sadd', KEYS[1], i * 7) end", "1", "{s}all");
    }
    for (int node = 0; node < 3; node++) {
      try (RawRespClient client = nodes.raw(node)) {
        assertNamed(
            client,
            List.of("EVAL", SLOW, "1", "{s}", "20000000"),
            List.of("EVAL", "return 1", "1", "{s}", padding));
        assertNamed(
            client,
            List.of("SORT_RO", "{s}all", "DESC", "LIMIT", "0", "1"),
            List.of("SORT_RO", "{s}" + padding));
        List<String> quickWrite = List.of("SUNIONSTORE", "{s}a", "{s}" + padding);
        assertNamed(client, List.of("SUNIONSTORE", "{s}copy", "{s}all"), quickWrite);
        assertNamed(client, List.of("COPY", "{s}all", "{s}copy", "REPLACE"), quickWrite);
        assertNamed(
            client,
            List.of("SSCAN", "{s}all", "0", "MATCH", "*z*", "COUNT", "999999"),
            List.of("PING"));
      }
    }
  }

  private static void assertNamed(RawRespClient client, List<String> slow, List<String> quick) {
    assertThat(client.call("SLOWLOG", "RESET")).isEqualTo("+OK");

    var _ = client.pipeline(List.of(quick, slow, quick));

    assertThat(log(client, "GET")).containsOnlyOnce(String.join(" ", slow));
    assertThat(log(client, "WAITING")).doesNotContain(String.join(" ", slow));
  }
}
