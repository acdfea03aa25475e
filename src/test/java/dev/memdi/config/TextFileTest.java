package dev.memdi.config;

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
  private static List<String> lines(byte[] bytes) throws IOException {
    TextFile file = new TextFile(new ByteArrayInputStream(bytes));
    List<String> lines = new ArrayList<>();
    for (var line = file.nextLine(); line.isPresent(); line = file.nextLine()) {
      lines.add(file.lineNumber() + " " + line.get());
    }
    return lines;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\n\nü\n", "a\r\n\r\nü\r\n", "a\r\rü\r", "\uFEFFa\r\n\nü"})
  void lineEndsAndByteOrderMarkMakeNoDifference(String text) throws IOException {
    assertThat(lines(text.getBytes(UTF_8))).containsExactly("1 a", "2 ", "3 ü");
    assertThat(TextFile.decode(text.getBytes(UTF_8))).matches("a\r?\n\r?\nü(\r?\n)?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
  void utf16IsRefusedWithOrWithoutItsMark(String encoding) {
    for (String text : List.of("set a b", "\r\nset a b")) {
      assertThatThrownBy(() -> lines(text.getBytes(Charset.forName(encoding))))
          .hasMessage("is in UTF-16; save it as UTF-8");
    }
  }

  @Test
  void lineInAnotherEncodingIsNamed(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(folder.resolve("f"), "a\r\nMüller", Charset.forName("windows-1252"));

    assertThatThrownBy(() -> TextFile.read(file))
        .hasMessage(file + ": line 2 is not valid UTF-8; save the file as UTF-8");
  }
}
