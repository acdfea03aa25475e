package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementSlice;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values of names in one part of a packed tree. A search continues where the last one has
 * ended, and descends again only behind that group. So close names merge, and distant ones skip.
 */
final class ElementLookup implements Function<ElementSlice, @Nullable Bytes> {
  private final Cursor cursor = new Cursor();
  private final TreeNode root;
  private final byte[] start;
  private byte[] key; // of the last search
  private @Nullable PackedLeaf leaf;
  private long found;

  ElementLookup(TreeNode root, long number, int part) {
    this.root = root;
    this.start = Elements.start(number, part);
    this.key = start;
  }

  @Override
  public @Nullable Bytes apply(ElementSlice name) {
    int common = moveKeyTo(name.nameArray(), name.nameFrom(), name.nameTo() - name.nameFrom());
    PackedLeaf in = leaf;
    if (in == null
        || common < 0
        || (found = in.searchOn(found, key, common)) == PackedLeaf.BEYOND) {
      if (!(cursor.descend(root, key) instanceof PackedLeaf packed)) {
        StoredValue stored = root.get(key);
        return stored == null ? null : stored.value();
      }
      leaf = in = packed;
      found = in.search(key);
    }
    if (key.length > PackedHeader.MAX_LENGTH) { // a command may have many lookups, all uncounted
      key = start;
      leaf = null;
    }
    return in.valueOf(found);
  }

  /** Returns the bytes that the key shares with the last one, or -1 unless it is higher. */
  private int moveKeyTo(byte[] array, int from, int length) {
    int shorter = Math.min(length, key.length - start.length);
    int same = KeyOrder.common(array, from, key, start.length, shorter);
    int common = start.length + same;
    boolean isHigher =
        same < length
            && (same == shorter || Byte.compareUnsigned(array[from + same], key[common]) > 0);
    if (key.length != start.length + length) {
      key = Arrays.copyOf(key, start.length + length);
    }
    System.arraycopy(array, from + same, key, common, length - same);
    return isHigher ? common : -1;
  }
}
