package dev.memdi.lua;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A table, without its metamethods. It charges its run for its work and its memory.
 *
 * <p>The array part has the keys from 1 to its size. It gets a new size when the hash part is full:
 * the largest power of two of which more than half is in use. That is Lua's rule, so the length of
 * a list with holes is as in Lua. The hash part keeps its entries in the order of insertion.
 */
public final class LuaTable extends LuaObject {
  static final String READ_ONLY = "Attempt to modify a readonly table";

  private static final int[] NO_LINKS = {};
  private static final int SMALL = 64;

  @Nullable Object[] array = LuaValues.NONE;

  /** Keys and values in turn. A removed entry keeps its key, so that a traversal can continue. */
  @Nullable Object[] entries = LuaValues.NONE;

  /** The first entry of each bucket, then the successor of each entry; from 1, and 0 for none. */
  private int[] links = NO_LINKS;

  /** Null if the table is shared. */
  private final @Nullable LuaState lua;

  private int entryCount;
  private @Nullable LuaTable metatable;
  private boolean readOnly;

  LuaTable(@Nullable LuaState lua, int arraySize, int hashSize) {
    this.lua = lua;
    resizeArray(arraySize);
    newHashPart(hashSize);
  }

  void freeze() {
    readOnly = true;
  }

  LuaTable copyFor(LuaState owner, LuaTable newMetatable) {
    LuaTable copy = new LuaTable(owner, 0, 0);
    copy.entries = entries.clone();
    copy.links = links.clone();
    copy.entryCount = entryCount;
    copy.metatable = newMetatable;
    copy.readOnly = true;
    return copy;
  }

  public boolean isReadOnly() {
    return readOnly;
  }

  public @Nullable LuaTable metatable() {
    return metatable;
  }

  public void setMetatable(@Nullable LuaTable table) {
    checkWritable();
    metatable = table;
  }

  public @Nullable Object get(int index) {
    return index > 0 && index <= array.length ? array[index - 1] : getEntry((double) index);
  }

  public @Nullable Object get(@Nullable Object key) {
    int index = asIndex(key);
    if (index > 0 && index <= array.length) {
      return array[index - 1];
    }
    return key == null ? null : getEntry(key);
  }

  public void set(int index, @Nullable Object value) {
    checkWritable();
    if (index > 0 && index <= array.length) {
      array[index - 1] = value;
    } else {
      put((double) index, value);
    }
  }

  public void set(@Nullable Object key, @Nullable Object value) {
    checkWritable();
    put(checkKey(key), value);
  }

  Object checkKey(@Nullable Object key) {
    if (key == null || (key instanceof Double number && number.isNaN())) {
      throw Objects.requireNonNull(lua).error("table index is " + (key == null ? "nil" : "NaN"), 0);
    }
    return key;
  }

  private void checkWritable() {
    if (readOnly) {
      throw new LuaError(READ_ONLY);
    }
  }

  void put(Object key, @Nullable Object value) {
    int index = asIndex(key);
    if (index > 0 && index <= array.length) {
      array[index - 1] = value;
      return;
    }
    int entry = find(key);
    if (entry > 0) {
      entries[2 * entry - 1] = value;
    } else if (entryCount < hashCapacity()) {
      append(key, value);
    } else {
      rehash(index);
      put(key, value);
    }
  }

  /** Puts the values into the array part, behind the first {@code offset} items. */
  void setAll(int offset, @Nullable Object[] values) {
    int size = offset + values.length;
    if (size > array.length) {
      resizeArray(size);
      for (int i = 0; i < entryCount; i++) {
        int index = asIndex(entries[2 * i]);
        if (index > 0 && index <= size) {
          entries[2 * i + 1] = null;
        }
      }
    }
    System.arraycopy(values, 0, array, offset, values.length);
  }

  /**
   * Copies the values from {@code first} to {@code last} to the next higher (1) or lower (-1) key.
   */
  public void move(int first, int last, int by) {
    checkWritable();
    long count = (long) last - first + 1;
    if (count > 0
        && Math.min(first, (long) first + by) > 0
        && Math.max(last, last + by) <= array.length) {
      step((int) (count / 16));
      System.arraycopy(array, first - 1, array, first - 1 + by, (int) count);
      return;
    }
    for (long i = 0; i < count; i++) {
      step(2);
      int from = (int) (by > 0 ? last - i : first + i);
      Object value = get(from);
      if (value != null || get(from + by) != null) {
        set(from + by, value);
      }
    }
  }

