package dev.memdi.api;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The items of a reply as the bytes of RESP2, in blocks that the Redis protocol sends as they are.
 * Other readers get objects. So millions of items take little more heap than their bytes.
 *
 * <p>The list only grows. Once it is part of a reply or a result, it is immutable and thread-safe.
 */
@Internal
public final class PackedReplies extends AbstractList<ReplyValue> implements RandomAccess {
  /** The number of items in each block but the last. */
  public static final int BLOCK = 128;

  /** The most bytes of a line with a number, and of the lines around a string. */
  public static final int FRAME = 24;

  // Larger items stay objects. A string that already is one may be shared with other lists.
  private static final int LARGEST = 2048;
  private static final int LONGEST_OBJECT = 64;

  // Further first bytes of an item, which no protocol has. Other shapes have their ordinal.
  private static final char NULL = 'n';
  private static final char OBJECT = 'o';
  private static final ReplyValue.Shape[] SHAPES = ReplyValue.Shape.values();

  private static final class Block {
    byte[] data;
    int[] starts;
    @Nullable BitSet reals; // the positions of the strings that are numbers in RESP3
    boolean isResp2 = true;

    Block(byte[] data, int[] starts) {
      this.data = data;
      this.starts = starts;
    }
  }

  private final List<Block> blocks = new ArrayList<>();
  private final List<ReplyValue> objects = new ArrayList<>();
  private @Nullable Block open = new Block(new byte[384], new int[24]); // null when frozen
  private int used; // of the open block
  private int size;
  private long estimate;

  /** Writes a number and the end of its line, and returns the position behind them. */
  public static int putNumber(long number, byte[] out, int from) {
    int end = from + digits(number);
    if (number >= 0 && number < 100) { // most lengths
      out[from] = (byte) ('0' + (int) number / 10);
      out[end - 1] = (byte) ('0' + (int) number % 10);
    } else {
      out[from] = '-'; // unless a digit replaces it
      int at = end;
      for (long rest = number; rest != 0; rest /= 10) {
        out[--at] = (byte) ('0' + Math.abs(rest % 10));
      }
    }
    out[end] = '\r';
    out[end + 1] = '\n';
    return end + 2;
  }

  private static int digits(long number) {
    if (number >= 0 && number < 1000) {
      return number < 10 ? 1 : number < 100 ? 2 : 3;
    }
    int digits = number < 0 ? 1 : 0;
    for (long rest = number; rest != 0; rest /= 10) {
      digits++;
    }
    return digits;
  }

  /** Writes a bulk string, and returns the position behind it. */
  public static int putBulk(byte[] array, int from, int length, byte[] out, int to) {
    out[to] = '$';
    int at = putNumber(length, out, to + 1);
    System.arraycopy(array, from, out, at, length);
    out[at + length] = '\r';
    out[at + length + 1] = '\n';
    return at + length + 2;
  }

  /** Adds a copy of these bytes as a {@link ReplyValue.Bulk}. */
  public boolean addBulk(byte[] array, int from, int to) {
    if (to - from > LARGEST) {
      return add(new ReplyValue.Bulk(Bytes.copyOf(array, from, to)));
    }
    Block block = begin(to - from, to - from);
    used = putBulk(array, from, to - from, block.data, used);
    return true;
  }

  /** Adds every {@code step}th item of a reply, from an index on. */
  public PackedReplies addFrom(List<ReplyValue> items, int first, int step) {
    ElementSlice it = new ElementSlice();
    for (int i = first; i < items.size(); i += step) {
      if (findBulk(items, i, it)) {
        addBulk(it.valueArray(), it.valueFrom(), it.valueTo());
      } else {
        add(items.get(i));
      }
    }
    return this;
  }

  /** Adds a whole number as a {@link ReplyValue.Real}. */
  public boolean addReal(long number) {
    int digits = digits(number);
    Block block = begin(digits, FRAME);
    markReal(block);
    line(block, '$', digits);
    used = putNumber(number, block.data, used);
    return true;
  }

  @Override
  public boolean add(ReplyValue item) {
    long bytes = SizeEstimate.of(item);
    write(begin(bytes - SizeEstimate.TINY, 0), item, bytes > LARGEST);
    return true;
  }

  /** Counts an item, and returns its block with space for a string of that length. */
  private Block begin(long bytes, int length) {
    Block block = open;
    if (block == null) {
      throw new UnsupportedOperationException("the list is part of a reply");
    }
    int index = size - blocks.size() * BLOCK;
    if (index == BLOCK) {
      close(block);
      index = 0;
    } else if (index == block.starts.length) {
      block.starts = Arrays.copyOf(block.starts, BLOCK);
    }
    block.starts[index] = used;
    size++;
    estimate += SizeEstimate.TINY + bytes;
    reserve(block, length);
    return block;
  }

