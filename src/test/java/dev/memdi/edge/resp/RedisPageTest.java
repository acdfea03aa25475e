package dev.memdi.edge.resp;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.documents.ShellPage;
import dev.memdi.edge.resp.command.StandardCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * docs/redis.md lists the commands that there are, and its examples answer as it says. With {@code
 * -Ddocs.rewrite=true} both are written there instead.
 */
@Tag("cluster")
@Tag("long")
class RedisPageTest {
  private static final Path PAGE = Path.of("docs", "redis.md");
  private static final String GENERATED =
      "<!-- generated: from here on from the table of commands -->\n";

  @Test
  void thePageListsTheCommandsThatThereAre() throws IOException {
    String page = Files.readString(PAGE);
    String listed = page.substring(0, page.indexOf(GENERATED)) + GENERATED + commands();
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, listed);
    } else {
      assertThat(page).isEqualTo(listed);
    }
  }

  private static String commands() {
    StringBuilder table =
        new StringBuilder(
            "\n| command | needs | group | categories | what it does |\n|---|---|---|---|---|\n");
    CommandTable all = StandardCommands.table();
    for (Command command : all.all()) {
      boolean onlyParent = !all.subcommands(command).isEmpty() && !command.takes(1);
      if (!onlyParent) {
        table
            .append("| `")
            .append(command.name().toUpperCase(Locale.ROOT).replace('|', ' '))
            .append("` | ")
            .append(command.needs().name().toLowerCase(Locale.ROOT))
            .append(" | ")
            .append(command.group())
            .append(" | ")
            .append(command.categories().stream().map(Category::text).collect(joining(" ")))
            .append(" | ")
            .append(command.summary())
            .append(" |\n");
      }
    }
    return table.toString();
  }

  @Test
  void theExamplesAnswerAsThePageSays() throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-cli"), "there is no redis-cli here");
    try (RespNode open = RespNode.start(1);
        GuardedRespNode guarded = new GuardedRespNode()) {
      guarded.access().with("shop", "mdi_EXAMPLE", "read,write default/orders:");
      ShellPage.compare(
          PAGE, (command, _) -> run(command, isForUsers(command) ? guarded.port() : open.port(0)));
    }
  }

  private static boolean isForUsers(String command) {
    return command.startsWith("REDISCLI_AUTH=") || command.contains("orders:");
  }

  /** What redis-cli says to a person: a pipe would have it leave out what kind of answer it is. */
  private static String run(String command, int port) throws Exception {
    String here =
        command.replace("redis-cli -p 6379", "redis-cli --no-raw -h 127.0.0.1 -p " + port);
    return ShellPage.run(here).lines().filter(line -> !line.isBlank()).collect(joining("\n"));
  }
}