  /** Lua's {@code #}: an index that has a value, where the next has none. */
  public int length() {
    int present = 0;
    int absent = array.length;
    if (absent == 0 || array[absent - 1] != null) {
      if (entryCount == 0) {
        return absent;
      }
      present = absent++;
      while (get(absent) != null) {
        step(2);
        present = absent;
        if (absent > Integer.MAX_VALUE / 2) {
          return firstBorder();
        }
        absent *= 2;
      }
    }
    step((Integer.SIZE - Integer.numberOfLeadingZeros(absent - present)) / 2);
    while (absent - present > 1) {
      int middle = (present + absent) >>> 1;
      if (get(middle) == null) {
        absent = middle;
      } else {
        present = middle;
      }
    }
    return present;
  }

  private int firstBorder() {
    int border = 0;
    while (get(border + 1) != null) {
      step(1);
      border++;
    }
    return border;
  }

  /** The next position that has a value, or 0 at the end. Start with 0. */
  public int next(int position) {
    int end = array.length + entryCount;
    int at = position + 1;
    while (at <= end && valueAt(at) == null) {
      at++;
    }
    step(1 + (at - position) / 4);
    return at <= end ? at : 0;
  }

  public Object keyAt(int position) {
    if (position <= array.length) {
      return (double) position;
    }
    return Objects.requireNonNull(entries[2 * (position - array.length) - 2]);
  }

  public @Nullable Object valueAt(int position) {
    return position <= array.length
        ? array[position - 1]
        : entries[2 * (position - array.length) - 1];
  }

  /** The position of a key, or 0. */
  int positionOf(Object key) {
    int index = asIndex(key);
    if (index > 0 && index <= array.length) {
      return index;
    }
    int entry = find(key);
    return entry == 0 ? 0 : array.length + entry;
  }

  int hashCapacity() {
    return entries.length / 2;
  }

  /** The key as an int, or 0 if it is none. */
  private static int asIndex(@Nullable Object key) {
    return key instanceof Double number && number.intValue() == number ? number.intValue() : 0;
  }

  private @Nullable Object getEntry(Object key) {
    int entry = find(key);
    return entry == 0 ? null : entries[2 * entry - 1];
  }

  /** Each entry in the way costs steps, so keys that collide on purpose soon end the run. */
  private int find(Object key) {
    if (entryCount == 0) {
      return 0;
    }
    int hash = hash(key);
    int entry = links[bucket(hash)];
    while (entry > 0 && !matches(entries[2 * entry - 2], key, hash)) {
      step(2);
      entry = links[hashCapacity() + entry - 1];
    }
    step(entryCount > 4096 ? 8 : 1); // a large table misses the processor's cache
    return entry;
  }

  @SuppressWarnings("ReferenceEquality") // the same string needs no comparison of its bytes
  private boolean matches(@Nullable Object stored, Object key, int hash) {
    if (stored == key) {
      return true;
    }
    if (stored instanceof String text) {
      if (text.hashCode() != hash) {
        return false;
      }
      step(text.length() / LuaState.BYTES_PER_STEP);
      return text.equals(key);
    }
    if (stored instanceof Double a) {
      return key instanceof Double b && a.doubleValue() == b.doubleValue();
    }
    return stored instanceof Boolean && stored.equals(key);
  }

  /** A string keeps its hash, so the charge for its allocation covers the hashing too. */
  private int hash(Object key) {
    if (key instanceof String text) {
      return text.hashCode();
    }
    if (key instanceof Double number) {
      long bits = Double.doubleToRawLongBits(number + 0.0); // -0 is the same key as 0
      return Long.hashCode(bits * 0x9E3779B97F4A7C15L);
    }
    if (key instanceof LuaObject object) {
      return lua == null ? 0 : lua.idOf(object);
    }
    return key.hashCode();
  }

