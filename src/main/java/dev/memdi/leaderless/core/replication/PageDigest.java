package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.StateHash;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.KeyVersions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A page of a full sync with only a hash of each item. The receiver requests the items that it
 * lacks.
 *
 * @param page without items
 */
public record PageDigest(Page page, List<Long> hashes) {
  public PageDigest {
    hashes = List.copyOf(hashes);
  }

  /** Empty if the page has open context, which hashes can't carry. */
  public static Optional<PageDigest> of(Page page) {
    boolean isPlain =
        page.open().isEmpty()
            && page.items().stream().allMatch(item -> item.state().open().isEmpty());
    return isPlain ? Optional.of(ofAny(page)) : Optional.empty();
  }

  /** For a replica that has all items already. */
  public static PageDigest ofAny(Page page) {
    return new PageDigest(
        page.with(List.of()), page.items().stream().map(PageDigest::hash).toList());
  }

  private static long hash(Put.Item item) {
    return StateHash.of(item.key(), item.state().versions());
  }

  /** The items of the page that this table has too. */
  public List<Put.Item> knownTo(KeyTable table) {
    Set<Long> all = new HashSet<>(hashes);
    List<Put.Item> known = new ArrayList<>();
    table
        .contents()
        .scan(
            page.after(),
            (key, versions) -> {
              if (page.holds(key)) {
                KeyVersions state = new KeyVersions(versions, DotSet.NONE);
                Put.Item item = new Put.Item(key, state, DotSet.NONE);
                if (all.contains(hash(item))) {
                  known.add(item);
                }
              }
              return page.holds(key);
            });
    return known;
  }

  /** The hashes of the other items. */
  public List<Long> without(List<Put.Item> known) {
    Set<Long> found = new HashSet<>();
    known.forEach(item -> found.add(hash(item)));
    return hashes.stream().filter(hash -> !found.contains(hash)).toList();
  }

  /** The page with only these items. */
  public static Page rest(Page whole, List<Long> hashes) {
    Set<Long> wanted = new HashSet<>(hashes);
    return whole.with(whole.items().stream().filter(item -> wanted.contains(hash(item))).toList());
  }

  /**
   * The whole page, from those items that a replica had and the rest. Empty if that is the rest of
   * another page, or was wanted when the replica had others: without some of its items, a page
   * would delete keys.
   */
  public Optional<Page> join(List<Put.Item> known, Page rest) {
    List<Put.Item> all = new ArrayList<>(known);
    all.addAll(rest.items());
    boolean isAll =
        all.size() == hashes.size() && without(all).isEmpty() && rest.with(List.of()).equals(page);
    return isAll ? Optional.of(page.with(all)) : Optional.empty();
  }
}
