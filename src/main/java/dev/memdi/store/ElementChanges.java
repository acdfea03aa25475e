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
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The elements that the current write changes. Each change knows how many keys had been changed
 * before it, so that it is undone together with the keys that follow.
 *
 * <p>A step with millions of changes needs few records: one undoes all of a new collection, and one
 * brings back a {@linkplain Elements#mark mark} of all elements.
 */
final class ElementChanges {

  /** From so many changes of one step on, a mark costs less than a record for each. */
  private static final int MANY = 1 << 14;

  private final Elements elements;
  private List<Change> changes = new ArrayList<>();
  private final TreeSet<Long> lost = new TreeSet<>();
  private long index;
  private int created;
  private long held; // see CommandMemory
  private long newest; // the last result of createForPuts
  private boolean isNewestUntouched;

  /** The changes that one record undoes. */
  private enum Scope {
    ONE,
    /** Also later changes of the same new collection. */
    COLLECTION,
    /** Also all later changes. */
    ALL
  }

  private static final class Change {
    final int after;
    final Scope scope;
    final long collection;
    final Runnable undo;
    long growth;

    Change(int after, Scope scope, long collection, Runnable undo) {
      this.after = after;
      this.scope = scope;
      this.collection = collection;
      this.undo = undo;
    }
  }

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
    isNewestUntouched = false;
    held = 0;
  }

  /** The memory that the changes of this write take, with their undo records. */
  long held() {
    return held;
  }

  /** A mark saves no memory here, since merged tables have no marks. */
  private void hold(
      @Nullable Change shared, byte[] key, int valueLength, @Nullable StoredValue before) {
    if (shared != null && shared.scope == Scope.COLLECTION) {
      held += CommandMemory.NEW_ELEMENT + (long) key.length + valueLength;
      return;
    }
    held += CommandMemory.CHANGED_ELEMENT + 2L * key.length + valueLength;
    held += before == null ? 0 : BPlusTree.weight(before.cell());
  }

  /** Whether this write can create another collection. */
  boolean canCreate() {
    return created < 1 << Elements.COUNT_BITS;
  }

  /**
   * The number of a new collection, which no other one of this shard has. The highest bits of a
   * large revision do not fit, so an older collection may have the first number that is tried.
   */
  long create() {
    long number;
    do {
      number = (index << Elements.COUNT_BITS) + created++;
    } while (!of(number).isEmpty());
    return number;
  }

  /** Like {@link #create}, for a collection whose first element comes by {@link #put}. */
  long createForPuts() {
    newest = create();
    isNewestUntouched = true;
    return newest;
  }

  ElementReader of(long collection) {
    return new ElementReader(elements.cells(), collection);
  }

  OrderedCells cells() {
    return elements.cells();
  }

  /** {@code after} is the number of keys that were changed before. Returns the previous value. */
  @Nullable StoredValue put(int after, byte[] key, Bytes value) {
    Change shared = sharedRecord(after, key);
    StoredValue now = StoredValue.of(Bytes.wrap(key), value, 0, StoredValue.NO_DEADLINE);
    StoredValue before = elements.put(key, now);
    hold(shared, key, value.length(), before);
    (shared != null ? shared : ownRecord(after, key, before)).growth +=
        BPlusTree.growth(before, now);
    return before;
  }

  /** See {@link Elements#fill}. Only for puts into one new collection, which need no mark. */
  void fill(Runnable puts, LongConsumer filled) {
    elements.fill(puts, filled);
  }

  /** Returns the previous value. */
  @Nullable StoredValue remove(int after, byte[] key) {
    Change shared = sharedRecord(after, key);
    StoredValue before = elements.remove(key);
    if (before != null) {
      hold(shared, key, 0, before);
      (shared != null ? shared : ownRecord(after, key, before)).growth +=
          BPlusTree.growth(before, null);
    }
    return before;
  }

  /** Returns the number of elements that were removed. */
  long removeRange(int after, byte[] from, byte[] to) {
    Elements.Removed range = elements.removeRange(from, to);
    if (range.count() > 0) {
      add(new Change(after, Scope.ONE, 0, range.undo())).growth = -range.weight();
    }
    return range.count();
  }

  /** Notes a change that the caller has made. */
  void changed(int after, long growth, Runnable undo) {
    add(new Change(after, Scope.ONE, 0, undo)).growth = growth;
  }

  /** The record that also undoes the next change of an element; null if that needs its own. */
  private @Nullable Change sharedRecord(int after, byte[] key) {
    long number = Elements.numberOf(key);
    if (isNewestUntouched && number == newest) {
      isNewestUntouched = false;
      return add(new Change(after, Scope.COLLECTION, number, () -> elements.removeAll(number)));
    }
    Change last = changes.isEmpty() ? null : changes.getLast();
    if (last == null || last.after != after) {
      return null;
    }
    if (last.scope == Scope.ALL || (last.scope == Scope.COLLECTION && last.collection == number)) {
      return last;
    }
    boolean areMany = changes.size() >= MANY && changes.get(changes.size() - MANY).after == after;
    Runnable mark = areMany ? elements.mark() : null;
    return mark == null ? null : add(new Change(after, Scope.ALL, 0, mark));
  }

  private Change ownRecord(int after, byte[] key, @Nullable StoredValue before) {
    Runnable undo = before == null ? () -> elements.remove(key) : () -> elements.put(before);
    return add(new Change(after, Scope.ONE, 0, undo));
  }

  private Change add(Change change) {
    changes.add(change);
    return change;
  }

  /** By how much the changes since the one of that number have added to the data. */
  long growth(int since) {
    long growth = 0;
    for (int i = changes.size() - 1; i >= 0 && changes.get(i).after >= since; i--) {
      growth += changes.get(i).growth;
    }
    return growth;
  }

  boolean changedSince(int since) {
    return !changes.isEmpty() && changes.getLast().after >= since;
  }

  void undoDownTo(int size) {
    while (!changes.isEmpty() && changes.getLast().after >= size) {
      changes.removeLast().undo.run();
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
