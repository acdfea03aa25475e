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
  private final ShardIndex index;
  private final int pageKeys;
  private final long total;
  private final Deque<Key> page = new ArrayDeque<>();
  private @Nullable Key cursor;
  private boolean inTable;
  private boolean atEnd;
  private long visited;

  Reconciliation(ShardIndex index, DocumentView view, int pageKeys) {
    this.index = index;
    this.pageKeys = pageKeys;
    this.total = index.keys().size() + view.maxKeys();
  }

  /** Does a bounded amount of work. Returns null if that has found no key. */
  @Nullable Key next(DocumentView view) {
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

  boolean isDone() {
    return atEnd && page.isEmpty();
  }

  double progress() {
    return (visited - page.size()) / (total + 1.0);
  }
}
