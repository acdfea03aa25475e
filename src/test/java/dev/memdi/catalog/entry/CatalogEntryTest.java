package dev.memdi.catalog.entry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class CatalogEntryTest {
  @Property(tries = 200)
  void anyValueIsReadAsItWasWritten(@ForAll String value) {
    String text = new String(value.getBytes(UTF_8), UTF_8); // without halves of characters
    CatalogEntry entry = CatalogEntry.EMPTY.with("target", text).with("node", "n1");

    assertThat(CatalogEntry.parse(entry.toBytes())).isEqualTo(entry);
  }

  @Test
  void aFieldOfALaterVersionStaysWhenAnotherOneChanges() {
    CatalogEntry later = CatalogEntry.parse(Bytes.utf8("state=in\nzone=east\nno field\n=\n"));

    assertThat(later.with("state", "gone").toBytes().utf8()).isEqualTo("state=gone\nzone=east\n");
  }
}
