package dev.memdi.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cli.terminal.Confirmation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandHighlighterTest {
  private static final Map<String, List<String>> COMMANDS =
      Map.of("set", List.of("KEY", "VALUE"), "status", List.of());

  private static String shown(String line, boolean colours) throws IOException {
    try (DumbTerminal terminal =
        new DumbTerminal(InputStream.nullInputStream(), OutputStream.nullOutputStream())) {
      LineReader reader = LineReaderBuilder.builder().terminal(terminal).build();
      return new CommandHighlighter(COMMANDS, colours).highlight(reader, line).toAnsi();
    }
  }

  /** A dash is what the reader drops. */
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "set,                  - KEY VALUE",
        "\"set \",             KEY VALUE",
        "set col,              - VALUE",
        "set my-key,           VALUE",
        "\"set color \",       VALUE",
        "set color blue,       \"\"",
        "\"set color blue \",  \"\"",
        "status,               \"\"",
        "sett,                 \"\""
      })
  void theArgumentsThatAreMissingAreNamed(String line, String hint) {
    assertThat(new CommandHighlighter(COMMANDS, true).hint(line)).isEqualTo(hint);
  }

  @Test
  void aCommandThatDoesNotExistIsRed() throws Exception {
    assertThat(shown("sett color", true)).contains("\u001b[31msett");
    assertThat(shown("set color", true)).contains("\u001b[1mset").doesNotContain("31m");
    assertThat(shown("se", true)).isEqualTo("se");
    assertThat(shown("sett color", false)).isEqualTo("sett color");
  }

  @Test
  void onlyConsentIsConsent() {
    assertThat(List.of("y", " YES ")).allMatch(Confirmation::isConsent);
    assertThat(List.of("", "n", "yess")).noneMatch(Confirmation::isConsent);
    assertThat(Confirmation.isConsent(null)).isFalse();
  }
}
