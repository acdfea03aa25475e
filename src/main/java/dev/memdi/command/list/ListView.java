package dev.memdi.command.list;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.Key;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.PackedList;
import dev.memdi.api.PackedReplies;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A list. Part 0 has its values in the order of their positions, which are signed 64-bit numbers.
 * The first value has position 0, and a push leaves a gap of 2^16 for later inserts.
 *
 * <p>The name of a position is a header and the low {@code n + 2} bytes of the position, big-endian
 * and without trailing zeros. {@code n} counts the bytes above the lowest two that are more than an
 * extension of the sign. The header is {@code 0x80 + n}, or {@code 0x7F - n} if the position is
 * negative. So the names of a short list have two bytes.
 */
public final class ListView {
  private static final int GAP_BYTES = 2;
  private static final long GAP = 1L << (Byte.SIZE * GAP_BYTES);

  private static final int BYTES_PER_MATCH = 64;

  private final CollectionView collection;
  private final CollectionView.Part values;

  public ListView(Keys keys, Key key) {
    this(keys.collection(key, CollectionType.LIST));
  }

  public ListView(CollectionView collection) {
    this.collection = collection;
    this.values = collection.part(0);
  }

  /** The list's {@link dev.memdi.command.PieceConverter}. */
  public static List<Piece> pieces(int part, List<Element> elements) {
    return List.of(new Piece.Items(elements.stream().map(Element::value).toList()));
  }

  public boolean exists() {
    return collection.exists();
  }

  public long size() {
    return values.size();
  }

  public void changed(Cause cause) {
    collection.changed(cause);
  }

  /** Adds values at one end, one after the other. */
  public void push(boolean left, List<Bytes> added) {
    long step = left ? -GAP : GAP;
    Bytes end = values.end(!left);
    long position = end == null ? -step : position(end);
    for (int i = 0; i < added.size(); i++) {
      position = next(position, step);
      values.put(name(position), added.get(i));
    }
  }

  public @Nullable Bytes pop(boolean left) {
    Bytes end = values.end(!left);
    return end == null ? null : values.remove(end);
  }

  /** Removes up to {@code count} values at one end, and returns them from that end on. */
  List<Bytes> pop(boolean left, long count) {
    List<Bytes> popped = read(null, !left, count);
    drop(left, popped.size());
    return popped;
  }

  /** Removes values at one end, without reading them. The list must have that many. */
  void drop(boolean left, long count) {
    if (count == 1) {
      pop(left);
    } else if (count > 1) {
      Bytes last = values.at(left ? count - 1 : size() - count).name();
      values.removeRange(left ? null : last, left ? CollectionView.Part.after(last) : null);
    }
  }

  /** The {@code count} values from an index on. Unless that is 0, they must all exist. */
  public List<Bytes> range(long start, long count) {
    if (start == 0 || count == 0) {
      return read(null, false, count);
    }
    return start + count == size()
        ? read(null, true, count).reversed()
        : read(values.at(start).name(), false, count);
  }

  Element at(long index) {
    return values.at(index);
  }

  void set(Element element, Bytes value) {
    values.put(element.name(), value);
  }

  void remove(Element element) {
    values.remove(element.name());
  }

  /** Visits the elements from one end until the visitor returns false. Only matches take memory. */
  void search(Keys keys, Bytes value, boolean backward, Predicate<@Nullable Element> matchOrNull) {
    Predicate<ElementSlice> compare =
        each -> {
          if (!each.hasValue(value)) {
            return matchOrNull.test(null);
          }
          keys.hold(1, BYTES_PER_MATCH);
          return matchOrNull.test(new Element(each.name(), value));
        };
    keys.skim(() -> values.walk(null, null, backward, compare));
  }

  /**
   * Adds a value next to an element. If there is no gap, it spreads the nearest {@code j} values
   * that span more than {@code j * j} positions. That moves O(log n) values, amortized (Dietz and
   * Sleator, "Two algorithms for maintaining order in a list"). Only values towards the head move,
   * so never more than the search for the element has read.
   */
  void insert(Element pivot, boolean before, Bytes value) {
    Element behind =
        before ? pivot : values.first(CollectionView.Part.after(pivot.name()), null, false);
    if (behind == null) {
      push(false, List.of(value));
      return;
    }
    long position = position(behind.name());
    List<Element> moved = new ArrayList<>();
    long step = findGap(behind.name(), moved);
    moved.forEach(this::remove);
    position = next(position, -step);
    values.put(name(position), value);
    for (Element element : moved) {
      position = next(position, -step);
      values.put(name(position), element.value());
    }
  }

  /** Collects the elements before a name that must move, and returns their new distance. */
  private long findGap(Bytes behind, List<Element> moved) {
    long end = position(behind);
    long[] step = {GAP};
    values.scan(
        null,
        behind,
        true,
        element -> {
          long count = moved.size() + 1L;
          long span = end - position(element.name());
          if (span > count * count) {
            step[0] = span / (count + 1);
            return false;
          }
          return moved.add(element);
        });
    return step[0];
  }

  private List<Bytes> read(@Nullable Bytes from, boolean backward, long count) {
    PackedReplies found = new PackedReplies();
    if (count > 0) {
      values.walk(
          from,
          null,
          backward,
          each ->
              found.addBulk(each.valueArray(), each.valueFrom(), each.valueTo())
                  && found.size() < count);
    }
    return PackedList.strings(found);
  }

  /** A list that is never empty runs out of positions after 2^47 pushes at one end. */
  private static long next(long position, long step) {
    long next = position + step;
    if ((next > position) != (step > 0)) {
      throw new CommandException(OwnRefusals.NO_POSITION_LEFT);
    }
    return next;
  }

  static Bytes name(long position) {
    long whole = (position < 0 ? ~position : position) / GAP;
    int wholeBytes = (Long.SIZE + 7 - Long.numberOfLeadingZeros(whole)) / Byte.SIZE;
    int width = wholeBytes + GAP_BYTES;
    int zeros = Math.min(width, Long.numberOfTrailingZeros(position) / Byte.SIZE);
    byte[] name = new byte[1 + width - zeros];
    name[0] = (byte) (position < 0 ? 0x7F - wholeBytes : 0x80 + wholeBytes);
    for (int i = 1; i < name.length; i++) {
      name[i] = (byte) (position >> (Byte.SIZE * (width - i)));
    }
    return Bytes.wrap(name);
  }

  static long position(Bytes name) {
    int header = name.at(0) & 0xFF;
    int width = (header < 0x80 ? 0x7F - header : header - 0x80) + GAP_BYTES;
    long position = header < 0x80 ? -1 : 0;
    for (int i = 1; i <= width; i++) {
      position = (position << Byte.SIZE) | (i < name.length() ? name.at(i) & 0xFF : 0);
    }
    return position;
  }
}
