package dev.memdi.table;

import dev.memdi.api.ElementSlice;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One pass over a range of {@link Elements}, which reads packed leaves in place. */
final class ElementWalk implements BPlusTree.Visitor {
  private static final int USUAL_KEY = 64;

  private final ElementSlice slice = new ElementSlice();
  private final Predicate<ElementSlice> visitor;
  private final boolean backward;
  private final byte @Nullable [] bound; // where the pass ends
  private byte[] key; // a leaf stores only the end of each key, so it is put together here
  private int decisive = Integer.MAX_VALUE; // a key that shares as much with the last is in range

  private ElementWalk(
      byte[] from, byte @Nullable [] to, boolean backward, Predicate<ElementSlice> visitor) {
    this.visitor = visitor;
    this.backward = backward;
    this.bound = backward ? from : to;
    this.key = Arrays.copyOf(from, Math.clamp(from.length, USUAL_KEY, PackedHeader.MAX_LENGTH));
  }

  /** See {@link OrderedCells#walk}. */
  static void run(
      TreeNode root,
      byte[] from,
      byte @Nullable [] to,
      boolean backward,
      Predicate<ElementSlice> visitor) {
    new ElementWalk(from, to, backward, visitor).walk(root, backward ? to : from);
  }

  /** Moves the slice to the element in a cell. */
  static ElementSlice of(ElementSlice slice, byte[] cell) {
    int valueAt = Cell.valueAt(cell);
    return slice
        .setName(cell, Cell.keyAt(cell) + Elements.PREFIX, valueAt)
        .setValue(cell, valueAt, cell.length);
  }

  /** Null starts at the node's end. Returns whether to continue with the next node. */
  private boolean walk(TreeNode node, byte @Nullable [] start) {
    if (node instanceof InnerNode inner) {
      int first = start != null ? inner.childOf(start) : backward ? inner.size : 0;
      for (int at = first; at >= 0 && at <= inner.size; at += backward ? -1 : 1) {
        if (!walk(inner.child(at), at == first ? start : null)) {
          return false;
        }
      }
      return true;
    } else if (node instanceof PackedLeaf leaf) {
      return backward ? leaf.walkBackward(start, this) : leaf.walk(start, this);
    } else if (backward) {
      return node.scanBackward(start, this);
    }
    return start == null ? node.scan(this) : node.scan(start, this);
  }

  /** Copies a part of the next key to its place. */
  void setKey(int at, byte[] array, int from, int length) {
    if (at + length > key.length) {
      key = Arrays.copyOf(key, PackedHeader.MAX_LENGTH);
    }
    System.arraycopy(array, from, key, at, length);
  }

  /** Visits the key that was set, which shares at least {@code shared} bytes with the last one. */
  boolean visit(int shared, int keyLength, byte[] value, int from, int to) {
    return (shared >= decisive || isInRange(key, 0, keyLength))
        && visitor.test(slice.setName(key, Elements.PREFIX, keyLength).setValue(value, from, to));
  }

  @Override
  public boolean visit(StoredValue stored) {
    byte[] cell = stored.cell();
    return isInRange(cell, Cell.keyAt(cell), Cell.keyLength(cell)) && visitor.test(of(slice, cell));
  }

  private boolean isInRange(byte[] array, int from, int length) {
    if (bound == null) {
      return true;
    }
    int shorter = Math.min(length, bound.length);
    int same = KeyOrder.common(array, from, bound, 0, shorter);
    decisive = Math.min(same + 1, bound.length);
    boolean isBelow =
        same == shorter
            ? length < bound.length
            : Byte.compareUnsigned(array[from + same], bound[same]) < 0;
    return isBelow != backward;
  }
}
