package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.index.ShardIndex;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Lists every key in which an index may differ from the table: first the indexed keys, then the
 * table's other documents. It may continue in a newer view, since the keys that have changed
 * meanwhile are dirty.
 */
final class Reconciliation {
  private static final int COUNTED_PER_STEP = 512;

  /**
   * A build indexes no more documents until it has counted all, since writes wait for the count.
   */
  private static final int SAMPLE = 16;

  private final ShardIndex index;
  private final int pageKeys;
  private final long total;
  private final Deque<Key> page = new ArrayDeque<>();
  private @Nullable Key cursor;
  private boolean inTable;
  private boolean atEnd;
  private long visited;
  private @Nullable Key countedTo;
  private boolean hasCounted;
  private long documents;

  Reconciliation(ShardIndex index, DocumentView view, int pageKeys) {
    this.index = index;
    this.pageKeys = pageKeys;
    this.total = index.keys().size() + view.maxKeys();
    this.hasCounted = !index.keys().isEmpty();
  }

  /** Does a bounded amount of work. Returns null if that has found no key. */
  @Nullable Key next(DocumentView view) {
    if (!hasCounted) {
      countAhead(view);
      if (index.keys().size() >= SAMPLE) {
        return null;
      }
    }
    if (!inTable) {
      NavigableSet<Key> keys = index.keys();
      cursor = cursor == null ? keys.ceiling(new Key(Bytes.EMPTY)) : keys.higher(cursor);
      inTable = cursor == null;
      visited++;
      return cursor;
    }
    if (page.isEmpty()) {
      long until = visited + pageKeys;
      atEnd =
          view.scan(
              cursor,
              stored -> {
                Key key = new Key(stored.key());
                cursor = key;
                if (view.isDocument(stored) && index.revision(key) != stored.revision()) {
                  page.add(key);
                }
                return ++visited < until;
              });
    }
    return page.poll();
  }

  private void countAhead(DocumentView view) {
    int[] left = {COUNTED_PER_STEP};
    hasCounted =
        view.scan(
            countedTo,
            stored -> {
              documents += view.isDocument(stored) ? 1 : 0;
              countedTo = --left[0] == 0 ? new Key(stored.key()) : countedTo;
              return left[0] > 0;
            });
  }

  /** The documents that a first build has counted. The count runs far ahead of the build. */
  long documents() {
    return documents;
  }

  boolean hasCounted() {
    return hasCounted;
  }

  boolean isDone() {
    return atEnd && page.isEmpty();
  }

  double progress() {
    return (visited - page.size()) / (total + 1.0);
  }
}