  private int bucket(int hash) {
    return (int) ((Integer.toUnsignedLong(hash * 0x9E3779B9) * hashCapacity()) >>> 32);
  }

  private void append(Object key, @Nullable Object value) {
    int bucket = bucket(hash(key));
    entries[2 * entryCount] = key;
    entries[2 * entryCount + 1] = value;
    links[hashCapacity() + entryCount] = links[bucket];
    links[bucket] = ++entryCount;
  }

  /** Makes space for one more key. {@code newIndex} is that key if it is an int. */
  private void rehash(int newIndex) {
    @Nullable Object[] oldArray = array;
    @Nullable Object[] old = entries;
    int arraySize = bestArraySize(newIndex);
    int needed = newIndex > 0 && newIndex <= arraySize ? 0 : 1;
    boolean hadRemovals = false;
    for (int i = arraySize; i < oldArray.length; i++) {
      needed += oldArray[i] == null ? 0 : 1;
    }
    for (int i = 0; i < old.length; i += 2) {
      int index = asIndex(old[i]);
      hadRemovals |= old[i + 1] == null;
      needed += old[i + 1] == null || (index > 0 && index <= arraySize) ? 0 : 1;
    }
    // Without spare space, a full table that loses and gains a key in turn would be rebuilt each
    // time.
    newHashPart(hadRemovals ? needed + needed / 4 : needed);
    resizeArray(arraySize);
    for (int i = arraySize; i < oldArray.length; i++) {
      if (oldArray[i] != null) {
        append((double) (i + 1), oldArray[i]);
      }
    }
    for (int i = 0; i < old.length; i += 2) {
      Object key = old[i];
      int index = asIndex(key);
      if (key == null || old[i + 1] == null) {
        continue;
      }
      if (index > 0 && index <= arraySize) {
        array[index - 1] = old[i + 1];
      } else {
        append(key, old[i + 1]);
      }
    }
  }

  private int bestArraySize(int newIndex) {
    step(8 + entries.length);
    if (newIndex <= 0 && (array.length > SMALL || (array.length == 0 && entryCount == 0))) {
      return array.length; // other keys do not pay for counting a long list
    }
    step(array.length / 4);
    int max = array.length + entryCount + 1;
    int[] perPowerOfTwo = new int[powerOfTwo(max) + 2];
    for (int i = 0; i < array.length; i++) {
      perPowerOfTwo[powerOfTwo(i + 1)] += array[i] == null ? 0 : 1;
    }
    for (int i = 0; i <= entryCount; i++) {
      int index =
          i == entryCount ? newIndex : entries[2 * i + 1] == null ? 0 : asIndex(entries[2 * i]);
      if (index > 0 && powerOfTwo(index) < perPowerOfTwo.length) {
        perPowerOfTwo[powerOfTwo(index)]++;
      }
    }
    int best = 0;
    int used = 0;
    for (int power = 0; power < perPowerOfTwo.length; power++) {
      used += perPowerOfTwo[power];
      if (used > (1 << power) / 2) {
        best = 1 << power;
      }
    }
    return best;
  }

  /** The exponent of the least power of two that is at least {@code count}. */
  private static int powerOfTwo(int count) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(count - 1);
  }

  private void resizeArray(int size) {
    if (size != array.length) {
      allocate((long) LiveBytes.VALUE * Math.max(0, size - array.length));
      array = Arrays.copyOf(array, size);
    }
  }

  private void newHashPart(int size) {
    long capacity = size == 0 ? 0 : 1L << powerOfTwo(size);
    if (capacity > 0) {
      allocate(LiveBytes.ENTRY * capacity);
    }
    entries = capacity == 0 ? LuaValues.NONE : new Object[(int) (2 * capacity)];
    links = capacity == 0 ? NO_LINKS : new int[(int) (2 * capacity)];
    entryCount = 0;
  }

  private void step(int steps) {
    if (lua != null) {
      lua.step(steps);
    }
  }

  private void allocate(long bytes) {
    if (lua != null) {
      lua.allocate(bytes);
      lua.checkLength(bytes / LiveBytes.VALUE * 2);
    }
  }
}
