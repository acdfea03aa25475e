package dev.memdi.store.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class LoadPageTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes VALUE = Bytes.utf8("v");

  /** Logs store loads, so later releases must read these bytes. */
  @Test
  void eachKindOfRowKeepsItsBytes() {
    LoadPage page = new LoadPage(-50, _ -> {});
    page.putKey(LoadPage.REPLACE_KEY, KEY, StoredValue.of(KEY, VALUE, 7, 9));
    page.putKey(
        LoadPage.UPDATE_KEY,
        KEY,
        StoredValue.collection(KEY, CollectionType.HASH, 5, 7, StoredValue.NO_DEADLINE));
    page.putElement(StoredValue.of(element("a"), VALUE, 0, StoredValue.NO_DEADLINE));
    page.removeElement(element("b"));
    page.removeRange(element("c"), element("d"));
    page.removeKey(KEY);
    page.putKey(
        LoadPage.RAISE_SCRIPT_TIME, KEY, StoredValue.of(KEY, VALUE, 7, StoredValue.NO_DEADLINE));

    assertThat(HexFormat.of().formatHex(page.take().array()))
        .isEqualToIgnoringWhitespace(
            """
            63
            01 016b 04 01071276
            02 016b 0b 0207010000000000000005
            04 020061 0176
            05 020062
            06 020063 020064
            03 016b
            07 016b 03 000776
            """);
  }

  private static Bytes element(String name) {
    return Bytes.wrap(Elements.key(5, Elements.MAIN, Bytes.utf8(name)));
  }
}
