package dev.memdi.api;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A list of {@link Bytes}, {@link Element}s or {@link ReplyValue}s that only grows. Unless it has
 * just a few objects, it keeps them as {@link PackedReplies}, which a reply takes without a copy.
 *
 * <p>Once it is part of a reply or a result, it is immutable and thread-safe.
 */
@Internal
public final class PackedList<T> extends AbstractList<T> implements RandomAccess {
  private enum Kind {
    REPLY,
    BYTES,
    /** An element without a value. */
    NAME,
    /** Two strings. */
    ELEMENT
  }

  private List<T> few = List.of();
  private @Nullable PackedReplies packed;
  private Kind kind = Kind.REPLY;

  /** The results of a function for all items of another list. */
  public static <S, T> List<T> of(List<S> items, Function<S, T> function) {
    List<T> results = new PackedList<>();
    items.forEach(item -> results.add(function.apply(item)));
    return results;
  }

  /** A view of bulk strings. */
  public static List<Bytes> strings(PackedReplies strings) {
    return new PackedList<Bytes>().over(strings, Kind.BYTES);
  }

  /** A view of bulk strings as names, or as names and values in turn. */
  public static List<Element> elements(PackedReplies strings, boolean withValues) {
    return new PackedList<Element>().over(strings, withValues ? Kind.ELEMENT : Kind.NAME);
  }

  /** The strings as the items of a reply. */
  public static List<ReplyValue> bulks(List<Bytes> strings) {
    return strings instanceof PackedList<Bytes> all && all.packed != null
        ? all.packed
        : of(strings, ReplyValue::bulk);
  }

  /** The names, the values or both in turn, as the items of a reply. */
  public static List<ReplyValue> bulks(List<Element> elements, boolean names, boolean values) {
    if (elements instanceof PackedList<Element> all
        && all.packed != null
        && (all.kind == Kind.ELEMENT || !values)) {
      return values == (all.kind == Kind.ELEMENT) && names
          ? all.packed
          : new PackedReplies().addFrom(all.packed, names ? 0 : 1, 2);
    }
    List<ReplyValue> items = new PackedList<>();
    for (Element element : elements) {
      if (names) {
        items.add(ReplyValue.bulk(element.name()));
      }
      if (values) {
        items.add(ReplyValue.bulk(element.value()));
      }
    }
    return items;
  }

  private List<T> over(PackedReplies items, Kind itemKind) {
    packed = items;
    kind = itemKind;
    return this;
  }

  /** Like {@link List#copyOf}, but packed items become immutable and are shared. */
  @SuppressWarnings("unchecked") // the kind tells the class of the items
  static <T> List<T> immutable(List<T> items) {
    if (items instanceof PackedList<T> all && all.packed != null) {
      all.packed.freeze();
      return all.kind == Kind.REPLY ? (List<T>) all.packed : all;
    }
    return items instanceof PackedReplies replies
        ? (List<T>) replies.freeze()
        : List.copyOf(items instanceof PackedList<T> all ? all.few : items);
  }

  /** The sum of the {@link SizeEstimate}s of packed elements. */
  long estimate() {
    long names = kind == Kind.ELEMENT ? size() : 0;
    return Objects.requireNonNull(packed).estimate() - SizeEstimate.TINY * names;
  }

  @Override
  public int size() {
    return packed == null ? few.size() : kind == Kind.ELEMENT ? packed.size() / 2 : packed.size();
  }

  @Override
  public boolean add(T item) {
    if (packed == null) {
      few = few.isEmpty() ? new ArrayList<>() : few;
      few.add(Objects.requireNonNull(item));
      if (few.size() == PackedReplies.BLOCK) {
        packed = new PackedReplies();
        kind = item instanceof Bytes ? Kind.BYTES : item instanceof Element ? Kind.ELEMENT : kind;
        addAll(few);
        few = List.of();
      }
      return true;
    }
    return item instanceof Element(Bytes name, Bytes value)
        ? packed.add(ReplyValue.bulk(name)) && packed.add(ReplyValue.bulk(value))
        : packed.add(item instanceof Bytes bytes ? ReplyValue.bulk(bytes) : (ReplyValue) item);
  }

  @Override
  @SuppressWarnings("unchecked") // as above
  public T get(int index) {
    PackedReplies all = packed;
    return all == null
        ? few.get(index)
        : (T)
            switch (kind) {
              case REPLY -> all.get(index);
              case BYTES -> string(all, index);
              case NAME -> Element.named(string(all, index));
              case ELEMENT -> new Element(string(all, 2 * index), string(all, 2 * index + 1));
            };
  }

  private static Bytes string(PackedReplies strings, int index) {
    return ((ReplyValue.Bulk) strings.get(index)).bytes();
  }
}
