package dev.memdi.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"a\n\nü\n", "a\r\n\r\nü\r\n", "a\r\rü\r", "\uFEFFa\r\n\nü"})
  void lineEndsAndByteOrderMarkMakeNoDifference(String text) throws IOException {
    var input = new TextFile.Lines(new ByteArrayInputStream(text.getBytes(UTF_8)));
    List<String> lines = new ArrayList<>();
    for (String line = input.next(); line != null; line = input.next()) {
      lines.add(input.number() + " " + line);
    }

    assertThat(lines).containsExactly("1 a", "2 ", "3 ü");
    assertThat(TextFile.decode(text.getBytes(UTF_8), "f")).matches("a\r?\n\r?\nü(\r?\n)?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
  void utf16IsRefusedWithOrWithoutItsMark(String encoding, @TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("f"), "set a b", Charset.forName(encoding));

    assertThatThrownBy(() -> TextFile.read(file))
        .hasMessage(file + " is not UTF-8 text: save the file as UTF-8");
  }

  @Test
  void linesBeforeAnInvalidOneAreRead() throws IOException {
    var input = new TextFile.Lines(new ByteArrayInputStream("a\r\nMüller".getBytes(ISO_8859_1)));

    assertThat(input.next()).isEqualTo("a");
    assertThatThrownBy(input::next).hasMessageStartingWith("line 2 of standard input is not UTF-8");
  }
}
