package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.command.CollectionView;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.TextEdits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Writes a {@link PieceTree} once. Edits take one pass from left to right, which rewrites the
 * touched pieces and the index nodes above them. A node that overflows is split, and one below a
 * quarter of its capacity joins its right sibling.
 */
final class PieceTreeWriter {
  /** A replaced node, whose number the next new node takes. */
  private record Freed(long number, Bytes content) {}

  private final CollectionView.Part part;
  private final PieceLayout layout;
  private final DocumentBudget budget;
  private final NodeSummarizer summarizer;
  private final List<Freed> freed = new ArrayList<>();
  private long nextNumber = 1;
  private List<TextEdits.Edit> edits = List.of();
  private int nextEdit;

  PieceTreeWriter(CollectionView.Part part, PieceLayout layout, DocumentBudget budget) {
    this.part = part;
    this.layout = layout;
    this.budget = budget;
    this.summarizer = new NodeSummarizer(layout);
  }

  /** Replaces the whole document, if there is one. */
  void store(Bytes compact) {
    if (compact.length() > layout.capacity(0)) {
      part.removeRange(null, null);
      writeRoot(compact.array(), 0);
      return;
    }
    Bytes before = part.put(PieceTree.ROOT, compact);
    if (before != null && PieceTree.isIndex(before)) {
      part.removeRange(CollectionView.Part.after(PieceTree.ROOT), null);
    }
  }

  /** Applies ordered edits. The tree is outdated afterwards. */
  void apply(PieceTree tree, List<TextEdits.Edit> ordered) {
    edits = ordered;
    nextNumber = tree.nextNumber;
    writeRoot(
        tree.height == 0 ? editPiece(tree.top, 0) : editIndex(tree, tree.top, tree.height, 0),
        tree.height);
    freed.forEach(node -> part.remove(PieceTree.nameOf(node.number)));
  }

  private void writeRoot(byte[] content, int oldHeight) {
    byte[] top = content;
    int height = oldHeight;
    while (size(top, height) > layout.capacity(height)) {
      ByteWriter parent = new ByteWriter();
      writeNodes(top, height++, parent);
      top = parent.toBytes().array();
    }
    for (; height > 0 && size(top, height) == 1; height--) {
      IndexEntries only = new IndexEntries(top);
      only.next();
      top = Objects.requireNonNull(part.remove(PieceTree.nameOf(only.child()))).array();
    }
    part.put(PieceTree.ROOT, PieceTree.encodeRoot(top, height, nextNumber));
  }

  /** Returns the new entries of a node, which may be any number. */
  private byte[] editIndex(PieceTree tree, byte[] node, int height, int offset) {
    ByteWriter out = new ByteWriter(node.length);
    byte[] pending = Bytes.EMPTY.array();
    int end = offset;
    for (IndexEntries entry = new IndexEntries(node); entry.next(); ) {
      int start = end;
      end += entry.length();
      if (pending.length == 0 && !hasEditBefore(nextEdit, end)) {
        entry.copyTo(out);
        summarizer.pass(entry);
        continue;
      }
      byte[] child = tree.node(entry.child());
      byte[] edited =
          height == 1 ? editPiece(child, start) : editIndex(tree, child, height - 1, start);
      freed.add(new Freed(entry.child(), edited.length == 0 ? Bytes.EMPTY : Bytes.wrap(child)));
      pending =
          pending.length == 0 ? edited : Bytes.wrap(pending).concat(Bytes.wrap(edited)).array();
      if (size(pending, height - 1) > layout.capacity(height - 1) / 4) {
        writeNodes(pending, height - 1, out);
        pending = Bytes.EMPTY.array();
      }
    }
    writeNodes(pending, height - 1, out);
    return out.size() == out.array().length ? out.array() : out.toBytes().array();
  }

  /** Returns the new text of a piece. The text of an edit goes to the piece in which it starts. */
  private byte[] editPiece(byte[] piece, int start) {
    int end = start + piece.length;
    int length = piece.length;
    for (int i = nextEdit; hasEditBefore(i, end); i++) {
      TextEdits.Edit edit = edits.get(i);
      length += edit.from() < start ? 0 : edit.text().length();
      length -= Math.min(edit.to(), end) - Math.max(edit.from(), start);
    }
    ByteWriter out = new ByteWriter(length);
    int kept = start;
    for (; hasEditBefore(nextEdit, end); nextEdit++) {
      TextEdits.Edit edit = edits.get(nextEdit);
      if (edit.from() >= start) {
        out.putRaw(piece, kept - start, edit.from() - kept);
        out.putRaw(edit.text().array(), 0, edit.text().length());
      }
      if (edit.to() > end) {
        return out.array();
      }
      kept = edit.to();
    }
    out.putRaw(piece, kept - start, end - kept);
    return out.array();
  }

  private boolean hasEditBefore(int index, int end) {
    return index < edits.size() && edits.get(index).from() < end;
  }

  /** Stores content as one node if it fits, and else as equal nodes with room to grow. */
  private void writeNodes(byte[] content, int height, ByteWriter parent) {
    int size = size(content, height);
    int capacity = layout.capacity(height);
    int nodes = Math.ceilDiv(size, size <= capacity ? capacity : capacity - capacity / 4);
    IndexEntries entry = new IndexEntries(content);
    int entries = 0;
    int from = 0;
    for (int i = 1; i <= nodes; i++) {
      int share = (int) ((long) size * i / nodes);
      while (height > 0 && entries < share && entry.next()) {
        entries++;
      }
      int to = height > 0 ? entry.end() : i == nodes ? size : cutNear(content, share);
      writeNode(nodes == 1 ? content : Arrays.copyOfRange(content, from, to), height, parent);
      from = to;
    }
  }

  /** Prefers a cut before a comma, since a name that is cut makes its piece's filter useless. */
  private int cutNear(byte[] text, int position) {
    for (int at = position; at > position - layout.capacity(0) / 8; at--) {
      if (text[at] == ',') {
        return at;
      }
    }
    return position;
  }

  private void writeNode(byte[] node, int height, ByteWriter parent) {
    Freed place = freed.isEmpty() ? new Freed(nextNumber++, Bytes.EMPTY) : freed.removeLast();
    if (height == 0) {
      budget.work(node.length);
      summarizer.describePiece(place.number, node, parent);
    } else {
      summarizer.describeIndex(place.number, node, parent);
    }
    if (!Arrays.equals(node, place.content.array())) {
      part.put(PieceTree.nameOf(place.number), Bytes.wrap(node));
    }
  }

  private static int size(byte[] content, int height) {
    return height == 0 ? content.length : IndexEntries.count(content);
  }
}