  /** Keeps a copy without spare space. The next block begins in the same arrays. */
  private void close(Block block) {
    int count = size - blocks.size() * BLOCK;
    Block full = new Block(Arrays.copyOf(block.data, used), Arrays.copyOf(block.starts, count));
    full.reals = block.reals;
    full.isResp2 = block.isResp2;
    blocks.add(full);
    block.reals = null;
    block.isResp2 = true;
    used = 0;
  }

  private void reserve(Block block, int length) {
    if (used + length + FRAME > block.data.length) {
      block.data = Arrays.copyOf(block.data, 3 * (used + length + FRAME));
    }
  }

  @SuppressWarnings("EnumOrdinal") // the reader has the same ordinals
  private void write(Block block, ReplyValue item, boolean isLarge) {
    Bytes text =
        item instanceof ReplyValue.Bulk(Bytes bytes)
            ? bytes
            : item instanceof ReplyValue.Real(Bytes digits) ? digits : null;
    if (text != null && text.length() <= LONGEST_OBJECT) {
      if (item instanceof ReplyValue.Real) {
        markReal(block);
      }
      reserve(block, text.length());
      used = putBulk(text.array(), 0, text.length(), block.data, used);
    } else if (item instanceof ReplyValue.Int(long number)) {
      line(block, ':', number);
    } else if (item instanceof ReplyValue.Null(boolean ofArray)) {
      line(block, NULL, ofArray ? 1 : 0);
    } else if (item instanceof ReplyValue.Aggregate(var shape, var items) && !isLarge) {
      line(block, shape == ReplyValue.Shape.ARRAY ? '*' : shape.ordinal(), items.size());
      for (int i = 0; i < items.size(); i++) {
        write(block, items.get(i), false);
      }
    } else {
      line(block, OBJECT, objects.size());
      objects.add(item);
    }
  }

  private void markReal(Block block) {
    block.reals = block.reals == null ? new BitSet(16 * BLOCK) : block.reals;
    block.reals.set(used);
  }

  private void line(Block block, int tag, long number) {
    reserve(block, 0);
    block.isResp2 &= tag == '$' || tag == ':' || tag == '*';
    block.data[used] = (byte) tag;
    used = putNumber(number, block.data, used + 1);
  }

  /** Makes the list immutable. */
  PackedReplies freeze() {
    if (open != null) {
      close(open);
      open = null;
    }
    return this;
  }

  /** The sum of the items' {@link SizeEstimate}s. */
  public long estimate() {
    return estimate;
  }

  /** The block that begins with that item of a reply, if a version of RESP has just its bytes. */
  public byte @Nullable [] blockAt(int index, int version) {
    Block block = index % BLOCK == 0 ? blocks.get(index / BLOCK) : null;
    return block != null && block.isResp2 && (version == 2 || block.reals == null)
        ? block.data
        : null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public ReplyValue get(int index) {
    return readerAt(index).read();
  }

  /** Moves the slice's value to an item if that is a packed bulk string, and returns whether. */
  public static boolean findBulk(List<ReplyValue> items, int index, ElementSlice slice) {
    if (!(items instanceof PackedReplies all)) {
      return false;
    }
    Reader in = all.readerAt(index);
    if (in.isReal() || in.block.data[in.at++] != '$') {
      return false;
    }
    int length = (int) in.number();
    slice.setValue(in.block.data, in.at, in.at + length);
    return true;
  }

  private Reader readerAt(int index) {
    int number = Objects.checkIndex(index, size) / BLOCK;
    Block block = number < blocks.size() ? blocks.get(number) : Objects.requireNonNull(open);
    return new Reader(block, block.starts[index % BLOCK]);
  }

  private final class Reader {
    final Block block;
    int at;

    Reader(Block block, int at) {
      this.block = block;
      this.at = at;
    }

    boolean isReal() {
      return block.reals != null && block.reals.get(at);
    }

    ReplyValue read() {
      boolean isReal = isReal();
      int tag = block.data[at++];
      long number = number();
      return switch (tag) {
        case '$' -> {
          Bytes text = Bytes.copyOf(block.data, at, at + (int) number);
          at += text.length() + 2;
          yield isReal ? new ReplyValue.Real(text) : new ReplyValue.Bulk(text);
        }
        case ':' -> new ReplyValue.Int(number);
        case NULL -> number == 1 ? ReplyValue.NULL_ARRAY : ReplyValue.NULL;
        case OBJECT -> objects.get((int) number);
        default -> {
          ReplyValue[] items = new ReplyValue[(int) number];
          Arrays.setAll(items, index -> read());
          yield new ReplyValue.Aggregate(SHAPES[tag == '*' ? 0 : tag], List.of(items));
        }
      };
    }

    long number() {
      byte[] data = block.data;
      boolean isNegative = data[at] == '-';
      long number = 0;
      for (at += isNegative ? 1 : 0; data[at] != '\r'; at++) {
        number = 10 * number + data[at] - '0';
      }
      at += 2;
      return isNegative ? -number : number;
    }
  }
}
