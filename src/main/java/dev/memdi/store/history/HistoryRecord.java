package dev.memdi.store.history;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.table.Cell;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A view of one change in an array of a {@link ChangeRing}. It is valid until that change is
 * removed.
 *
 * <pre>
 *   revision 8 bytes | visible at 8 bytes | kind 1 byte | whether the key was absent 1 byte
 *   | lengths of the causes, the key and the value, 4 bytes each
 *   | one byte for each cause | key | the value, if it is copied
 * </pre>
 */
public final class HistoryRecord {
  /** Larger values are kept by reference, since they would leave much of a chunk unused. */
  static final int MAX_COPY = 32 << 10;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  private static final int VISIBLE_AT = Long.BYTES;
  private static final int KIND = VISIBLE_AT + Long.BYTES;
  private static final int WAS_ABSENT = KIND + 1;
  private static final int CAUSES = WAS_ABSENT + 1;
  private static final int KEY_LENGTH = CAUSES + Integer.BYTES;
  private static final int VALUE_LENGTH = KEY_LENGTH + Integer.BYTES;
  private static final int HEADER = VALUE_LENGTH + Integer.BYTES;

  private static final byte COPIED = 0;
  private static final byte LARGE = 1;
  private static final byte COLLECTION = 2;
  private static final byte REMOVAL = 3;
  private static final byte PIECES = 4;

  private final byte[] bytes;
  private final int at;

  HistoryRecord(byte[] bytes, int at) {
    this.bytes = bytes;
    this.at = at;
  }

  static int sizeOf(StoredValue change, List<Cause> causes) {
    int value = hasCopy(kindOf(change)) ? change.length() : 0;
    return HEADER + causes.size() + Cell.keyLength(change.cell()) + value;
  }

  private static byte kindOf(StoredValue change) {
    if (change.isRemoval() || change.hasElements()) {
      return change.isRemoval() ? REMOVAL : change.isInPieces() ? PIECES : COLLECTION;
    }
    return change.length() > MAX_COPY ? LARGE : COPIED;
  }

  private static boolean hasCopy(byte kind) {
    return kind == COPIED || kind == PIECES;
  }

  void write(StoredValue change, List<Cause> causes, boolean wasAbsent, long visibleAt) {
    byte[] cell = change.cell();
    bytes[at + KIND] = kindOf(change);
    bytes[at + WAS_ABSENT] = (byte) (wasAbsent ? 1 : 0);
    LONG.set(bytes, at, change.revision());
    LONG.set(bytes, at + VISIBLE_AT, visibleAt);
    INT.set(bytes, at + CAUSES, causes.size());
    INT.set(bytes, at + KEY_LENGTH, Cell.keyLength(cell));
    INT.set(bytes, at + VALUE_LENGTH, change.length());
    for (int i = 0; i < causes.size(); i++) {
      bytes[at + HEADER + i] = (byte) causes.get(i).code();
    }
    int end = hasCopy(bytes[at + KIND]) ? cell.length : Cell.valueAt(cell);
    System.arraycopy(cell, Cell.keyAt(cell), bytes, keyAt(), end - Cell.keyAt(cell));
  }

  /** Whether the key did not exist before this change. */
  public boolean wasAbsent() {
    return bytes[at + WAS_ABSENT] != 0;
  }

  public long revision() {
    return (long) LONG.get(bytes, at);
  }

  /** The revision from which reads have seen it. They hide an expired key before its removal. */
  public long visibleAt() {
    return (long) LONG.get(bytes, at + VISIBLE_AT);
  }

  public Key key() {
    return new Key(Bytes.copyOf(bytes, keyAt(), keyAt() + keyLength()));
  }

  public boolean startsWith(Bytes prefix) {
    int length = prefix.length();
    return keyLength() >= length
        && Arrays.equals(bytes, keyAt(), keyAt() + length, prefix.array(), 0, length);
  }

  public boolean isRemoval() {
    return bytes[at + KIND] == REMOVAL;
  }

  public List<Cause> causes() {
    Cause[] causes = new Cause[causeCount()];
    Arrays.setAll(causes, i -> Cause.of(Byte.toUnsignedInt(bytes[at + HEADER + i])).orElseThrow());
    return List.of(causes);
  }

  public int causeCount() {
    return (int) INT.get(bytes, at + CAUSES);
  }

  public int keyLength() {
    return (int) INT.get(bytes, at + KEY_LENGTH);
  }

  /** As {@link StoredValue#length}. */
  public int valueLength() {
    return (int) INT.get(bytes, at + VALUE_LENGTH);
  }

  /** The string of the change, if it is in pieces. {@link StringHistory} has its bytes. */
  public @Nullable StringPieces pieces() {
    return bytes[at + KIND] == PIECES ? StringPieces.at(bytes, keyAt() + keyLength()) : null;
  }

  boolean isLarge() {
    return bytes[at + KIND] == LARGE;
  }

  boolean isCopied() {
    return bytes[at + KIND] == COPIED;
  }

  Bytes copiedValue() {
    int from = keyAt() + keyLength();
    return Bytes.copyOf(bytes, from, from + valueLength());
  }

  private int keyAt() {
    return at + HEADER + causeCount();
  }
}
