package dev.memdi.store.history;

import dev.memdi.api.Bytes;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The earlier values of strings in pieces. It keeps only the bytes that changes have replaced. For
 * a watch, it reads the present string and puts these bytes back. Nothing is kept of a string that
 * is longer than the history, since no watch gets such a value.
 */
public final class StringHistory {
  /** Memory for a replaced part or a string, besides their bytes. */
  private static final int OVERHEAD = 80;

  /** What a piece had in {@code length} bytes from an offset on: {@code stored}, then zeros. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Overwritten(byte[] piece, int offset, int length, Bytes stored) {
    public Bytes bytes() {
      return stored.length() == length ? stored : Bytes.wrap(Arrays.copyOf(stored.array(), length));
    }
  }

  private record Undo(long revision, long number, int offset, Bytes bytes) {}

  /** A string that has changes in the history. */
  private static final class Trail {
    final long firstRevision;
    long lastRevision;
    StringPieces known; // with the greatest length that can be restored
    boolean outgrown; // a later value was too long
    @Nullable List<StoredValue> kept; // its last pieces, once they have left the table
    long keptBytes;

    Trail(long firstRevision, StringPieces known) {
      this.firstRevision = firstRevision;
      this.known = known;
    }
  }

  private final SequencedMap<Long, Trail> trails = new LinkedHashMap<>(); // by last revision
  private final SequencedSet<Trail> removed = new LinkedHashSet<>(); // those that keep pieces
  private long forgotten; // the last revision of a trail that was dropped before its changes
  private final Deque<Undo> undos = new ArrayDeque<>();
  private long undoBytes;
  private long keptBytes;

  public long bytes() {
    return undoBytes + keptBytes + (long) OVERHEAD * trails.size();
  }

  /** Whether no change in the history has a string in pieces. */
  public boolean isEmpty() {
    return trails.isEmpty() && forgotten == 0;
  }

  /** A key holds that string since that revision. */
  public void changed(StringPieces string, long revision, long capacity) {
    boolean fits = string.length() <= capacity;
    Trail trail = trails.get(string.number());
    if (trail == null || trail.kept != null || (trail.outgrown && fits)) {
      release(trail);
      trail = new Trail(revision, string.withLength(0));
    }
    trail.lastRevision = revision;
    trail.known = fits ? string : trail.known;
    trail.outgrown = !fits;
    trails.putLast(string.number(), trail);
  }

  /** Call it before the changes of that revision are added. */
  public void overwritten(Overwritten old, long revision) {
    long number = Elements.numberOf(old.piece);
    Trail trail = trails.get(number);
    int offset = StringPieces.offsetOf(old.piece) + old.offset;
    if (trail != null && offset < trail.known.length()) {
      undos.add(new Undo(revision, number, offset, old.bytes()));
      undoBytes += OVERHEAD + old.length;
    }
  }

  /** The elements with that number are about to leave the table. */
  public void removing(long number, OrderedCells cells, long capacity) {
    Trail trail = trails.isEmpty() ? null : trails.get(number);
    if (trail == null || trail.kept != null) {
      return;
    }
    if (keptBytes > capacity) { // one entry removes more than the history can hold
      trail.known = trail.known.withLength(0);
    }
    List<StoredValue> kept = new ArrayList<>();
    trail.known.scan(cells, 0, trail.known.length(), kept::add);
    trail.kept = kept;
    trail.keptBytes = kept.stream().mapToLong(piece -> BPlusTree.weight(piece.cell())).sum();
    keptBytes += trail.keptBytes;
    removed.add(trail);
  }

  /** Forgets the strings that have left the table first, until the others take at most that. */
  public void keepRemoved(long bytes) {
    while (keptBytes > bytes) {
      Trail oldest = removed.getFirst();
      release(oldest);
      trails.remove(oldest.known.number());
      forgotten = Math.max(forgotten, oldest.lastRevision);
    }
  }

  private void release(@Nullable Trail trail) {
    if (trail != null && trail.kept != null) {
      removed.remove(trail);
      trail.kept = null; // dead entries of the map may be old, and lead the collector to it
      keptBytes -= trail.keptBytes;
    }
  }

  /** Drops what only changes before that revision need. */
  public void trim(long first) {
    while (!undos.isEmpty() && undos.getFirst().revision <= first) {
      undoBytes -= OVERHEAD + undos.removeFirst().bytes.length();
    }
    while (!trails.isEmpty() && trails.firstEntry().getValue().lastRevision < first) {
      release(trails.pollFirstEntry().getValue());
    }
    forgotten = forgotten < first ? 0 : forgotten;
  }

  /** Whether the value of a change can be restored. */
  public boolean knows(StringPieces string, long revision) {
    Trail trail = trails.get(string.number());
    return trail != null
        && revision >= trail.firstRevision
        && string.length() <= trail.known.length();
  }

  /** Restores known values, from later revisions to earlier ones, in one pass. */
  public final class Rewind {
    private final OrderedCells cells;
    private final Map<Long, byte[]> strings = new HashMap<>();
    private final Iterator<Undo> earlier = undos.descendingIterator();
    private @Nullable Undo next;

    private Rewind(OrderedCells cells) {
      this.cells = cells;
    }

    /** Call it for all wanted values before the first {@link #value}, the latest first. */
    public void load(StringPieces string) {
      strings.computeIfAbsent(string.number(), _ -> present(string));
    }

    private byte[] present(StringPieces string) {
      List<StoredValue> kept = Objects.requireNonNull(trails.get(string.number())).kept;
      if (kept == null) {
        return string.read(cells, 0, string.length());
      }
      byte[] bytes = new byte[string.length()];
      kept.forEach(piece -> StringPieces.copy(piece, bytes, 0));
      return bytes;
    }

    public Bytes value(StringPieces string, long revision) {
      for (Undo undo = peek(); undo != null && undo.revision > revision; undo = peek()) {
        next = null;
        byte[] bytes = strings.get(undo.number);
        if (bytes != null && undo.offset < bytes.length) {
          int count = Math.min(undo.bytes.length(), bytes.length - undo.offset);
          System.arraycopy(undo.bytes.array(), 0, bytes, undo.offset, count);
        }
      }
      byte[] bytes = Objects.requireNonNull(strings.get(string.number()));
      return Bytes.wrap(Arrays.copyOf(bytes, string.length()));
    }

    private @Nullable Undo peek() {
      next = next == null && earlier.hasNext() ? earlier.next() : next;
      return next;
    }
  }

  /** {@code cells} are the present elements of the table. */
  public Rewind rewind(OrderedCells cells) {
    return new Rewind(cells);
  }
}
