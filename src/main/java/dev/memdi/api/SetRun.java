package dev.memdi.api;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sets of one shard without TTLs and conditions, as the bytes that the log stores. Only a node's
 * Redis server and its restore send it; clients may not.
 *
 * <p>A run consists of {@linkplain #asSteps writes}, one for each pipeline. Each write takes its
 * own log index and revision, but all share one sequence number and one outcome. The result is
 * {@link Result.Counted} if all sets were done. Otherwise it is {@link Result.Many}, with {@link
 * Result.Failed} in the place of each refused set. If a run of several writes meets a lock, it does
 * nothing, and the result is {@link #LOCKED}.
 *
 * <pre>
 *   { key length 4 bytes, with the highest bit if a write begins | value length 4 bytes | key | value }+
 * </pre>
 */
@Internal
public final class SetRun implements Operation.Write {
  /** The edge must send each write by itself, so that only those with locked keys wait. */
  public static final Result LOCKED = new Result.Counted(0);

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final int HEADER = 2 * Integer.BYTES;
  private static final int BEGINS_WRITE = 1 << 31;

  private final byte[] array;
  private final int from;
  private final int to;
  private final int writes;

  private SetRun(byte[] array, int from, int to, int writes) {
    this.array = array;
    this.from = from;
    this.to = to;
    this.writes = writes;
  }

  /**
   * Shares a part of {@code array}, which must not change afterwards.
   *
   * @throws IllegalArgumentException if these bytes are no run
   */
  public static SetRun wrap(byte[] array, int from, int to) {
    Objects.checkFromToIndex(from, to, array.length);
    SetRun unchecked = new SetRun(array, from, to, 0);
    int writes = 0;
    int at = from;
    do {
      if (to - at < HEADER
          || unchecked.valueLength(at) < 0
          || (long) unchecked.keyLength(at) + unchecked.valueLength(at) > to - at - HEADER
          || (at == from && !unchecked.beginsWrite(at))) {
        throw new IllegalArgumentException("a run has a malformed set at offset " + at);
      }
      writes += unchecked.beginsWrite(at) ? 1 : 0;
      at = unchecked.next(at);
    } while (at < to);
    return new SetRun(array, from, to, writes);
  }

  /** The number of log indices that a write takes. */
  public static int indicesOf(Operation.Write write) {
    return write instanceof SetRun run ? run.writes : 1;
  }

  /** Returns the array itself, not a copy; don't write to it. */
  public byte[] array() {
    return array;
  }

  /** Its bytes, which are copied if its array has others too. */
  public Bytes bytes() {
    return sizeInBytes() == array.length ? Bytes.wrap(array) : Bytes.copyOf(array, from, to);
  }

  /** The bytes that a set takes in a run. */
  public static int sizeOf(int keyLength, int valueLength) {
    return HEADER + keyLength + valueLength;
  }

  /** The position of the first set in the array. */
  public int start() {
    return from;
  }

  public int sizeInBytes() {
    return to - from;
  }

  /** The position behind the set at {@code at}. */
  public int next(int at) {
    return keyAt(at) + keyLength(at) + valueLength(at);
  }

  public boolean beginsWrite(int at) {
    return array[at] < 0;
  }

  /** The position of a set's key, which its value follows. */
  public int keyAt(int at) {
    return at + HEADER;
  }

  public int keyLength(int at) {
    return (int) INT.get(array, at) & ~BEGINS_WRITE;
  }

  public int valueLength(int at) {
    return (int) INT.get(array, at + Integer.BYTES);
  }

  private Key key(int at) {
    return new Key(Bytes.copyOf(array, keyAt(at), keyAt(at) + keyLength(at)));
  }

  @Override
  public List<Key> keys() {
    List<Key> keys = new ArrayList<>(2 * writes);
    for (int at = from; at < to; at = next(at)) {
      keys.add(key(at));
    }
    return keys;
  }

  /** A run for each write, in order. */
  public List<SetRun> split() {
    List<SetRun> all = new ArrayList<>(writes);
    for (int begin = from, at = from; at < to; ) {
      at = next(at);
      if (at == to || beginsWrite(at)) {
        all.add(new SetRun(array, begin, at, 1));
        begin = at;
      }
    }
    return all;
  }

  /** The writes that have the same effect as this run, in order. */
  public List<Operation.Steps> asSteps() {
    List<Operation.Steps> all = new ArrayList<>(writes);
    List<Step> steps = new ArrayList<>();
    for (int at = from; at < to; at = next(at)) {
      int end = next(at);
      Bytes value = Bytes.copyOf(array, end - valueLength(at), end);
      steps.add(new Step.Make(Operation.Set.of(key(at), value)));
      if (end == to || beginsWrite(end)) {
        all.add(new Operation.Steps(List.of(), steps));
        steps.clear();
      }
    }
    return all;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SetRun run
        && Arrays.equals(array, from, to, run.array, run.from, run.to);
  }

  @Override
  public int hashCode() {
    return bytes().hashCode();
  }

  @Override
  public String toString() {
    return "SetRun" + asSteps();
  }

  /** Collects the sets of one run after the other. */
  public static final class Builder {
    private static final byte[] NONE = {};

    private byte[] buffer = NONE;
    private int size;
    private int writes;
    private int flag = BEGINS_WRITE;

    public Builder() {}

    /** Creates a builder that copies its sets only once if they have exactly that size. */
    public Builder(int bytes) {
      buffer = new byte[bytes];
    }

    /** Lets the next set begin another write. */
    public void beginWrite() {
      flag = BEGINS_WRITE;
    }

    /** Adds a set whose key is {@code prefix} and a name. Name and value are in {@code source}. */
    public void add(
        Bytes prefix, byte[] source, int nameAt, int nameLength, int valueAt, int valueLength) {
      int keyLength = prefix.length() + nameLength;
      int end = size + sizeOf(keyLength, valueLength);
      if (end > buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.max(end, 2 * buffer.length));
      }
      INT.set(buffer, size, keyLength | flag);
      INT.set(buffer, size + Integer.BYTES, valueLength);
      if (!prefix.isEmpty()) {
        System.arraycopy(prefix.array(), 0, buffer, size + HEADER, prefix.length());
      }
      System.arraycopy(source, nameAt, buffer, end - valueLength - nameLength, nameLength);
      System.arraycopy(source, valueAt, buffer, end - valueLength, valueLength);
      writes += flag == 0 ? 0 : 1;
      flag = 0;
      size = end;
    }

    /** Returns the run, and empties this builder. */
    public SetRun build() {
      if (size == 0) {
        throw new IllegalStateException("no set was added");
      }
      byte[] exact = size == buffer.length ? buffer : Arrays.copyOf(buffer, size);
      SetRun run = new SetRun(exact, 0, size, writes);
      buffer = NONE;
      size = 0;
      writes = 0;
      beginWrite();
      return run;
    }
  }
}
