package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.PackedList;
import dev.memdi.command.CollectionView.Part;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The union, intersection and difference of sets or sorted sets. All merge the sources, which are
 * in the order of their names. What they read counts as work in old logs, so it must not change.
 */
public final class PartAlgebra {
  private PartAlgebra() {}

  /** The next element of a source. */
  private static final class Head implements Comparable<Head> {
    final List<Element> all;
    final int source;
    int at;
    Element element;

    Head(List<Element> all, int source) {
      this.all = all;
      this.source = source;
      this.element = all.getFirst();
    }

    @Override
    public int compareTo(Head other) {
      int order = element.name().compareTo(other.element.name());
      return order != 0 ? order : Integer.compare(source, other.source);
    }
  }

  /** Visits all elements with the indexes of their sources: by name, and then by source. */
  public static void merge(List<Part> sources, ObjIntConsumer<Element> visitor) {
    PriorityQueue<Head> heads = new PriorityQueue<>();
    for (int i = 0; i < sources.size(); i++) {
      List<Element> all = read(sources.get(i));
      if (!all.isEmpty()) {
        heads.add(new Head(all, i));
      }
    }
    for (Head head = heads.poll(); head != null; head = heads.poll()) {
      visitor.accept(head.element, head.source);
      if (++head.at < head.all.size()) {
        head.element = head.all.get(head.at);
        heads.add(head);
      }
    }
  }

  /**
   * Visits the elements of the first source that all others have, with their values in these, until
   * the visitor returns false. It reads only the first source as a whole.
   */
  public static void intersection(List<Part> sources, BiPredicate<ElementSlice, Bytes[]> visitor) {
    List<Function<ElementSlice, @Nullable Bytes>> others = new ArrayList<>();
    sources.subList(1, sources.size()).forEach(other -> others.add(other.lookup()));
    Bytes[] values = new Bytes[others.size()];
    Predicate<ElementSlice> compare =
        each -> {
          for (int i = 0; i < values.length; i++) {
            Bytes value = others.get(i).apply(each);
            if (value == null) {
              return true;
            }
            values[i] = value;
          }
          return visitor.test(each, values);
        };
    sources.getFirst().walk(null, null, false, compare);
  }

  /**
   * Visits the elements that only the first source has. For each further source, it reads that one
   * or looks up the remaining elements, whichever are fewer.
   */
  public static void difference(
      List<Part> sources, IntToLongFunction sizes, Consumer<Element> visitor) {
    List<Element> first = read(sources.getFirst());
    BitSet left = new BitSet();
    left.set(0, first.size());
    int[] count = {first.size()};
    for (int i = 1; i < sources.size(); i++) {
      if (sizes.applyAsLong(i) < count[0]) {
        int at = 0;
        for (Element other : read(sources.get(i))) {
          at = ceiling(first, at, other.name());
          if (left.get(at) && first.get(at).name().equals(other.name())) {
            left.clear(at++);
            count[0]--;
          }
        }
      } else {
        Function<ElementSlice, @Nullable Bytes> other = sources.get(i).lookup();
        ElementSlice slice = new ElementSlice();
        for (int at = left.nextSetBit(0); at >= 0; at = left.nextSetBit(at + 1)) {
          Bytes name = first.get(at).name();
          if (other.apply(slice.setName(name.array(), 0, name.length())) != null) {
            left.clear(at);
            count[0]--;
          }
        }
      }
    }
    left.stream().forEach(at -> visitor.accept(first.get(at)));
  }

  /** The first index from {@code from} on that is not below a name. It doubles its steps. */
  private static int ceiling(List<Element> all, int from, Bytes name) {
    int at = from;
    int step = 1;
    while (step > 0) {
      boolean isBelow =
          step <= all.size() - at && all.get(at + step - 1).name().compareTo(name) < 0;
      at += isBelow ? step : 0;
      step = isBelow ? 2 * step : step / 2;
    }
    return at;
  }

  private static List<Element> read(Part part) {
    List<Element> all = new PackedList<>();
    part.scan(null, null, false, all::add);
    return all;
  }
}
