package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** The positions of properties in rows. Each {@code GROUPBY} starts new ones. */
final class Columns {
  private final Map<Bytes, Integer> named = new LinkedHashMap<>();
  private int width;

  /** A redefined name gets a new column, since earlier steps read the old one. */
  int define(Bytes name) {
    named.put(name, width);
    return width++;
  }

  int defineUnnamed() {
    return width++;
  }

  /** In the order of the reply. */
  Map<Bytes, Integer> named() {
    return named;
  }

  Datum[] newRow() {
    Datum[] row = new Datum[width];
    Arrays.fill(row, Datum.None.MISSING);
    return row;
  }
}
