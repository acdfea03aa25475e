package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.document.CommaSearch;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.JsonSource;
import dev.memdi.document.StringLiterals;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a document that is stored as a B-tree over its compact text. The leaves are pieces of that
 * text, and the other nodes have {@link IndexEntries}. Each node is an element of part 0, whose
 * name is its number in eight bytes.
 *
 * <p>The root has the empty name. For a short document it is just the text. Otherwise it has a zero
 * byte, its height in one byte, the next unused number in eight bytes, and its entries.
 */
final class PieceTree extends JsonSource {
  static final Bytes ROOT = Bytes.EMPTY;

  private static final int HEADER_BYTES = 2 + Long.BYTES;
  private static final int CACHED_NODES = 16;
  private static final int STEPS_PER_NODE = 64;

  /** More than any valid node has. The fixed charge for a node needs such a bound. */
  private static final int MAX_NODE_BYTES = 65 << 10;

  final byte[] top;
  final int height;
  final long nextNumber;
  private final int length;
  private final Function<Bytes, @Nullable Bytes> elements;
  private final byte[][] cached;
  private final long[] cachedNumbers; // numbers start at 1

  PieceTree(Function<Bytes, @Nullable Bytes> elements, LongSupplier count, DocumentBudget budget) {
    super(budget);
    this.elements = elements;
    Bytes root = element(elements, ROOT);
    height = isIndex(root) ? root.at(1) : 0;
    top = height == 0 ? root.array() : root.from(HEADER_BYTES).array();
    nextNumber = height == 0 ? 1 : ByteBuffer.wrap(root.array()).getLong(2);
    cached = new byte[height == 0 ? 0 : CACHED_NODES][];
    cachedNumbers = new long[cached.length];
    int sum = 0;
    for (IndexEntries entry = new IndexEntries(top); height > 0 && entry.next(); ) {
      sum += entry.length();
    }
    length = height == 0 ? top.length : sum;
    // A restore stores unchecked nodes, and this length decides how much work a command may do.
    if (height > 0 && length > count.getAsLong() * PieceLayout.STANDARD.capacity(0)) {
      throw new IncompleteDocumentException("the JSON document is shorter than its index states");
    }
  }

  static boolean isIndex(Bytes root) {
    return root.at(0) == 0;
  }

  static Bytes encodeRoot(byte[] top, int height, long nextNumber) {
    if (height == 0) {
      return Bytes.wrap(top);
    }
    ByteBuffer root = ByteBuffer.allocate(HEADER_BYTES + top.length);
    return Bytes.wrap(root.putShort((short) height).putLong(nextNumber).put(top).array());
  }

  static Bytes nameOf(long number) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static Bytes element(Function<Bytes, @Nullable Bytes> elements, Bytes name) {
    Bytes value = elements.apply(name);
    if (value == null || value.length() > MAX_NODE_BYTES) {
      throw new IncompleteDocumentException("a part of the JSON document is missing or too long");
    }
    return value;
  }

  /** Reads a node. Only a few stay in memory, however much of the document a command scans. */
  byte[] node(long number) {
    int slot = (int) (number % CACHED_NODES);
    budget.work(STEPS_PER_NODE);
    if (cachedNumbers[slot] != number) {
      cached[slot] = element(elements, nameOf(number)).array();
      cachedNumbers[slot] = number;
    }
    return cached[slot];
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  protected void load(int position) {
    byte[] node = top;
    int start = 0;
    for (int level = height; level > 0; level--) {
      IndexEntries entry = new IndexEntries(node);
      while (entry.next() && start + entry.length() <= position) {
        start += entry.length();
      }
      node = node(entry.child());
      if (level == 1 && (node.length != entry.length() || start + node.length <= position)) {
        throw new IncompleteDocumentException(
            "a piece of the JSON document does not fit its index");
      }
    }
    setPiece(node, start);
  }

  @Override
  protected int escapeBytesBefore(int position) {
    byte[] node = top;
    int offset = position;
    int count = 0;
    boolean followsBackslash = false;
    for (int level = height; level > 0; level--) {
      IndexEntries entry = new IndexEntries(node);
      while (entry.next() && entry.length() <= offset) {
        offset -= entry.length();
        count += entry.escapeBytes();
        followsBackslash = entry.endMode() == CommaSearch.AFTER_BACKSLASH;
      }
      node = node(entry.child());
    }
    budget.work(offset);
    return count + StringLiterals.escapeBytes(node, 0, offset, followsBackslash);
  }

  @Override
  protected void skip(CommaSearch search) {
    Bytes name = search.name();
    budget.work(name == null ? 0 : name.length());
    skipWithin(
        top,
        height,
        0,
        search,
        name == null ? 0 : StringLiterals.hash(name.array(), 0, name.length()));
  }

  /** Returns whether the search has reached a piece that it must scan. */
  private boolean skipWithin(byte[] node, int level, int offset, CommaSearch search, long hash) {
    if (level == 0) {
      setPiece(node, offset);
      return true;
    }
    int end = offset;
    for (IndexEntries entry = new IndexEntries(node); entry.next(); ) {
      int start = end;
      end += entry.length();
      if (end <= search.position()) {
        continue;
      }
      boolean counts =
          entry.leastDepth() == search.level() && (search.name() == null || entry.mayHave(hash));
      int commas = counts ? entry.commas() : 0;
      if (start == search.position()
          && entry.leastDepth() >= search.level()
          && commas < search.commasLeft()) {
        search.jump(entry.length(), commas, entry.endDepth(), entry.endMode());
      } else if (skipWithin(node(entry.child()), level - 1, start, search, hash)) {
        return true;
      }
    }
    return false;
  }
}
