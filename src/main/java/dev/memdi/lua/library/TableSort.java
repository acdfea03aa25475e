package dev.memdi.lua.library;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaFunction;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import org.jspecify.annotations.Nullable;

/**
 * {@code table.sort}: Sedgewick's quicksort with the median of three. Lua uses that too, so items
 * that compare as equal end in the same order.
 */
record TableSort(LuaState lua, LuaTable table, @Nullable LuaFunction order) {
  static Object sort(LuaState lua, LuaArgs args) {
    LuaTable table = args.table(1);
    new TableSort(lua, table, args.get(2) == null ? null : args.function(2))
        .sort(1, table.length());
    return LuaValues.NONE;
  }

  /** Recurses only into the smaller part, so the depth is logarithmic. */
  private void sort(int first, int last) {
    int low = first;
    int high = last;
    while (low < high) {
      putInOrder(low, high);
      int middle = (low + high) >>> 1;
      if (middle > low && !putInOrder(low, middle)) {
        putInOrder(middle, high);
      }
      if (high - low < 3) {
        return;
      }
      int split = partition(low, middle, high);
      if (split - low < high - split) {
        sort(low, split - 1);
        low = split + 1;
      } else {
        sort(split + 1, high);
        high = split - 1;
      }
    }
  }

  /** Returns where the pivot ends. The first and the last item stop the scans. */
  private int partition(int low, int middle, int high) {
    Object pivot = table.get(middle);
    swap(middle, high - 1);
    int up = low;
    int down = high - 1;
    while (true) {
      while (less(table.get(++up), pivot)) {
        checkOrder(up <= high);
      }
      while (less(pivot, table.get(--down))) {
        checkOrder(down >= low);
      }
      if (down < up) {
        swap(high - 1, up);
        return up;
      }
      swap(up, down);
    }
  }

  private void checkOrder(boolean isInRange) {
    if (!isInRange) {
      throw lua.error("invalid order function for sorting");
    }
  }

  /** Whether it had to swap them. */
  private boolean putInOrder(int earlier, int later) {
    boolean swaps = less(table.get(later), table.get(earlier));
    if (swaps) {
      swap(earlier, later);
    }
    return swaps;
  }

  private boolean less(@Nullable Object a, @Nullable Object b) {
    lua.step(3);
    return order == null
        ? lua.less(a, b)
        : LuaValues.isTrue(LuaValues.first(lua.call(order, a, b)));
  }

  private void swap(int i, int j) {
    Object first = table.get(i);
    table.set(i, table.get(j));
    table.set(j, first);
  }
}
