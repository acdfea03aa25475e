package dev.memdi.api.codec;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteBounds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes writes from one edge to one shard as a {@link Burst}. {@link #build} empties the encoder,
 * which can then be used again.
 *
 * <pre>
 *   version 1 | 1 CLIENT | incarnation 8 bytes | floor 8 bytes | { sequence - previous, write }*
 *   version 1 | 2 EXPIRE | until
 *   version 1 | 3 FORGET | incarnation 8 bytes
 *   version 1 | 4 BOUNDED | incarnation 8 bytes | floor 8 bytes | bound of a value
 *             | bound of an operation | { sequence - previous, write }*
 *   version 1 | 5 FULL | the same as BOUNDED
 *   version 1 | 6 OVER_QUOTA | the same as BOUNDED
 *   version 1 | 7 DISK_FULL | the same as BOUNDED
 *   version 1 | 8 EVICT | count | { key, revision }*
 * </pre>
 *
 * <p>In version 2, one byte with its {@link Allowance} follows each write. Its writes are {@link
 * LoggedCommand.Client#whole}. Versions 3 and 4 are like 1 and 2, with the bound of memory behind
 * that of an operation.
 *
 * <p>While the memory for data is full, a leader turns BOUNDED into FULL; into OVER_QUOTA while the
 * quota of the keyspace is used up, or DISK_FULL while a needed disk is full. In such a burst, an
 * {@link Omission} may precede a write. Versions of memdi that do not know a kind or a tag can't
 * read a log that contains it.
 */
public final class BurstEncoder {
  static final int VERSION = 1;
  static final int WHOLE_VERSION = 2;
  static final int WITH_MEMORY = 2; // added to one of these versions
  static final int NEARLY_FULL = 0x40; // a bit beside a version with memory
  static final int CLIENT = 1;
  static final int EXPIRE = 2;
  static final int FORGET = 3;
  static final int BOUNDED = 4;
  static final int FULL = 5;
  static final int OVER_QUOTA = 6;
  static final int DISK_FULL = 7;
  static final int EVICT = 8;

  private static final int KIND_OFFSET = 1;
  private static final int FLOOR_OFFSET = 2 + Long.BYTES;

  private final long home;
  private WriteBounds bounds;
  private boolean whole;
  private final ByteWriter out = ByteWriter.inPieces(1024);
  private int count;
  private long previous;
  private long incarnation;

  /** Creates an encoder for writes without bounds. */
  public BurstEncoder(long incarnation) {
    this(incarnation, WriteBounds.WIDEST);
  }

  /** Creates an encoder for writes of that incarnation, unless {@link #of} names another edge. */
  public BurstEncoder(long incarnation, WriteBounds bounds) {
    this.home = incarnation;
    this.incarnation = incarnation;
    this.bounds = bounds;
    begin();
  }

  /** Sets the bounds of the next burst, which must be empty so far, and of all later ones. */
  public void within(WriteBounds others) {
    bounds = others;
    begin();
  }

  /** The next burst, which must be empty so far, has writes of that session of a client. */
  public void of(long session) {
    incarnation = session;
    begin();
  }

  public void add(long sequence, Operation.Write write) {
    add(sequence, write, Allowance.ANY);
  }

  /** Only a burst of version 2 has the allowance. */
  public void add(long sequence, Operation.Write write, long allowance) {
    add(sequence, write, allowance, null);
  }

  private void add(
      long sequence, Operation.Write write, long allowance, @Nullable Omission omission) {
    out.putSigned(sequence - previous);
    if (omission != null) {
      out.putByte(OperationCodec.OMITTED);
      out.putList(omission.positions(), position -> out.putVarint(position));
    }
    OperationCodec.writeWrite(write, out);
    if (whole) {
      out.putByte(Allowance.exponent(allowance));
    }
    previous = sequence;
    count += SetRun.indicesOf(write);
  }

  /** Gives the next burst, which is empty so far, version 2. */
  public void markWhole() {
    if (count > 0) {
      throw new IllegalStateException("the burst has writes of version 1");
    }
    whole = true;
    out.array()[0] = version();
  }

  private byte version() {
    int version = (whole ? WHOLE_VERSION : VERSION) + (bounds.allowsLargeData() ? WITH_MEMORY : 0);
    return (byte) (bounds.nearlyFull() ? version | NEARLY_FULL : version);
  }

  public int count() {
    return count;
  }

  /** The size of the burst if it were built now. */
  public int sizeInBytes() {
    return Math.toIntExact(out.totalSize());
  }

  /**
   * Returns the added writes as a burst.
   *
   * @param floor the lowest sequence for which the edge still waits at this shard
   */
  public Burst build(long floor) {
    if (count == 0) {
      throw new IllegalStateException("no write was added");
    }
    Burst burst = new Burst(count, out.takePieces());
    ByteBuffer.wrap(burst.parts().getFirst().array()).putLong(FLOOR_OFFSET, floor);
    incarnation = home;
    begin();
    return burst;
  }

  /**
   * Like {@link #add} and {@link #build} for a burst with one large write. The result encodes it on
   * any thread.
   */
  public Supplier<Burst> buildLater(
      long sequence, Operation.Write write, long allowance, long floor) {
    if (count > 0) {
      throw new IllegalStateException("the burst has other writes");
    }
    BurstEncoder own = new BurstEncoder(incarnation, bounds);
    if (whole) {
      own.markWhole();
    }
    incarnation = home;
    begin();
    return () -> {
      own.add(sequence, write, allowance);
      return own.build(floor);
    };
  }

  /** Encodes writes that were decoded from one burst. */
  public static Burst again(List<LoggedCommand.Client> writes) {
    LoggedCommand.Client first = writes.getFirst();
    BurstEncoder encoder = new BurstEncoder(first.incarnation(), first.bounds());
    if (first.whole()) {
      encoder.markWhole();
    }
    writes.forEach(it -> encoder.add(it.sequence(), it.write(), it.allowance(), it.omission()));
    return encoder.build(first.floor());
  }

  /**
   * Marks a burst that arrives while there is no capacity for more data. Its writes that would add
   * to the data are refused. A burst without bounds is returned unchanged.
   */
  public static Burst without(WriteBounds.Room room, Burst burst) {
    return at(burst, KIND_OFFSET) == BOUNDED ? with(burst, KIND_OFFSET, kindOf(room)) : burst;
  }

  /** Marks a burst as {@link WriteBounds#nearlyFull}, unless its version is too early for that. */
  public static Burst nearlyFull(Burst burst) {
    return at(burst, 0) > WHOLE_VERSION ? with(burst, 0, at(burst, 0) | NEARLY_FULL) : burst;
  }

  private static byte at(Burst burst, int offset) {
    return burst.parts().getFirst().at(offset);
  }

  private static Burst with(Burst burst, int offset, int value) {
    List<Bytes> parts = new ArrayList<>(burst.parts());
    byte[] first = parts.getFirst().array().clone();
    first[offset] = (byte) value;
    parts.set(0, Bytes.wrap(first));
    return new Burst(burst.count(), parts);
  }

  private static int kindOf(WriteBounds.Room room) {
    return switch (room) {
      case FREE -> BOUNDED;
      case FULL -> FULL;
      case OVER_QUOTA -> OVER_QUOTA;
      case DISK_FULL -> DISK_FULL;
    };
  }

  public static Burst expire(long untilMillis) {
    ByteWriter out = new ByteWriter(12);
    out.putByte(VERSION);
    out.putByte(EXPIRE);
    out.putSigned(untilMillis);
    return new Burst(1, out.toBytes());
  }

  public static Burst forget(long incarnation) {
    ByteWriter out = new ByteWriter(10);
    out.putByte(VERSION);
    out.putByte(FORGET);
    out.putLong(incarnation);
    return new Burst(1, out.toBytes());
  }

  public static Burst evict(Map<Key, Long> revisions) {
    ByteWriter out = new ByteWriter(256);
    out.putByte(VERSION);
    out.putByte(EVICT);
    out.putMap(revisions, out::putKey, out::putVarint);
    return new Burst(1, out.toBytes());
  }

  public static boolean isEvict(Burst burst) {
    return at(burst, KIND_OFFSET) == EVICT;
  }

  private void begin() {
    boolean bounded = !bounds.equals(WriteBounds.WIDEST);
    whole = false;
    out.truncate(0);
    out.putByte(version());
    out.putByte(bounded ? kindOf(bounds.room()) : CLIENT);
    out.putLong(incarnation);
    out.putLong(0); // replaced by the floor in build()
    if (bounded) {
      out.putVarint(bounds.value());
      out.putVarint(bounds.operation());
    }
    if (bounds.allowsLargeData()) {
      out.putVarint(bounds.memory());
    }
    count = 0;
    previous = 0;
  }
}
