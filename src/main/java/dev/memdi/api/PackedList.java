package dev.memdi.api;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Function;

/**
 * A list of {@link Bytes}, {@link Element}s or {@link ReplyValue}s that only grows. It packs small
 * items into shared arrays, and creates them again when they are read. So a reply of millions of
 * items takes little more heap than its bytes, and the collector has few objects to copy.
 *
 * <p>Once it is part of a reply or a result, it is immutable and thread-safe.
 */
@Internal
public final class PackedList<T> extends AbstractList<T> implements RandomAccess {
  private static final int BLOCK = 128;
  private static final ReplyValue.Shape[] SHAPES = ReplyValue.Shape.values();

  // The first byte of a packed item. These bytes never leave the heap.
  private static final int BYTES = 0;
  private static final int ELEMENT = 1;
  private static final int BULK = 2;
  private static final int REAL = 3;
  private static final int INT = 4;
  private static final int NULL = 5;
  private static final int NULL_ARRAY = 6;
  private static final int AGGREGATE = 7; // plus the shape

  /** {@link #BLOCK} items, with the position of each. */
  @SuppressWarnings("ArrayRecordComponent") // blocks are never compared
  private record Block(byte[] data, char[] starts) {}

  private final List<Object> blocks = new ArrayList<>(); // a Block, or a list of large items
  private List<T> rest = new ArrayList<>();
  private long estimate; // of the blocks
  private boolean isFrozen;

  /** The results of a function for all items of another list. */
  public static <S, T> List<T> of(List<S> items, Function<S, T> function) {
    List<T> results = new PackedList<>();
    items.forEach(item -> results.add(function.apply(item)));
    return results;
  }

  /** Like {@link List#copyOf}, but a long packed list becomes immutable and is shared. */
  static <T> List<T> immutable(List<T> items) {
    if (!(items instanceof PackedList<T> packed)) {
      return List.copyOf(items);
    }
    if (packed.blocks.isEmpty()) {
      return List.copyOf(packed.rest);
    }
    packed.isFrozen = true;
    return packed;
  }

  /** The sum of the items' {@link SizeEstimate}s. */
  long estimate() {
    return estimate + estimate(rest);
  }

  @Override
  public int size() {
    return blocks.size() * BLOCK + rest.size();
  }

  @Override
  public boolean add(T item) {
    if (isFrozen) {
      throw new UnsupportedOperationException("the list is part of a reply");
    }
    rest.add(Objects.requireNonNull(item));
    if (rest.size() == BLOCK) {
      estimate += estimate(rest);
      blocks.add(pack(rest));
      rest = new ArrayList<>(BLOCK);
    }
    return true;
  }

  @Override
  @SuppressWarnings("unchecked") // an item is unpacked as the class that it had
  public T get(int index) {
    int number = Objects.checkIndex(index, size()) / BLOCK;
    Object block = number < blocks.size() ? blocks.get(number) : rest;
    return block instanceof Block(byte[] data, char[] starts)
        ? (T) new Packing(data, starts[index % BLOCK]).read()
        : ((List<T>) block).get(index % BLOCK);
  }

  private static long estimate(List<?> items) {
    long sum = 0;
    for (Object item : items) {
      sum +=
          item instanceof ReplyValue reply
              ? SizeEstimate.of(reply)
              : item instanceof Element element ? SizeEstimate.of(element) : 0;
    }
    return sum;
  }

  private static Object pack(List<?> items) {
    Packing out = new Packing(new byte[16 * BLOCK], 0);
    char[] starts = new char[BLOCK];
    for (int i = 0; i < BLOCK; i++) {
      starts[i] = (char) out.at;
      if (!out.write(items.get(i))) {
        return items;
      }
    }
    return new Block(Arrays.copyOf(out.data, out.at), starts);
  }

  /** A position in the bytes of a block. A write returns false if the item does not fit. */
  private static final class Packing {
    private static final int MAX_NUMBER = 10;

    /** Longer strings stay objects, which lists can share, while each block has its own copy. */
    private static final int AVERAGE_STRING = 40;

    byte[] data;
    int at;
    private int remaining = 8 * BLOCK;

    Packing(byte[] data, int at) {
      this.data = data;
      this.at = at;
    }

    @SuppressWarnings("EnumOrdinal") // read() has the same ordinals
    boolean write(Object item) {
      if (item instanceof ReplyValue.Bulk bulk) {
        return number(BULK) && string(bulk.bytes());
      } else if (item instanceof Bytes bytes) {
        return number(BYTES) && string(bytes);
      } else if (item instanceof Element element) {
        return number(ELEMENT) && string(element.name()) && string(element.value());
      } else if (item instanceof ReplyValue.Real real) {
        return number(REAL) && string(real.text());
      } else if (item instanceof ReplyValue.Int integer) {
        return number(INT) && number(integer.value());
      } else if (item instanceof ReplyValue.Null none) {
        return number(none.ofArray() ? NULL_ARRAY : NULL);
      } else if (item instanceof ReplyValue.Aggregate all) {
        boolean fits = number(AGGREGATE + all.shape().ordinal()) && number(all.items().size());
        for (int i = 0; fits && i < all.items().size(); i++) {
          fits = write(all.items().get(i));
        }
        return fits;
      }
      return false;
    }

    Object read() {
      int kind = data[at++];
      return switch (kind) {
        case BYTES -> string();
        case ELEMENT -> new Element(string(), string());
        case BULK -> new ReplyValue.Bulk(string());
        case REAL -> new ReplyValue.Real(string());
        case INT -> new ReplyValue.Int(number());
        case NULL -> ReplyValue.NULL;
        case NULL_ARRAY -> ReplyValue.NULL_ARRAY;
        default -> {
          ReplyValue[] items = new ReplyValue[(int) number()];
          for (int i = 0; i < items.length; i++) {
            items[i] = (ReplyValue) read();
          }
          yield new ReplyValue.Aggregate(SHAPES[kind - AGGREGATE], List.of(items));
        }
      };
    }

    private boolean string(Bytes bytes) {
      remaining = Math.min(remaining + AVERAGE_STRING, Character.MAX_VALUE);
      if (!number(bytes.length()) || !reserve(bytes.length())) {
        return false;
      }
      System.arraycopy(bytes.array(), 0, data, at, bytes.length());
      at += bytes.length();
      return true;
    }

    private Bytes string() {
      int length = (int) number();
      at += length;
      return length == 0 ? Bytes.EMPTY : Bytes.copyOf(data, at - length, at);
    }

    private boolean number(long number) {
      if (!reserve(MAX_NUMBER)) {
        return false;
      }
      long left = number;
      for (; left >>> 7 != 0; left >>>= 7) {
        data[at++] = (byte) (left | 0x80);
      }
      data[at++] = (byte) left;
      return true;
    }

    private long number() {
      long number = 0;
      for (int shift = 0; ; shift += 7) {
        byte next = data[at++];
        number |= (next & 0x7FL) << shift;
        if (next >= 0) {
          return number;
        }
      }
    }

    private boolean reserve(int more) {
      if (more > remaining - at) {
        return false;
      }
      if (at + more > data.length) {
        data = Arrays.copyOf(data, 2 * (at + more));
      }
      return true;
    }
  }
}
