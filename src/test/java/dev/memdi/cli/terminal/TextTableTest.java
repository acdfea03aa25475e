package dev.memdi.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class TextTableTest {
  @Test
  void columnsAreAsWideAsTheirWidestCell() {
    TextTable table = new TextTable("NODE", "USED", "ZONE");
    table.add("a", 12, "");
    table.add("node-10", 3, "east\u001b[31m\n\u009b\u202e");
    StringWriter printed = new StringWriter();
    table.print(new PrintWriter(printed, true));

    assertThat(printed.toString())
        .isEqualTo(
            """
            NODE     USED  ZONE
            a        12    -
            node-10  3     east?[31m???
            """);
  }
}
