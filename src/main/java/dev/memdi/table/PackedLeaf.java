package dev.memdi.table;

import static dev.memdi.table.PackedHeader.IN_CELL;
import static dev.memdi.table.PackedHeader.KEY_IN_CELL;
import static dev.memdi.table.PackedHeader.MAX_LENGTH;
import static dev.memdi.table.PackedHeader.has;
import static dev.memdi.table.PackedHeader.length;
import static dev.memdi.table.PackedHeader.read;
import static dev.memdi.table.PackedHeader.shared;
import static dev.memdi.table.PackedHeader.suffix;
import static dev.memdi.table.PackedHeader.value;
import static dev.memdi.table.PackedHeader.width;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A leaf with its entries in one array. An entry is a {@link PackedHeader}, the rest of its key
 * after the prefix that it shares with the key before it, and its value. A large entry stays in its
 * {@link Cell}, so that a write copies little.
 *
 * <p>The entries form groups, like the restart points of LevelDB. The first entry of a group shares
 * nothing, so a search finds the group by bisection. Each other entry shares as much as it can, up
 * to {@link PackedHeader#MAX_LENGTH}. The search within a group relies on that.
 */
final class PackedLeaf extends TreeNode {
  private static final int FULL_BYTES = 2048;
  static final int FULL_SIZE = 256;
  private static final int MAX_IN_GROUP = 20;

  /** The longest key of a large entry that the array repeats, so that searches skip the cell. */
  private static final int SHORT_KEY = 64;

  /** The space for further entries in a new array. */
  private static final int SPARE = 96;

  private static final byte[] NOTHING = {};

  /** No result of a search has this value. */
  static final long BEYOND = Long.MAX_VALUE;

  private byte[] data = NOTHING;
  private int used;
  private int[] groups = {0}; // the position of each group's first entry
  private byte @Nullable [] @Nullable [] large; // cells by index; null if there are none
  private @Nullable BitSet unshared; // the large cells that overwrite has copied for this leaf
  private int lastAdded = -1; // its index
  private long weight;

  PackedLeaf(Object owner) {
    super(owner);
  }

  @Override
  PackedLeaf copyFor(Object newOwner) {
    PackedLeaf copy = new PackedLeaf(newOwner);
    copy.data = data.clone();
    copy.used = used;
    copy.groups = groups.clone();
    copy.large = large == null ? null : large.clone();
    copy.lastAdded = lastAdded;
    copy.weight = weight;
    copy.size = size;
    return copy;
  }

  @Override
  long count() {
    return size;
  }

  @Override
  long weight() {
    return weight;
  }

  // A position is an entry's offset in the array and its index, in one int.

  private static int position(int offset, int index) {
    return (offset << 16) + index;
  }

  private static int offset(int position) {
    return position >>> 16;
  }

  private static int index(int position) {
    return position & 0xFFFF;
  }

  private int header(int position) {
    return read(data, offset(position));
  }

  private static int next(int position, int header) {
    return position + position(length(header), 1);
  }

  private int positionOf(int index) {
    int at = groups[groupOf(index)];
    while (index(at) < index) {
      at = next(at, header(at));
    }
    return at;
  }

  private int groupOf(int index) {
    int group = groups.length - 1;
    while (index(groups[group]) > index) {
      group--;
    }
    return group;
  }

  private int endOfGroup(int group) {
    return group + 1 < groups.length ? index(groups[group + 1]) : size;
  }

  /**
   * Finds the first entry that is not below the key. The low half of the result is its position.
   * The result is negative if the entry has that key. Else the high half has the lengths that the
   * key shares with the entries of the group before and after it.
   */
  long search(byte[] key) {
    int group = 0;
    int high = groups.length - 1;
    // After a push, the next key is probably at the same end.
    int middle = lastAdded == size - 1 ? high : lastAdded <= 0 ? 1 : (high + 1) >>> 1;
    for (; group < high; middle = (group + high + 1) >>> 1) {
      if (compareFirst(groups[middle], key) <= 0) {
        group = middle;
      } else {
        high = middle - 1;
      }
    }
    return search(key, groups[group], endOfGroup(group), 0);
  }

  /**
   * Continues a search within its group, for a higher key that shares {@code common} bytes with the
   * earlier one. The result tells no lengths, and is {@link #BEYOND} if the group ends too early.
   */
  long searchOn(long earlier, byte[] key, int common) {
    int at = earlier < 0 ? next((int) earlier, header((int) earlier)) : (int) earlier;
    if (index(at) == size) {
      return BEYOND;
    }
    int end = endOfGroup(groupOf(index(at)));
    long found = search(key, at, end, Math.min(common, shared(header(at))));
    return index((int) found) == end ? BEYOND : found;
  }

  /** A copy of the value that a search has found; null if there is none. */
  @Nullable Bytes valueOf(long found) {
    if (found >= 0) {
      return null;
    }
    int header = header((int) found);
    if (has(header, IN_CELL)) {
      return StoredValue.at(large((int) found)).value();
    }
    int end = offset((int) found) + length(header);
    return value(header) == 0 ? Bytes.EMPTY : Bytes.copyOf(data, end - value(header), end);
  }

  /** Searches from a position on. The key has {@code known} bytes of what that entry shares. */
  private long search(byte[] key, int position, int end, int known) {
    int at = position;
    int matched = known;
    while (index(at) < end) {
      int header = header(at);
      if (shared(header) < matched) {
        return between(at, matched, shared(header));
      }
      if (shared(header) == matched) {
        boolean inCell = has(header, KEY_IN_CELL);
        byte[] bytes = inCell ? large(at) : data;
        int from = inCell ? Cell.keyAt(bytes) + matched : offset(at) + width(header);
        int to = inCell ? Cell.valueAt(bytes) : from + suffix(header);
        int same =
            KeyOrder.common(bytes, from, key, matched, Math.min(to - from, key.length - matched));
        if (from + same == to && matched + same == key.length) {
          return Long.MIN_VALUE | at;
        }
        int common = matched + same;
        if (common == key.length
            || (from + same < to && Byte.compareUnsigned(bytes[from + same], key[common]) > 0)) {
          return between(at, matched, Math.min(common, MAX_LENGTH));
        }
        matched = Math.min(common, MAX_LENGTH);
      }
      at = skipLower(next(at, header), end, matched, key[matched]);
    }
    return between(at, matched, 0);
  }

  /**
   * Skips small entries that are below the key and share no more with it: they share more with the
   * entry before them, or continue with a lower byte. One comparison covers both, since the
   * processor would mispredict a branch between them.
   */
  private int skipLower(int position, int end, int matched, byte following) {
    int bound = matched << Byte.SIZE | (~following & 0xFF);
    int at = offset(position);
    int index = index(position);
    for (; index < end && data[at] >= 0; index++) {
      int bits = PackedHeader.narrow(data, at);
      if ((PackedHeader.sharedOfNarrow(bits) << Byte.SIZE | (~data[at + 2] & 0xFF)) <= bound) {
        break;
      }
      at += PackedHeader.lengthOfNarrow(bits);
    }
    return position(at, index);
  }

  private static long between(int position, long before, long after) {
    return after << 40 | before << 32 | position;
  }

  private int compareFirst(int position, byte[] key) {
    int header = header(position);
    int from = offset(position) + width(header);
    return has(header, KEY_IN_CELL)
        ? Cell.compare(large(position), key)
        : KeyOrder.compare(data, from, suffix(header), key, key.length);
  }

  private byte[] large(int position) {
    return Objects.requireNonNull(Objects.requireNonNull(large)[index(position)]);
  }

  /** The cell of an entry, whose shared prefix is in {@code prefix} from {@code from} on. */
  private byte[] cell(int position, byte[] prefix, int from) {
    return cell(position, header(position), prefix, from);
  }

  private byte[] cell(int position, int header, byte[] prefix, int from) {
    if (has(header, IN_CELL)) {
      return large(position);
    }
    int shared = shared(header);
    byte[] cell = Cell.blank(shared + suffix(header), value(header), 0, StoredValue.NO_DEADLINE);
    int rest = suffix(header) + value(header);
    System.arraycopy(prefix, from, cell, cell.length - rest - shared, shared);
    System.arraycopy(data, offset(position) + width(header), cell, cell.length - rest, rest);
    return cell;
  }

  byte[] cellAt(int index) {
    int position = positionOf(index);
    return cell(position, prefixOf(position), 0);
  }

  /** Collects an entry's shared prefix from the entries before it. */
  private byte[] prefixOf(int position) {
    byte[] prefix = new byte[shared(header(position))];
    for (int at = groups[groupOf(index(position))]; at < position; ) {
      int header = header(at);
      int wanted = prefix.length - shared(header);
      if (wanted > 0 && has(header, KEY_IN_CELL)) {
        byte[] cell = large(at);
        System.arraycopy(
            cell, Cell.keyAt(cell), prefix, 0, Math.min(prefix.length, Cell.keyLength(cell)));
      } else if (wanted > 0) {
        int from = offset(at) + width(header);
        System.arraycopy(data, from, prefix, shared(header), Math.min(wanted, suffix(header)));
      }
      at = next(at, header);
    }
    return prefix;
  }

  private long weightAt(int position, int header) {
    return has(header, IN_CELL)
        ? BPlusTree.weight(large(position))
        : BPlusTree.OVERHEAD + shared(header) + suffix(header) + value(header);
  }

  @Override
  @Nullable StoredValue get(byte[] key) {
    long found = search(key);
    return found < 0 ? StoredValue.at(cell((int) found, key, 0)) : null;
  }

  @Override
  @Nullable StoredValue nearest(long path, byte[] key, boolean below) {
    int at = (int) search(key);
    if (below) {
      return index(at) > 0 ? StoredValue.at(cellAt(index(at) - 1)) : null;
    }
    return index(at) < size ? StoredValue.at(cell(at, key, 0)) : null;
  }

  @Override
  @Nullable StoredValue put(long path, byte[] key, byte[] cell) {
    return putAt(search(key), key, cell);
  }

  private @Nullable StoredValue putAt(long found, byte[] key, byte[] cell) {
    int at = (int) found;
    weight += BPlusTree.weight(cell);
    if (found < 0) {
      byte[] before = cell(at, key, 0);
      weight -= BPlusTree.weight(before);
      int header = headerFor(cell, shared(header(at)));
      splice(offset(at), length(header(at)), length(header), 0);
      write(at, header, cell);
      return StoredValue.at(before);
    }
    int index = index(at);
    int header = headerFor(cell, (int) (found >> 32) & MAX_LENGTH);
    spliceBefore(offset(at), at, length(header), 1, (int) (found >> 40), key);
    if (large != null) {
      large = size < large.length ? large : Arrays.copyOf(large, size + 4);
      System.arraycopy(large, index, large, index + 1, size - index);
    }
    size++;
    write(at, header, cell);
    lastAdded = index;
    divideGroup(index);
    return null;
  }

  @Override
  void putLast(byte[] cell, byte @Nullable [] previous) {
    if (previous == null || size == 0) {
      byte[] key = Cell.key(cell);
      putAt(search(key), key, cell);
      return;
    }
    boolean beginsGroup = size - index(groups[groups.length - 1]) >= MAX_IN_GROUP;
    int longest = Math.min(Math.min(Cell.keyLength(cell), Cell.keyLength(previous)), MAX_LENGTH);
    int shared = KeyOrder.common(previous, Cell.keyAt(previous), cell, Cell.keyAt(cell), longest);
    int header = headerFor(cell, beginsGroup ? 0 : shared);
    int at = position(used, size);
    splice(used, 0, length(header), 1);
    if (beginsGroup) {
      groups = Arrays.copyOf(groups, groups.length + 1);
      groups[groups.length - 1] = at;
    }
    if (large != null && size == large.length) {
      large = Arrays.copyOf(large, size + 4);
    }
    lastAdded = size++;
    weight += BPlusTree.weight(cell);
    write(at, header, cell);
  }

  /** Only for the owner. It first copies the cell, which other leaves may share. */
  byte @Nullable [] overwrite(byte[] key, int offset, byte[] bytes) {
    long found = search(key);
    int position = (int) found;
    if (found >= 0 || large == null || !has(header(position), IN_CELL)) {
      return null;
    }
    byte[] cell = large(position);
    int at = Cell.valueAt(cell) + offset;
    if (bytes.length >= cell.length - at) {
      return null;
    }
    unshared = unshared == null ? new BitSet() : unshared;
    if (!unshared.get(index(position))) {
      unshared.set(index(position));
      cell = cell.clone();
      large[index(position)] = cell;
    }
    byte[] replaced = Arrays.copyOfRange(cell, at, at + bytes.length);
    System.arraycopy(bytes, 0, cell, at, bytes.length);
    return replaced;
  }

  private static int headerFor(byte[] cell, int shared) {
    int key = Cell.keyLength(cell);
    int value = cell.length - Cell.valueAt(cell);
    if (key <= MAX_LENGTH && value <= MAX_LENGTH) {
      return PackedHeader.of(0, shared, key - shared, value);
    }
    return key <= SHORT_KEY
        ? PackedHeader.of(IN_CELL, shared, key - shared, 0)
        : PackedHeader.of(IN_CELL | KEY_IN_CELL, shared, 0, 0);
  }

  /** Writes an entry into a gap of its length. */
  private void write(int position, int header, byte[] cell) {
    int at = offset(position);
    unshared = null;
    PackedHeader.write(header, data, at);
    int from = Cell.keyAt(cell) + shared(header);
    System.arraycopy(cell, from, data, at + width(header), suffix(header) + value(header));
    if (has(header, IN_CELL)) {
      large = large == null ? new byte[size][] : large;
      large[index(position)] =
          Cell.isPlain(cell) ? cell : Cell.repack(cell, Cell.key(cell), 0, StoredValue.NO_DEADLINE);
    } else if (large != null) {
      large[index(position)] = null;
    }
  }

  /**
   * Replaces the bytes from {@code from} up to the entry at {@code next} by a gap. That entry then
   * shares {@code shared} bytes; if that is less than before, {@code prefix} has them. Both changes
   * take one move of the entries behind it.
   */
  private void spliceBefore(int from, int next, int gap, int entries, int shared, byte[] prefix) {
    int removed = offset(next) - from;
    if (offset(next) == used || shared == shared(header(next))) {
      splice(from, removed, gap, entries);
      return;
    }
    int old = header(next);
    int gained = has(old, KEY_IN_CELL) ? 0 : shared(old) - shared;
    int header = PackedHeader.of(PackedHeader.flags(old), shared, suffix(old) + gained, value(old));
    removed += width(old) + Math.max(-gained, 0);
    splice(from, removed, gap + width(header) + Math.max(gained, 0), entries);
    int at = from + gap;
    PackedHeader.write(header, data, at);
    if (gained > 0) {
      System.arraycopy(prefix, shared, data, at + width(header), gained);
    }
  }

  /** Replaces bytes by a gap, and moves the groups behind them by that and by {@code entries}. */
  private void splice(int at, int removed, int added, int entries) {
    if (added == removed && entries == 0) {
      return;
    }
    int now = used + added - removed;
    byte[] old = data;
    // A change at an end of many entries is probably one of a queue, so more of them will follow.
    boolean atEnd = size > MAX_IN_GROUP && (at == 0 || at + removed == used);
    int spare = atEnd ? SPARE + now / 4 : SPARE;
    if (now > old.length || (added < removed && now < old.length - 2 * spare)) {
      data = new byte[now + spare];
      System.arraycopy(old, 0, data, 0, at);
    }
    System.arraycopy(old, at + removed, data, at + added, used - at - removed);
    used = now;
    for (int i = groups.length - 1; i > 0 && offset(groups[i]) >= at + removed; i--) {
      groups[i] += position(added - removed, entries);
    }
  }

  /** Divides the group of a new entry if it is too long. Pushes at its ends leave it full. */
  private void divideGroup(int added) {
    int group = groupOf(added);
    int first = index(groups[group]);
    int end = endOfGroup(group);
    if (end - first > MAX_IN_GROUP) {
      int at =
          positionOf(added == end - 1 ? added : added == first ? first + 1 : (first + end) / 2);
      spliceBefore(offset(at), at, 0, 0, 0, prefixOf(at));
      groups = Arrays.copyOf(groups, groups.length + 1);
      System.arraycopy(groups, group + 1, groups, group + 2, groups.length - group - 2);
      groups[group + 1] = at;
    }
  }

  @Override
  @Nullable StoredValue remove(long path, byte[] key) {
    long found = search(key);
    if (found >= 0) {
      return null;
    }
    StoredValue before = StoredValue.at(cell((int) found, key, 0));
    cut((int) found, index((int) found) + 1, key);
    return before;
  }

  @Override
  void removeRange(byte[] from, byte[] to) {
    int first = (int) search(from);
    int end = index((int) search(to));
    if (index(first) < end) {
      cut(first, end, to);
    }
  }

  private void cut(int first, int end) {
    if (first < end) {
      cut(positionOf(first), end, Cell.key(cellAt(end - 1)));
    }
  }

  /**
   * Removes the entries from a position on and before the index {@code end}. {@code prefix} begins
   * with what the entry at that index shares.
   */
  private void cut(int position, int end, byte[] prefix) {
    int first = index(position);
    int behind = position;
    int shared = MAX_LENGTH;
    while (index(behind) < end) {
      int header = header(behind);
      shared = Math.min(shared, shared(header));
      weight -= weightAt(behind, header);
      behind = next(behind, header);
    }
    // The last group that loses its first entry begins at the position, if it has entries left.
    int last = groupOf(end - 1);
    int kept = first == 0 ? 0 : groupOf(first - 1) + 1;
    if (kept <= last && (end < endOfGroup(last) || end - first == size)) {
      groups[kept++] = position;
    }
    if (kept <= last) {
      System.arraycopy(groups, last + 1, groups, kept, groups.length - last - 1);
      groups = Arrays.copyOf(groups, groups.length - (last + 1 - kept));
    }
    shared = end < size ? Math.min(shared, shared(header(behind))) : 0;
    spliceBefore(offset(position), behind, 0, first - end, shared, prefix);
    groups[0] = 0; // it may have been a later group
    if (large != null) {
      unshared = null;
      System.arraycopy(large, end, large, first, size - end);
      Arrays.fill(large, size - (end - first), size, null);
    }
    size -= end - first;
  }

  @Override
  boolean scan(BPlusTree.Visitor visitor) {
    return scan(0, size, NOTHING, visitor);
  }

  @Override
  boolean scan(byte[] from, BPlusTree.Visitor visitor) {
    return scan((int) search(from), size, from, visitor);
  }

  @Override
  boolean scan(long rank, BPlusTree.Visitor visitor) {
    if (rank >= size) {
      return true;
    }
    int at = positionOf((int) rank);
    return scan(at, size, prefixOf(at), visitor);
  }

  /** {@code prefix} begins with what the first entry shares. */
  private boolean scan(int position, int end, byte[] prefix, BPlusTree.Visitor visitor) {
    byte[] cell = prefix;
    for (int at = position; index(at) < end; ) {
      int header = header(at);
      cell = cell(at, header, cell, at == position ? 0 : Cell.keyAt(cell));
      at = next(at, header);
      if (!visitor.visit(StoredValue.at(cell))) {
        return false;
      }
    }
    return true;
  }

  @Override
  boolean scanBackward(byte @Nullable [] to, BPlusTree.Visitor visitor) {
    int end = to == null ? size : index((int) search(to));
    // Most callers want a single entry. For the others, each group is decoded at once.
    if (end > 0 && !visitor.visit(StoredValue.at(cellAt(--end)))) {
      return false;
    }
    while (end > 0) {
      int start = groups[groupOf(end - 1)];
      List<StoredValue> group = new ArrayList<>(MAX_IN_GROUP);
      scan(start, end, NOTHING, group::add);
      for (; end > index(start); end--) {
        if (!visitor.visit(group.removeLast())) {
          return false;
        }
      }
    }
    return true;
  }

  /** Visits the entries from a key on, or all. The walk's key begins as that key. */
  boolean walk(byte @Nullable [] from, ElementWalk walk) {
    for (int at = from == null ? 0 : (int) search(from); index(at) < size; ) {
      int header = header(at);
      setKey(at, header, MAX_LENGTH, walk);
      if (!visit(at, header, shared(header), walk)) {
        return false;
      }
      at = next(at, header);
    }
    return true;
  }

  /** Visits the entries below a key, or all, in descending order. */
  boolean walkBackward(byte @Nullable [] to, ElementWalk walk) {
    for (int end = to == null ? size : index((int) search(to)); end > 0; ) {
      int at = groups[groupOf(end - 1)];
      int[] positions = new int[end - index(at)];
      for (int i = 0; i < positions.length; at = next(at, header(at))) {
        positions[i++] = at;
      }
      int known = 0; // the bytes that the key shares with the one that was visited before
      for (int i = positions.length - 1; i >= 0; i--) {
        int missing = MAX_LENGTH; // the key is complete from here on
        for (int source = i; source == i || missing > known; source--) {
          int header = header(positions[source]);
          if (source == i || shared(header) < missing) {
            setKey(positions[source], header, missing, walk);
            missing = shared(header);
          }
        }
        int header = header(positions[i]);
        if (!visit(positions[i], header, known, walk)) {
          return false;
        }
        known = shared(header);
      }
      end -= positions.length;
    }
    return true;
  }

  /** Gives the walk the bytes of an entry's key that follow its shared prefix, up to a length. */
  private void setKey(int position, int header, int length, ElementWalk walk) {
    if (has(header, KEY_IN_CELL)) {
      byte[] cell = large(position);
      walk.setKey(0, cell, Cell.keyAt(cell), Math.min(length, Cell.keyLength(cell)));
    } else {
      int count = Math.min(length - shared(header), suffix(header));
      walk.setKey(shared(header), data, offset(position) + width(header), count);
    }
  }

  private boolean visit(int position, int header, int shared, ElementWalk walk) {
    if (has(header, IN_CELL)) {
      return walk.visit(StoredValue.at(large(position)));
    }
    int valueAt = offset(position) + width(header) + suffix(header);
    return walk.visit(
        shared, shared(header) + suffix(header), data, valueAt, valueAt + value(header));
  }

  @Override
  long rank(byte[] key) {
    return index((int) search(key));
  }

  @Override
  long countWithin(long limit) {
    long rest = limit;
    int at = 0;
    while (index(at) < size && (rest -= weightAt(at, header(at))) >= 0) {
      at = next(at, header(at));
    }
    return index(at);
  }

  @Override
  long weightOf(long rank) {
    long sum = 0;
    for (int at = 0; index(at) < Math.min(rank, size); at = next(at, header(at))) {
      sum += weightAt(at, header(at));
    }
    return sum;
  }

  @Override
  boolean isFull() {
    return used >= FULL_BYTES || size >= FULL_SIZE;
  }

  @Override
  boolean isSparse() {
    return used < FULL_BYTES * 3 / 8 && size < FULL_SIZE * 3 / 8;
  }

  @Override
  boolean fits(TreeNode right) {
    return used + ((PackedLeaf) right).used <= FULL_BYTES * 3 / 4
        && size + right.size <= FULL_SIZE * 3 / 4;
  }

  /** Encodes all entries again, since removals leave short groups. */
  @Override
  void append(byte[] separator, TreeNode right) {
    List<StoredValue> all = new ArrayList<>();
    scan(all::add);
    right.scan(all::add);
    cut(0, size);
    large = null;
    for (int i = 0; i < all.size(); i++) {
      putLast(all.get(i).cell(), i == 0 ? null : all.get(i - 1).cell());
    }
  }

  /**
   * Splits where keys are being pushed, so that full leaves stay behind. That is at an end of the
   * leaf, or beside the key that was added last. New collections arrive near the end of the tree,
   * with their elements in any order. Else it halves the bytes.
   */
  @Override
  int splitPoint(byte[] key) {
    int at = (int) rank(key);
    boolean pushed = at == 0 || at == size || at == lastAdded || at == lastAdded + 1;
    if (!pushed && Math.min(at, lastAdded) >= size * 3 / 4) {
      pushed = true;
      at = size * 7 / 8;
    }
    if (!pushed || used > FULL_BYTES * 5 / 4 || size > FULL_SIZE * 5 / 4) {
      int middle = 0;
      while (offset(middle) < used / 2) {
        middle = next(middle, header(middle));
      }
      at = index(middle);
    }
    return Math.clamp(at, 1, size - 1);
  }

  /** The shortest key that is above the left half. */
  @Override
  byte[] separator(int at) {
    byte[] first = cellAt(at);
    int from = Cell.keyAt(first);
    byte[] key = Arrays.copyOfRange(first, from, from + Cell.common(cellAt(at - 1), first) + 1);
    return Cell.pack(key, NOTHING, 0, StoredValue.NO_DEADLINE);
  }

  @Override
  PackedLeaf split(int at) {
    PackedLeaf right = copyFor(owner);
    right.cut(0, at);
    right.trim();
    cut(at, size);
    trim();
    return right;
  }

  /** Gives up all spare space, since this half may never grow again. */
  private void trim() {
    data = Arrays.copyOf(data, used);
    lastAdded = -1;
    if (large != null) {
      large = Arrays.stream(large).anyMatch(Objects::nonNull) ? Arrays.copyOf(large, size) : null;
    }
  }
}
