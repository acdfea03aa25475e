package dev.memdi.edge.resp.dispatch;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.StandardCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * docs/redis-commands.md lists the commands that there are. With {@code -Ddocs.rewrite=true} they
 * are written there instead.
 */
class RedisPageTest {
  private static final Path PAGE = Path.of("docs", "redis-commands.md");
  private static final String GENERATED =
      "<!-- generated: from here on from the table of commands -->\n";

  @Test
  void pageListsAllCommands() throws IOException {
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
}
