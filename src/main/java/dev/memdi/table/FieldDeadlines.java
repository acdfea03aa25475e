package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The deadlines of the fields of one hash. They are two further parts of its {@link Elements}:
 *
 * <pre>
 *   part 1   field            -> deadline
 *   part 2   deadline | field -> nothing
 *   deadline = shard time + 2^47, 6 bytes, big-endian
 * </pre>
 *
 * <p>The key of the hash repeats the {@linkplain #first first} deadline and the {@linkplain #end
 * end} of the hash. So most reads need not look at these parts.
 */
public record FieldDeadlines(OrderedCells cells, long number) {
  public static final int BY_FIELD = 1;
  public static final int BY_TIME = 2;

  private static final int BYTES = 6;
  private static final long BIAS = 1L << (Byte.SIZE * BYTES - 1);

  /** The value of part 1. A time that is thousands of years away is brought into range. */
  public static Bytes encode(long deadline) {
    long biased = Math.clamp(deadline, -BIAS, BIAS - 1) + BIAS;
    byte[] bytes = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      bytes[i] = (byte) (biased >>> (Byte.SIZE * (BYTES - 1 - i)));
    }
    return Bytes.wrap(bytes);
  }

  /** The deadline in a value of part 1, or in a name of part 2. */
  public static long decode(Bytes bytes) {
    long biased = 0;
    for (int i = 0; i < BYTES; i++) {
      biased = biased << Byte.SIZE | (bytes.at(i) & 0xFF);
    }
    return biased - BIAS;
  }

  /** The deadline of a field, or {@link StoredValue#NO_DEADLINE}. */
  public long of(Bytes field) {
    StoredValue stored = cells.get(Elements.key(number, BY_FIELD, field));
    return stored == null ? StoredValue.NO_DEADLINE : decode(stored.value());
  }

  /** The number of fields that have a deadline. */
  public long count() {
    return cells.count(start());
  }

  /** The earliest deadline, or {@link StoredValue#NO_DEADLINE}. */
  public long first() {
    return firstFrom(start());
  }

  /** The earliest deadline after that time, or {@link StoredValue#NO_DEADLINE}. */
  public long firstAfter(long time) {
    return firstFrom(after(time));
  }

  /** The time from which the hash has no field, or {@link StoredValue#NO_DEADLINE}. */
  public long end() {
    if (cells.count(Elements.start(number, Elements.MAIN)) > count()) {
      return StoredValue.NO_DEADLINE;
    }
    long[] last = {Long.MIN_VALUE};
    cells.scanBackward(start(), behind(), stored -> take(stored, last));
    return last[0];
  }

  /** The number of fields whose deadline is at or before that time. */
  long countDue(long time) {
    return cells.rank(start(), after(time));
  }

  /** Whether more than {@code limit} fields have a deadline at or before that time. */
  public boolean hasMoreDue(long time, int limit) {
    StoredValue next = count() > limit ? cells.at(start(), limit) : null;
    return next != null && decode(Elements.nameOf(next)) <= time;
  }

  /** At most {@code limit} fields whose deadline is at or before that time, earliest first. */
  public List<Bytes> due(long time, int limit) {
    List<Bytes> due = new ArrayList<>();
    cells.scan(
        start(),
        after(time),
        stored -> due.add(Elements.nameOf(stored).from(BYTES)) && due.size() < limit);
    return due;
  }

  private long firstFrom(byte[] from) {
    long[] first = {StoredValue.NO_DEADLINE};
    cells.scan(from, behind(), stored -> take(stored, first));
    return first[0];
  }

  private static boolean take(StoredValue stored, long[] deadline) {
    deadline[0] = decode(Elements.nameOf(stored));
    return false;
  }

  private byte[] start() {
    return Elements.start(number, BY_TIME);
  }

  private byte[] behind() {
    return Elements.start(number, BY_TIME + 1);
  }

  private byte[] after(long time) {
    return Elements.key(number, BY_TIME, encode(Math.min(time, BIAS) + 1));
  }
}
