package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A page of a list of keys.
 *
 * @param next the key after which the next page begins; empty on the last page
 */
record KeyPage(List<Row> rows, Optional<Key> next) {
  /**
   * @param hasValue whether the entry has the key's value; if not, it has the key's type
   */
  record Row(Result.Entry entry, boolean hasValue) {
    /** The key without that many bytes of its database's prefix. */
    Bytes name(int hidden) {
      return hidden == 0 ? entry.key().bytes() : entry.key().bytes().from(hidden);
    }

    Bytes type() {
      return hasValue ? Bytes.EMPTY : entry.value();
    }
  }

  static KeyPage of(Result.Page page, boolean hasValues) {
    return new KeyPage(
        page.entries().stream().map(entry -> new Row(entry, hasValues)).toList(),
        page.resumeAfter());
  }

  /**
   * Joins the hashes and sets of one page with the values of another that begins at the same key.
   * The result ends where the shorter one does, so that it skips no key.
   *
   * @param values read after {@code names}, so a value that has replaced a hash since is in both
   */
  static KeyPage join(Result.Page names, Result.Page values, int limit) {
    TreeMap<Key, Row> all = new TreeMap<>();
    for (Result.Entry name : names.entries()) {
      if (!name.value().isEmpty()) {
        all.put(name.key(), new Row(name, false));
      }
    }
    values.entries().forEach(entry -> all.put(entry.key(), new Row(entry, true)));
    Optional<Key> end =
        Stream.of(names.resumeAfter(), values.resumeAfter())
            .flatMap(Optional::stream)
            .min(Key::compareTo);
    List<Row> rows = List.copyOf((end.isPresent() ? all.headMap(end.get(), true) : all).values());
    return rows.size() > limit
        ? new KeyPage(rows.subList(0, limit), Optional.of(rows.get(limit - 1).entry().key()))
        : new KeyPage(rows, end);
  }
}
