package dev.memdi.store.load;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.Cell;
import dev.memdi.table.RowCodec;
import dev.memdi.table.StoredValue;
import java.util.function.LongConsumer;

/**
 * Encodes the rows of the next load for one new shard. Logs store this format.
 *
 * <pre>
 *   rows  = shift of the deadlines | (tag | fields)…
 *   place = the key of an element, without the number of its collection
 * </pre>
 *
 * <p>Elements belong to the last key before them in the same load. The new shard numbers the
 * collections itself, since those of two old shards may have the same number.
 */
public final class LoadPage {
  static final int REPLACE_KEY = 1; // key, row
  static final int UPDATE_KEY = 2; // key, row; the key keeps its elements
  static final int REMOVE_KEY = 3; // key
  static final int PUT_ELEMENT = 4; // place, value
  static final int REMOVE_ELEMENT = 5; // place
  static final int REMOVE_RANGE = 6; // place, place
  static final int RAISE_SCRIPT_TIME = 7; // key, row

  private final long shift;
  private final LongConsumer beforeRow;
  private ByteWriter out = new ByteWriter();

  /**
   * Creates a page whose deadlines the new shard postpones by {@code shift} milliseconds.
   *
   * @param beforeRow gets the size of each key's or element's row, and may throw
   */
  public LoadPage(long shift, LongConsumer beforeRow) {
    this.shift = shift;
    this.beforeRow = beforeRow;
  }

  public int size() {
    return out.size();
  }

  /** Returns the rows, and leaves the page empty. */
  public Bytes take() {
    Bytes rows = out.toBytes();
    out = new ByteWriter();
    return rows;
  }

  void putKey(int tag, Bytes key, StoredValue stored) {
    beforeRow.accept(stored.cell().length);
    begin(tag);
    out.putBytes(key);
    out.putBytes(Bytes.wrap(RowCodec.encode(stored)));
  }

  void removeKey(Bytes key) {
    begin(REMOVE_KEY);
    out.putBytes(key);
  }

  void putElement(StoredValue element) {
    byte[] cell = element.cell();
    beforeRow.accept(cell.length);
    begin(PUT_ELEMENT);
    put(cell, Cell.keyAt(cell) + Long.BYTES, Cell.valueAt(cell));
    put(cell, Cell.valueAt(cell), cell.length);
  }

  void removeElement(Bytes key) {
    begin(REMOVE_ELEMENT);
    putPlace(key);
  }

  void removeRange(Bytes from, Bytes to) {
    begin(REMOVE_RANGE);
    putPlace(from);
    putPlace(to);
  }

  private void begin(int tag) {
    if (out.size() == 0) {
      out.putSigned(shift);
    }
    out.putByte(tag);
  }

  private void putPlace(Bytes key) {
    put(key.array(), Long.BYTES, key.length());
  }

  private void put(byte[] array, int from, int to) {
    out.putVarint(to - from);
    out.putRaw(array, from, to - from);
  }
}
