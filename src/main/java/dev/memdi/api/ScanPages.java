package dev.memdi.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Reads a scan in pages that grow once it is long. A scan follows the order of the names, so
 * writers that add a page of higher names after each page would otherwise stay ahead for ever.
 */
@Internal
public final class ScanPages<T> {
  private static final int STEADY_PAGES = 32;

  /** Low enough that a scan of millions of keys still has pages that Lua can unpack. */
  private static final int GROWTH = 2;

  private final int first;
  private final BiPredicate<Optional<T>, List<T>> request;
  private Optional<T> last = Optional.empty();
  private boolean more = true;
  private long pages;

  /**
   * @param request adds up to {@code first} items that follow the given one to the list, and
   *     returns whether there are more. A node bounds that number, so a larger page takes several
   */
  public ScanPages(int first, BiPredicate<Optional<T>, List<T>> request) {
    this.first = first;
    this.request = request;
  }

  public static ScanPages<Result.Entry> ofKeys(
      int first, Function<Optional<Key>, Result.Page> request) {
    return new ScanPages<>(
        first,
        (last, into) -> {
          Result.Page page = request.apply(last.map(Result.Entry::key));
          return into.addAll(page.entries()) && page.more();
        });
  }

  /** The size of a page that follows {@code pages} others, if the first had {@code first} names. */
  public static int size(long first, long pages) {
    long growth = GROWTH * Math.max(0, pages - STEADY_PAGES);
    return (int) Math.min(Math.min(first, Integer.MAX_VALUE) + growth, Integer.MAX_VALUE);
  }

  public boolean hasNext() {
    return more;
  }

  /** Only the last page may be empty. After a failure, the same page is read again. */
  public List<T> next() {
    List<T> page = new ArrayList<>();
    for (int left = size(first, pages) / first; left > 0 && more; left--) {
      more = request.test(page.isEmpty() ? last : Optional.of(page.getLast()), page);
    }
    last = page.isEmpty() ? last : Optional.of(page.getLast());
    pages++;
    return page;
  }
}
