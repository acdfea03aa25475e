package dev.memdi.table;

import org.jspecify.annotations.Nullable;

/**
 * The path to the leaf that a tree has used last, since a command seldom leaves its leaf. Each use
 * checks the path against the separators around it, so no change of the tree makes it wrong.
 *
 * <p>A path has seven bits for each level, from the root down: the index of the child plus one, or
 * 0 if that is not known. References to the nodes would cost write barriers of the collector.
 */
final class Cursor {
  static final long NOWHERE = 0;

  private static final int BITS = 7;
  private static final int LEVELS = Long.SIZE / BITS;

  private long path = NOWHERE;

  /** The index of the first child on a path; negative if it is not known. */
  static int child(long path) {
    return (int) (path & ((1 << BITS) - 1)) - 1;
  }

  /** The path from that child on. */
  static long rest(long path) {
    return path >>> BITS;
  }

  /** Moves to the leaf of a key, with a descent only if that is another leaf. */
  TreeNode moveTo(TreeNode root, byte[] key) {
    TreeNode leaf = leafWith(root, key, key);
    return leaf != null ? leaf : descend(root, key);
  }

  /** Like {@link #moveTo}, and returns the path. */
  long pathTo(TreeNode root, byte[] key) {
    moveTo(root, key);
    return path;
  }

  /** Moves to the leaf of a key that is probably elsewhere. */
  TreeNode descend(TreeNode root, byte[] key) {
    long steps = NOWHERE;
    TreeNode node = root;
    for (int level = 0; node instanceof InnerNode inner; level++) {
      int at = inner.childOf(key);
      steps |= level < LEVELS ? (at + 1L) << (BITS * level) : 0;
      node = inner.child(at);
    }
    path = steps;
    return node;
  }

  /** Forgets the path. Returns it if it leads to the leaf of that key, or else {@link #NOWHERE}. */
  long leave(TreeNode root, byte[] key) {
    long known = leafWith(root, key, key) == null ? NOWHERE : path;
    path = NOWHERE;
    return known;
  }

  /** The leaf at the end of the path; null unless both keys belong to it. */
  @Nullable TreeNode leafWith(TreeNode root, byte[] low, byte[] high) {
    byte[] before = null;
    byte[] behind = null;
    TreeNode node = root;
    for (long steps = path; node instanceof InnerNode inner; steps = rest(steps)) {
      int at = child(steps);
      if (at < 0 || at > inner.size) {
        return null;
      }
      before = at > 0 ? inner.cells[at - 1] : before;
      behind = at < inner.size ? inner.cells[at] : behind;
      node = inner.child(at);
    }
    return (before == null || Cell.compare(before, low) <= 0)
            && (behind == null || Cell.compare(behind, high) > 0)
        ? node
        : null;
  }

  /** The leaf at the end of the path, whatever its keys are; null if there is none. */
  @Nullable TreeNode leaf(TreeNode root) {
    TreeNode node = root;
    for (long steps = path; node instanceof InnerNode inner; steps = rest(steps)) {
      if (child(steps) < 0 || child(steps) > inner.size) {
        return null;
      }
      node = inner.child(child(steps));
    }
    return node;
  }
}
