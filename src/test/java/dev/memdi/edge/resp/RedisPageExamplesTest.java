package dev.memdi.edge.resp;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.documents.ShellPage;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The examples of the pages for Redis clients answer as shown. With {@code -Ddocs.rewrite=true} the
 * answers are written there instead.
 */
@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class RedisPageExamplesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.md",
        "redis-types.md",
        "json.md",
        "search.md",
        "redis-messages.md",
        "redis-cluster.md",
        "scripts.md",
        "transactions.md"
      })
  void theExamplesAnswerAsThePageSays(String page) throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-cli"), "there is no redis-cli here");
    try (RespNode open = RespNode.start(1)) {
      GuardedRespNode guarded = new GuardedRespNode();
      guarded.access().with("shop", "mdi_EXAMPLE", "read,write default/orders:");
      ShellPage.compare(
          Path.of("docs", page),
          (command, _) -> run(command, isForUsers(command) ? guarded.port() : open.port(0)));
    }
  }

  private static boolean isForUsers(String command) {
    return command.startsWith("REDISCLI_AUTH=") || command.contains("orders:");
  }

  /** What redis-cli says to a person: a pipe would have it leave out what kind of answer it is. */
  private static String run(String command, int port) throws Exception {
    String here =
        command.replaceAll("redis-cli -p \\d+", "redis-cli --no-raw -h 127.0.0.1 -p " + port);
    return ShellPage.run(here).lines().filter(line -> !line.isBlank()).collect(joining("\n"));
  }
}
