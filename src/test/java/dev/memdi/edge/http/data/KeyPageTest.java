package dev.memdi.edge.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyPageTest {
  private final Random random = new Random(1);

  /** A page may end before its limit, as it does if values are large. */
  private Result.Page page(List<Result.Entry> all, Optional<Key> after, int limit) {
    List<Result.Entry> rest =
        all.stream().filter(e -> after.isEmpty() || e.key().compareTo(after.get()) > 0).toList();
    int size = Math.min(rest.size(), 1 + random.nextInt(limit));
    return new Result.Page(rest.subList(0, size), size < rest.size());
  }

  private static Result.Entry entry(int key, String value) {
    return new Result.Entry(
        Key.utf8("%02d".formatted(key)), Bytes.utf8(value), new Revision(1), Optional.empty());
  }

  @Test
  void joinedPagesHaveEachKeyOnce() {
    for (int run = 0; run < 300; run++) {
      List<Result.Entry> names = new ArrayList<>();
      List<Result.Entry> values = new ArrayList<>();
      List<Result.Entry> expected = new ArrayList<>();
      for (int key = 0; key < 20; key++) {
        int kind = random.nextInt(3); // a value, a hash, or a hash that a value replaces meanwhile
        names.add(entry(key, kind == 0 ? "" : "hash"));
        if (kind != 1) {
          values.add(entry(key, "value"));
        }
        expected.add(kind == 1 ? names.getLast() : values.getLast());
      }
      int limit = 1 + random.nextInt(6);
      List<Result.Entry> listed = new ArrayList<>();
      Optional<Key> after = Optional.empty();
      do {
        KeyPage page = KeyPage.join(page(names, after, limit), page(values, after, limit), limit);
        assertThat(page.rows()).hasSizeBetween(1, limit);
        page.rows().forEach(row -> listed.add(row.entry()));
        after = page.next();
      } while (after.isPresent());

      assertThat(listed).isEqualTo(expected);
    }
  }
}
