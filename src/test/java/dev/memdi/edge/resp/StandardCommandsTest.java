package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import org.junit.jupiter.api.Test;

class StandardCommandsTest {
  private final CommandTable commands = StandardCommands.table();

  @Test
  void everyCommandHasASummary() {
    assertThat(commands.all())
        .allSatisfy(command -> assertThat(command.summary()).as(command.name()).isNotBlank());
  }

  @Test
  void everySummaryBelongsToACommand() {
    assertThat(StandardCommands.summaries().stringPropertyNames())
        .isSubsetOf(commands.all().stream().map(Command::name).toList());
  }
}
