package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.StringView;
import dev.memdi.store.history.StringHistory;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the strings of a {@link WriteTransaction} that are in {@link StringPieces}, and decides
 * which are. Replay depends on these rules.
 */
final class StringWriter {
  private static final int PIECE_BYTES = 2048;

  /** A string that is set as a whole stays whole up to this many pieces, since GET is faster. */
  private static final int WHOLE_PIECES = 32;

  /** A string that is edited stays whole up to this share of a piece. Each edit keeps a copy. */
  private static final int EDITED_SHARE = 8;

  /** The records that undo a patch, without its bytes: see {@link CommandMemory}. */
  private static final int PATCH_MEMORY = 192;

  private final WriteTransaction transaction;
  private final Elements elements;
  private final List<StringHistory.Overwritten> overwritten = new ArrayList<>();
  private int pieceBytes = PIECE_BYTES;

  StringWriter(WriteTransaction transaction, Elements elements) {
    this.transaction = transaction;
    this.elements = elements;
  }

  /** For tests, which need many pieces in short strings. */
  void usePieces(int bytes) {
    pieceBytes = bytes;
  }

  /** Whether a string of that length is too long to be stored as a whole, if there is a choice. */
  boolean isLong(long length) {
    return length > (long) WHOLE_PIECES * pieceBytes;
  }

  /**
   * Whether a string of that length may go into pieces. They take more than one array, so without
   * free memory, a whole string stays whole unless it grows.
   */
  boolean maySplit(@Nullable StoredValue before, long length) {
    boolean fitsWhole = before != null && !before.hasElements() && length <= before.length();
    return transaction.bounds().allowsLargeData()
        && transaction.elements().canCreate()
        && (transaction.bounds().room() == WriteBounds.Room.FREE || !fitsWhole);
  }

  /** Whether {@link #edit} takes a time that does not depend on the length of the string. */
  boolean editsPieces(@Nullable StoredValue stored, long length) {
    return (stored != null && stored.isInPieces())
        || (length > pieceBytes / EDITED_SHARE && maySplit(stored, length));
  }

  /** Stores new pieces. The caller gives them to a key. */
  StringPieces split(byte[] bytes, int length) {
    transaction.budget().spendOnBytes(bytes.length);
    StringPieces pieces = create(length, pieceBytes);
    int from = 0;
    do {
      int to = from + Math.min(pieceBytes, bytes.length - from);
      int end = StringPieces.endWithoutZeros(bytes, from, to);
      if (end > from || from == 0) { // a number without elements would count as free
        byte[] key = pieces.keyAt(from);
        add(key, StoredValue.ofPart(key, bytes, from, end));
      }
      from = to;
    } while (from < bytes.length);
    return pieces;
  }

  private StringPieces create(int length, int size) {
    transaction.noteCommands();
    return new StringPieces(transaction.elements().create(), length, size);
  }

  /** The growth counts when a key gets the string, against that of the string which it replaces. */
  private void add(byte[] key, StoredValue piece) {
    elements.put(key, piece);
    transaction.elements().changed(transaction.size(), 0, () -> elements.remove(key));
  }

  /** Gives a key a copy of another key's string. */
  void copy(Key to, StoredValue from, long deadline, List<Cause> causes) {
    if (!from.isInPieces()) {
      transaction.put(to, from, deadline, causes);
    } else if (!transaction.elements().canCreate()) {
      transaction.put(to, from.string(elements.cells()), deadline, causes);
    } else {
      transaction.budget().spendOn(from);
      StringPieces source = from.pieces();
      List<StoredValue> all = new ArrayList<>();
      source.scan(elements.cells(), 0, source.length(), all::add);
      StringPieces copy = create(source.length(), source.pieceBytes());
      for (StoredValue piece : all) {
        StoredValue own = Elements.withNumber(piece, copy.number());
        add(own.key().array(), own);
        transaction.memory().wrote(piece.length());
      }
      transaction.put(to, copy, deadline, causes);
    }
  }

  /**
   * Changes parts of a string, which keeps its deadline.
   *
   * @param stored what the key holds: a string, or nothing
   * @param length the new length, which is at least the old one; zeros fill the gaps
   */
  void edit(
      Key key,
      @Nullable StoredValue stored,
      int length,
      List<StringView.Patch> patches,
      List<Cause> causes) {
    long deadline = stored == null ? StoredValue.NO_DEADLINE : stored.deadline();
    if (!editsPieces(stored, length)) {
      transaction.budget().spendOnBytes(length);
      byte[] whole = Arrays.copyOf(wholeBytes(stored), length);
      for (StringView.Patch patch : patches) {
        System.arraycopy(patch.bytes().array(), 0, whole, patch.offset(), patch.bytes().length());
      }
      transaction.put(key, Bytes.wrap(whole), deadline, causes);
      return;
    }
    StringPieces pieces =
        stored != null && stored.isInPieces()
            ? stored.pieces().withLength(length)
            : split(wholeBytes(stored), length);
    for (StringView.Patch patch : patches) {
      Bytes bytes = patch.bytes();
      transaction.budget().spendOnBytes((long) pieces.pieceBytes() + bytes.length());
      for (int from = 0, to; from < bytes.length(); from = to) {
        int offset = (patch.offset() + from) % pieces.pieceBytes();
        to = from + Math.min(pieces.pieceBytes() - offset, bytes.length() - from);
        Bytes part = to - from == bytes.length() ? bytes : Bytes.copyOf(bytes.array(), from, to);
        patch(pieces.keyAt(patch.offset() + from), offset, part);
      }
      transaction.memory().wrote(bytes.length());
    }
    transaction.put(key, pieces, deadline, causes);
  }

  private static byte[] wholeBytes(@Nullable StoredValue stored) {
    return (stored == null ? Bytes.EMPTY : stored.value()).array();
  }

  /** Changes one piece. Its undo keeps only the bytes that were replaced. */
  void patch(byte[] piece, int offset, Bytes bytes) {
    Elements.Patched done = elements.patch(piece, offset, bytes);
    long kept = done.replaced().length() + done.growth();
    transaction
        .memory()
        .hold(PATCH_MEMORY + Math.max(0, kept - bytes.length())); // those count as written
    var old = new StringHistory.Overwritten(piece, offset, bytes.length(), done.replaced());
    overwritten.add(old);
    Runnable undo =
        () -> {
          overwritten.removeLast();
          if (done.isNew()) {
            elements.remove(piece);
          } else {
            var _ = elements.patch(piece, offset, old.bytes());
          }
        };
    transaction.elements().changed(transaction.size(), done.growth(), undo);
  }

  /** The weight of the pieces that a key has got, less that of those which it has lost. */
  long growth(@Nullable StoredValue before, @Nullable StoredValue after) {
    return keeps(before, after) ? 0 : weight(after) - weight(before);
  }

  private static boolean keeps(@Nullable StoredValue before, @Nullable StoredValue after) {
    return before != null
        && after != null
        && before.isInPieces()
        && after.isInPieces()
        && before.number() == after.number();
  }

  /** See {@link BPlusTree#weight}. */
  private long weight(@Nullable StoredValue stored) {
    return stored != null && stored.isInPieces()
        ? elements.cells().totalWeight(Elements.start(stored.number(), Elements.MAIN))
        : 0;
  }

  /** The write ends. The history needs the replaced bytes for the values of earlier changes. */
  void publish(History history, long revision) {
    if (!overwritten.isEmpty()) {
      overwritten.forEach(old -> history.overwritten(old, revision));
      overwritten.clear();
    }
  }
}
