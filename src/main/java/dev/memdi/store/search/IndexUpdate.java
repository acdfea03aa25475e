package dev.memdi.store.search;

import dev.memdi.api.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** A view of the table, the keys in which it differs from an index, and the requests for it. */
final class IndexUpdate {
  private static final int BYTES_PER_KEY = 100;

  final Deque<PendingSearch> requests = new ArrayDeque<>();
  private final long maxDirtyBytes;
  private SequencedSet<Key> dirty = new LinkedHashSet<>();

  /** Changed without a new revision, so no reconciliation would find them. About one per load. */
  private @Nullable SequencedSet<Key> continued;

  private long dirtyBytes;
  private boolean allDirty;
  private @Nullable DocumentView view;

  IndexUpdate(SearchRules rules) {
    this.maxDirtyBytes = rules.maxDirtyBytes();
  }

  void mark(Key key) {
    if (!allDirty && dirty.add(key)) {
      dirtyBytes += weight(key);
      if (dirtyBytes > maxDirtyBytes) {
        markAll();
      }
    }
  }

  void markContinued(Key key) {
    continued = Objects.requireNonNullElseGet(continued, LinkedHashSet::new);
    continued.add(key);
  }

  @Nullable Key takeContinued() {
    if (continued == null) {
      return null;
    }
    Key key = continued.removeFirst();
    continued = continued.isEmpty() ? null : continued;
    return key;
  }

  void markAll() {
    allDirty = true;
    dirty = new LinkedHashSet<>();
    dirtyBytes = 0;
  }

  boolean hasChanges() {
    return allDirty || !dirty.isEmpty() || continued != null;
  }

  int dirtyKeys() {
    return dirty.size();
  }

  /** Returns whether any key may differ. The caller then compares them all. */
  boolean takeAllDirty() {
    boolean taken = allDirty;
    allDirty = false;
    return taken;
  }

  Key takeDirty() {
    Key key = dirty.removeFirst();
    dirtyBytes -= weight(key);
    return key;
  }

  DocumentView view() {
    return Objects.requireNonNull(view);
  }

  /** Replaces the view, and releases the previous one. */
  void setView(@Nullable DocumentView newer) {
    if (view != null) {
      view.table().release();
    }
    view = newer;
  }

  /** Ends its requests without an answer. */
  void discard() {
    requests.forEach(request -> request.done().accept(null));
    setView(null);
  }

  /** Whether its requests are still answered in bounded time after a merge. */
  boolean mayTake(@Nullable IndexUpdate newer, boolean isBuilding) {
    return requests.isEmpty()
        || newer == null
        || !newer.hasChanges()
        || (isBuilding && !newer.allDirty && dirtyBytes + newer.dirtyBytes <= maxDirtyBytes);
  }

  /** Merges two updates. A request may see any view from its admission on. */
  static @Nullable IndexUpdate merge(@Nullable IndexUpdate older, @Nullable IndexUpdate newer) {
    if (older == null || newer == null) {
      return older == null ? newer : older;
    }
    if (newer.allDirty) {
      older.markAll();
    }
    newer.dirty.forEach(older::mark);
    if (newer.continued != null) {
      newer.continued.forEach(older::markContinued);
    }
    older.requests.addAll(newer.requests);
    older.setView(newer.view);
    return older;
  }

  private static long weight(Key key) {
    return (long) BYTES_PER_KEY + key.bytes().length();
  }
}
