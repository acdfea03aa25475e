package dev.memdi.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.terminal.TerminalText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is typed arrives as it is, and what is shown is safe and can be typed again. */
class CommandWordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          C:\\temp\\new              | C:\\temp\\new
          C:\\temp\\                 | C:\\temp\\
          "C:\\my temp\\"            | C:\\my temp\\
          '\\\\server\\share'        | \\\\server\\share
          \\\\server\\share          | \\\\server\\share
          {"a":"x\\\\y"}             | {"a":"x\\\\y"}
          '{"a":"x\\"y\\n"}'         | {"a":"x\\"y\\n"}
          {"a":"x \\" y"}            | {"a":"x \\" y"}
          "Hello!!"                  | Hello!!
          it's                       | it's
          5"                         | 5"
          $HOME~*#                   | $HOME~*#
          "say \\"hi\\" now"         | say "hi" now
          $'\\xc3\\xbc\\u20ac\\'\\\\' | ü€'\\
          """)
  void wordIsNotExpanded(String typed, String word) {
    CommandWords words = new CommandWords(" set  k " + typed + " ");

    assertThat(words.problem()).isEmpty();
    assertThat(words.words()).containsExactly("set", "k", word);
  }

  /** Files of commands for 0.1.0 have such words, and that release stored these texts. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "a\\\\b"                     | a\\b
          "C:\\\\dir\\\\"              | C:\\dir\\
          "{\\"a\\":\\"x\\\\ny\\"}"    | {"a":"x\\ny"}
          "a\\nb"                      | a\\nb
          'a\\\\b'                     | a\\\\b
          'it\\'s'                     | it's
          a\\ b                        | a b
          C:\\\\temp\\\\new            | C:\\temp\\new
          it\\'s                       | it's
          {\\"a\\":1}                  | {"a":1}
          """)
  void escapesOfEarlierFilesKeepTheirMeaning(String typed, String word) {
    CommandWords words = new CommandWords("set " + typed + " " + typed);

    assertThat(words.problem()).isEmpty();
    assertThat(words.words()).containsExactly("set", word, word);
  }

  @Test
  void longWordNeedsNoDeepStack() {
    assertThat(new CommandWords("a\\ ".repeat(100_000)).word()).hasSize(200_000);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          set k 'open           | not closed
          set k $'open\\'       | not closed
          set k 'a'b            | after its closing quote
          set "C:\\a\\" "b"     | after its closing quote
          del C:\\my\\ key      | join two words
          set k $'\\q'          | the escapes
          set k $'\\x4'         | the escapes
          set k $'\\udc80'      | the escapes
          """)
  void lineThatCouldBeMisreadIsRefused(String line, String why) {
    assertThat(new CommandWords(line).problem().orElseThrow()).contains(why);
  }

  @Test
  void anyBytesAreShownSafelyAndReadBack() {
    int[] letters =
        "a '\"\\$x41ü😀\uD83D\uDC80\n\u001b\u007f\u009b\u202e\u2028\u3000\udcff\udcc3\udc9b"
            .codePoints()
            .toArray();
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      StringBuilder built = new StringBuilder();
      random
          .ints(random.nextInt(6), 0, letters.length)
          .forEach(n -> built.appendCodePoint(letters[n]));
      byte[] bytes = TerminalText.encode(built.toString());
      String text = TerminalText.decode(bytes);
      String shown = TerminalText.word(text);

      assertThat(shown + TerminalText.line(text) + TerminalText.masked(text) + Bytes.wrap(bytes))
          .doesNotContainPattern("[\\x00-\\x1f\\x7f-\\x9f\\u202e\\u2028\\p{Cs}]");
      CommandWords read = new CommandWords(shown + " " + shown);
      assertThat(read.problem()).as(shown).isEmpty();
      assertThat(read.words()).as(shown).hasSize(2);
      assertThat(TerminalText.encode(read.word())).as(shown).isEqualTo(bytes);
    }
  }

  @Test
  void messagesShowKeysWithUmlautsAsText() {
    assertThat(Bytes.utf8("größe")).hasToString("größe");
    assertThat(Bytes.utf8("a" + "ü".repeat(40))).hasToString("a" + "ü".repeat(31) + "… (81 bytes)");
    assertThat(Bytes.wrap(new byte[] {'a', (byte) 0xC3})).hasToString("0x61c3");
  }

  @Test
  void guardedJsonKeepsItsMeaning() throws Exception {
    String json = "{\"a\":\"\u009b\u202e\u007fü\"}";
    StringWriter printed = new StringWriter();
    TerminalText.guarded(new PrintWriter(printed)).println(json);

    assertThat(printed.toString()).isEqualTo("{\"a\":\"\\u009b\\u202e\\u007fü\"}\n");
    assertThat(ClusterCommand.parse(printed.toString())).isEqualTo(ClusterCommand.parse(json));
  }
}
