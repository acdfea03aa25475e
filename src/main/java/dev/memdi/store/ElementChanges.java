package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The elements that the current write changes. Each change knows how many keys had been changed
 * before it, so that it is undone together with the keys that follow.
 */
final class ElementChanges {
  /** The number of a collection consists of the revision that created it, and a count. */
  private static final int COUNT_BITS = 20;

  private final Elements elements;
  private List<Change> changes = new ArrayList<>();
  private final TreeSet<Long> lost = new TreeSet<>();
  private long index;
  private int created;
  private long held; // see CommandMemory

  /** It has either a {@code key} or an {@code undo}. */
  @SuppressWarnings("ArrayRecordComponent") // changes are never compared
  private record Change(
      int after,
      long growth,
      byte @Nullable [] key,
      @Nullable StoredValue before,
      @Nullable Runnable undo) {}

  ElementChanges(Elements elements) {
    this.elements = elements;
  }

  /** See {@link WriteTransaction#begin}. */
  void renew() {
    changes = new ArrayList<>(changes);
  }

  void begin(long atIndex) {
    index = atIndex;
    created = 0;
    held = 0;
  }

  /** The memory that the changes of this write take, with their undo records. */
  long held() {
    return held;
  }

  private void hold(byte[] key, int valueLength, @Nullable StoredValue before) {
    held += CommandMemory.CHANGED_ELEMENT + 2L * key.length + valueLength;
    held += before == null ? 0 : BPlusTree.weight(before.cell());
  }

  /** Whether this write can create another collection. */
  boolean canCreate() {
    return created < 1 << COUNT_BITS;
  }

  /**
   * The number of a new collection, which no other one of this shard has. The highest bits of a
   * large revision do not fit, so an older collection may have the first number that is tried.
   */
  long create() {
    long number;
    do {
      number = (index << COUNT_BITS) + created++;
    } while (!of(number).isEmpty());
    return number;
  }

  ElementReader of(long collection) {
    return new ElementReader(elements.cells(), collection);
  }

  OrderedCells cells() {
    return elements.cells();
  }

  /** {@code after} is the number of keys that were changed before. Returns the previous value. */
  @Nullable StoredValue put(int after, byte[] key, Bytes value) {
    StoredValue now = StoredValue.of(Bytes.wrap(key), value, 0, StoredValue.NO_DEADLINE);
    StoredValue before = elements.put(key, now);
    hold(key, value.length(), before);
    changes.add(new Change(after, BPlusTree.growth(before, now), key, before, null));
    return before;
  }

  /** Returns the previous value. */
  @Nullable StoredValue remove(int after, byte[] key) {
    StoredValue before = elements.remove(key);
    if (before != null) {
      hold(key, 0, before);
      changes.add(new Change(after, BPlusTree.growth(before, null), key, before, null));
    }
    return before;
  }

  /** Returns the number of elements that were removed. */
  long removeRange(int after, byte[] from, byte[] to) {
    Elements.Removed range = elements.removeRange(from, to);
    if (range.count() > 0) {
      changes.add(new Change(after, -range.weight(), null, null, range.undo()));
    }
    return range.count();
  }

  /** Notes a change that the caller has made. */
  void changed(int after, long growth, Runnable undo) {
    changes.add(new Change(after, growth, null, null, undo));
  }

  /** By how much the changes since the one of that number have added to the data. */
  long growth(int since) {
    long growth = 0;
    for (int i = changes.size() - 1; i >= 0 && changes.get(i).after >= since; i--) {
      growth += changes.get(i).growth;
    }
    return growth;
  }

  void undoDownTo(int size) {
    while (!changes.isEmpty() && changes.getLast().after >= size) {
      Change change = changes.removeLast();
      if (change.undo != null) {
        change.undo.run();
      } else if (change.before != null) {
        elements.put(change.before);
      } else if (change.key != null) {
        elements.remove(change.key);
      }
    }
  }

  /** A key has changed. Call it for all of them, in order, and then {@link #publish}. */
  void replaced(@Nullable StoredValue before, @Nullable StoredValue after) {
    if (before != null && before.hasElements() && !holds(after, before.number())) {
      lost.add(before.number());
    }
    if (!lost.isEmpty() && after != null && after.hasElements()) {
      lost.remove(after.number());
    }
  }

  private static boolean holds(@Nullable StoredValue stored, long number) {
    return stored != null && stored.hasElements() && stored.number() == number;
  }

  /** Removes the elements of collections that no key has any more. */
  void publish(History history) {
    changes.clear();
    while (!lost.isEmpty()) {
      history.removing(lost.first(), elements.cells());
      elements.removeAll(lost.removeFirst());
    }
  }
}
