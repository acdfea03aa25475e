package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.SourceDocument;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limit for the tags of a document, of which docs/search.md gives an example. */
class TagLimitTest {
  /** The rest is for the document itself. */
  private static final int LIMIT = (32 << 20) - 1024;

  @ParameterizedTest
  @CsvSource({
    "HASH, f TAG, 6, 0",
    "HASH, f TAG, 100, 0",
    "HASH, f TAG, 30000, 0",
    "JSON, $[*] AS f TAG, 76, 0",
    "JSON, $[*] AS f TAG SEPARATOR ;, 100, 128"
  })
  void documentAtTheLimitIsIndexed(String type, String schema, int length, int surcharge) {
    int count = LIMIT / (Math.max(length + 161, 2 * length + 85) + surcharge);
    boolean isJson = type.equals("JSON");
    var tags = isJson ? new StringJoiner("\",\"", "[\"", "\"]") : new StringJoiner(",");
    String padding = "x".repeat(length - 6);
    for (int i = 0; i < count; i++) {
      tags.add(padding + (100_000 + i));
    }
    Bytes text = Bytes.utf8(tags.toString());
    var source = isJson ? SourceDocument.json(text) : SourceDocument.hash(_ -> text);

    try (var fixture = new IndexFixture(IndexFactory.serial(), "ON " + type, schema)) {
      fixture.index.put(Key.utf8("d"), 1, new DocumentReader(fixture.definition).values(source));

      assertThat(fixture.index.lastError()).isEmpty();
      assertThat(fixture.keys("@f:{" + padding + (99_999 + count) + "}")).containsExactly("d");
    }
  }
}
