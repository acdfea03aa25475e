package dev.memdi.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SourceDocument;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentFilterTest {
  private static final Key KEY = Key.utf8("k");

  private static DocumentFilter filter(String expression) {
    var definition =
        IndexDefinition.parse(
            Stream.of("i", "FILTER", expression, "SCHEMA", "t", "TAG").map(Bytes::utf8).toList());
    return new DocumentFilter(definition, new DocumentReader(definition));
  }

  private static SourceDocument withEachField(int bytes) {
    return SourceDocument.hash(_ -> Bytes.utf8("x".repeat(bytes)));
  }

  /** A comparison at each position would take hours. */
  @Test
  void longPartIsFoundInALongText() {
    DocumentFilter filter = filter("contains(@a, substr(@a, 0, 2000000))");

    assertThat(filter.admits(KEY, withEachField(4_000_000))).isTrue();
    assertThat(filter.bytesUsed()).isGreaterThan(4_000_000);
  }

  @Test
  void tooLongValuesFailOnlyTheirDocument() {
    DocumentFilter filter = filter("@a == @b && @c == @d");

    assertThatThrownBy(() -> filter.admits(KEY, withEachField(7 << 20)))
        .hasMessageContaining("FILTER");
    assertThat(filter.admits(KEY, withEachField(5 << 20))).isTrue();
  }
}
