package dev.memdi.store.load;

import dev.memdi.api.Bytes;
import dev.memdi.table.StoredValue;

/** Encodes loads for the tests of other packages. */
public final class Loads {
  private Loads() {}

  public static Bytes of(StoredValue stored) {
    LoadPage page = new LoadPage(0, _ -> {});
    page.putKey(LoadPage.REPLACE_KEY, stored.key(), stored);
    return page.take();
  }
}
