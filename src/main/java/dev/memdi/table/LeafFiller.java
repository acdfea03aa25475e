package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes ascending keys straight into the last leaf of a packed tree. The nodes above learn of them
 * once for each leaf, so nobody may use the tree between an accepted key and {@link #finish}.
 */
public final class LeafFiller {
  private final BPlusTree tree;
  private final Consumer<byte[]> added;
  private @Nullable PackedLeaf leaf;
  private byte[] last = {}; // the highest key of the leaf
  private long countBefore;
  private long weightBefore;

  LeafFiller(BPlusTree tree, Consumer<byte[]> added) {
    this.tree = tree;
    this.added = added;
  }

  /**
   * Adds an entry and returns its weight. Or else it finishes and returns 0, and the caller puts
   * the entry as usual: the leaf is full, or the entry is large or not the highest.
   */
  public long add(byte[] key, Bytes value) {
    PackedLeaf open = leaf != null ? leaf : openFor(key);
    if (open == null
        || open.isFull()
        || Math.max(key.length, value.length()) > PackedHeader.MAX_LENGTH) {
      finish();
      return 0;
    }
    int shorter = Math.min(key.length, last.length);
    int shared = KeyOrder.common(key, 0, last, 0, shorter);
    if (shared == key.length
        || (shared < shorter && Byte.compareUnsigned(key[shared], last[shared]) < 0)) {
      finish();
      return 0;
    }
    last = key;
    added.accept(key);
    return open.addLast(key, shared, value.array());
  }

  public void finish() {
    if (leaf != null) {
      tree.lastLeafGrew(leaf.count() - countBefore, leaf.weight() - weightBefore);
      leaf = null;
    }
  }

  private @Nullable PackedLeaf openFor(byte[] key) {
    byte[] highest = tree.lastCell();
    if (highest == null || Cell.compare(highest, key) >= 0) {
      return null;
    }
    leaf = tree.ownLastLeaf();
    last = Cell.key(highest);
    countBefore = leaf.count();
    weightBefore = leaf.weight();
    return leaf;
  }
}
