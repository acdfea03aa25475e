package dev.memdi.store.history;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A queue of changes that are copied into reused arrays, called chunks. References to the table's
 * cells would keep each overwritten value alive, and the collector would copy it at least once.
 */
public final class ChangeRing {
  private static final int MIN_CHUNK = 512;
  private static final int MAX_CHUNK = 256 << 10;

  /** A chunk has at most this fraction of the ring's size, so that a small ring wastes little. */
  private static final int CHUNKS = 16;

  private static final byte[] NONE = new byte[0];

  private final List<byte[]> chunks = new ArrayList<>();
  private final Map<Long, StoredValue> large = new TreeMap<>(); // by place
  private long[] places = new long[16]; // a ring: the chunk's number, and the offset in it
  private int head;
  private int count;
  private int firstChunk; // its number, which may overflow
  private long chunkBytes;
  private byte[] last = NONE;
  private int lastUsed;
  private byte[] spare = NONE;

  public int size() {
    return count;
  }

  /** Adds a change: the value that is in the table, or that the key was removed. */
  public HistoryRecord add(
      StoredValue change, List<Cause> causes, boolean wasAbsent, long visibleAt) {
    int size = HistoryRecord.sizeOf(change, causes);
    if (size > last.length - lastUsed) {
      beginChunk(size);
    }
    if (count == places.length) {
      grow();
    }
    long place = (long) (firstChunk + chunks.size() - 1) << Integer.SIZE | lastUsed;
    places[(head + count++) & (places.length - 1)] = place;
    HistoryRecord added = new HistoryRecord(last, lastUsed);
    added.write(change, causes, wasAbsent, visibleAt);
    lastUsed += size;
    if (added.isLarge()) {
      large.put(place, change);
    }
    return added;
  }

  /** The change at that index; 0 is the oldest. */
  public HistoryRecord get(int index) {
    long place = place(index);
    return new HistoryRecord(chunks.get(chunkOf(place)), (int) place);
  }

  /** The value that the change at that index has set; empty unless it is a whole string. */
  public Optional<Bytes> value(int index) {
    HistoryRecord change = get(index);
    return change.isCopied()
        ? Optional.of(change.copiedValue())
        : Optional.ofNullable(large.get(place(index))).map(StoredValue::value);
  }

  public void removeFirst() {
    if (!large.isEmpty() && get(0).isLarge()) {
      large.remove(place(0));
    }
    head = (head + 1) & (places.length - 1);
    count--;
    while (chunks.size() > 1 && (count == 0 || chunkOf(place(0)) > 0)) {
      spare = chunks.removeFirst();
      chunkBytes -= spare.length;
      firstChunk++;
    }
  }

  private long place(int index) {
    return places[(head + Objects.checkIndex(index, count)) & (places.length - 1)];
  }

  private int chunkOf(long place) {
    return (int) (place >> Integer.SIZE) - firstChunk;
  }

  private void beginChunk(int size) {
    int usual = Math.clamp(Long.highestOneBit(chunkBytes / CHUNKS), MIN_CHUNK, MAX_CHUNK);
    int wanted = Math.max(size, usual); // with equal chunks, one spare is enough
    last = spare.length >= wanted && spare.length / 2 <= wanted ? spare : new byte[wanted];
    lastUsed = 0;
    spare = NONE;
    chunks.add(last);
    chunkBytes += last.length;
  }

  private void grow() {
    long[] larger = new long[2 * places.length];
    for (int i = 0; i < count; i++) {
      larger[i] = place(i);
    }
    places = larger;
    head = 0;
  }
}
