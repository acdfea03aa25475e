package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.DocumentException;
import dev.memdi.document.ParsedJson;
import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonEncodingTest {
  @ParameterizedTest
  @CsvSource({
    "UTF-8, true, byte order mark",
    "UTF-16LE, true, UTF-16",
    "UTF-16BE, true, UTF-16",
    "UTF-16LE, false, UTF-16",
    "UTF-16BE, false, UTF-16"
  })
  void errorNamesTheEncoding(Charset charset, boolean hasMark, String cause) {
    Bytes text = Bytes.wrap(((hasMark ? "\uFEFF" : "") + "{\"a\":1}").getBytes(charset));
    assertThatThrownBy(() -> ParsedJson.of(text, DocumentBudget.UNLIMITED))
        .isInstanceOf(DocumentException.class)
        .hasMessageContaining(cause);
  }
}
