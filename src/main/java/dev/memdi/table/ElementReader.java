package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.PackedList;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers queries about one part of a collection, from a tree of {@link Elements} or its view. */
public final class ElementReader {
  /** The maximum number of elements of a sample that one pass over a small collection finds. */
  private static final int SAMPLED_AT_ONCE = 1 << 14;

  // What an element adds to a weight and to a size estimate, besides its bytes.
  private static final long WEIGHT = BPlusTree.OVERHEAD + Elements.PREFIX;
  private static final long ESTIMATE = SizeEstimate.of(Element.named(Bytes.EMPTY));

  private final OrderedCells cells;
  private final long number;
  private final int part;
  private final byte[] start;

  /** Reads the collection with that number. */
  public ElementReader(OrderedCells cells, long number) {
    this(cells, number, Elements.MAIN);
  }

  public ElementReader(OrderedCells cells, long number, int part) {
    this.part = part;
    this.cells = cells;
    this.number = number;
    this.start = Elements.start(number, part);
  }

  /** The result for a key that does not exist. */
  public static Result ofNothing(ElementQuery query) {
    return query instanceof ElementQuery.Size || query instanceof ElementQuery.Memory
        ? new Result.Counted(0)
        : new Result.Elements(List.of(), false);
  }

  /** The number of elements. */
  public long count() {
    return cells.count(start);
  }

  public boolean isEmpty() {
    return cells.isEmpty(start);
  }

  /** The size of all elements, never less than that of their names and values. */
  public long weight() {
    return cells.totalWeight(start);
  }

  /** The approximate heap size of the elements of all parts. */
  public long footprint() {
    byte[] allParts = Elements.prefix(number);
    return Elements.footprint(cells.totalWeight(allParts), cells.count(allParts));
  }

  public @Nullable StoredValue get(Bytes name) {
    return cells.get(Elements.key(number, part, name));
  }

  /**
   * A page ends at {@code pageBytes} bytes or has a single larger element. Any other answer of more
   * than {@code answerBytes} is refused.
   */
  public Result read(ElementQuery query, long pageBytes, long answerBytes) {
    return switch (query) {
      case ElementQuery.Size _ -> new Result.Counted(count());
      case ElementQuery.Memory _ -> new Result.Counted(footprint());
      case ElementQuery.Named(List<Bytes> names) -> named(names, answerBytes);
      case ElementQuery.All(boolean values) -> all(values, answerBytes);
      case ElementQuery.Page(Optional<Bytes> after, int limit) ->
          page(after.orElse(null), limit, pageBytes);
      case ElementQuery.Sample sample -> sample(sample, answerBytes);
    };
  }

  private Result named(List<Bytes> names, long answerBytes) {
    List<Element> found = new ArrayList<>();
    long bytes = 0;
    for (Bytes name : names) {
      StoredValue stored = get(name);
      if (stored != null) {
        Element element = new Element(name, stored.value());
        bytes += SizeEstimate.of(element);
        if (bytes > answerBytes) {
          return tooLarge(bytes, answerBytes);
        }
        found.add(element);
      }
    }
    return new Result.Elements(found, false);
  }

  private Result all(boolean values, long answerBytes) {
    return all(values, answerBytes, -1, () -> null);
  }

  /**
   * Reads all elements. It counts them only if they weigh more than {@code uncounted}, since that
   * takes longer than reading a few. Then it asks {@code admission}, which may refuse them.
   */
  public Result all(
      boolean values, long answerBytes, long uncounted, Supplier<@Nullable Refusal> admission) {
    var fits =
        new Predicate<ElementSlice>() {
          long left = Math.min(uncounted, answerBytes);
          long names;
          @Nullable Refusal refusal;

          boolean admits() {
            left = Long.MAX_VALUE;
            refusal = admission.get();
            return refusal == null && (!values || fits(weight()));
          }

          boolean fits(long bytes) {
            refusal = bytes > answerBytes ? tooLarge(bytes, answerBytes).refusal() : null;
            return refusal == null;
          }

          @Override
          public boolean test(ElementSlice each) {
            return ((left -= WEIGHT + each.length()) >= 0 || admits())
                && (values || fits(names += ESTIMATE + each.nameTo() - each.nameFrom()));
          }
        };
    List<Element> found = uncounted >= 0 || fits.admits() ? take(start, values, fits) : List.of();
    return fits.refusal == null
        ? new Result.Elements(found, false)
        : new Result.Failed(fits.refusal);
  }

  private Result page(@Nullable Bytes after, int limit, long pageBytes) {
    byte[] from = after == null ? start : OrderedCells.after(Elements.key(number, part, after));
    long[] bytes = {0};
    int[] seen = {0};
    List<Element> found =
        take(
            from,
            true,
            each -> {
              bytes[0] += ESTIMATE + each.length();
              return seen[0]++ == 0 || (bytes[0] <= pageBytes && seen[0] <= limit);
            });
    return new Result.Elements(found, seen[0] > found.size());
  }

  /** Copies the elements from a key on, up to the first that does not fit. */
  private List<Element> take(byte[] from, boolean values, Predicate<ElementSlice> fits) {
    PackedReplies found = new PackedReplies();
    cells.walk(
        from,
        OrderedCells.behind(start),
        false,
        each ->
            fits.test(each)
                && found.addBulk(each.nameArray(), each.nameFrom(), each.nameTo())
                && (!values || found.addBulk(each.valueArray(), each.valueFrom(), each.valueTo())));
    return PackedList.elements(found, values);
  }

  private Result sample(ElementQuery.Sample sample, long answerBytes) {
    long size = count();
    if (size == 0 || sample.count() == 0) {
      return new Result.Elements(List.of(), false);
    }
    if (sample.distinct() && sample.count() >= size) {
      return all(true, answerBytes);
    }
    long min = sample.count() * ESTIMATE;
    if (min > answerBytes) {
      return tooLarge(min, answerBytes); // before anything is read
    }
    List<Element> found = new PackedList<>();
    Set<Long> taken = new HashSet<>();
    long bytes = 0;
    while (found.size() < sample.count()) {
      long atOnce = Math.max(SAMPLED_AT_ONCE, size / 4); // or the passes would take quadratic time
      long[] ranks = new long[(int) Math.min(atOnce, sample.count() - found.size())];
      for (int i = 0; i < ranks.length; i++) {
        ranks[i] = rank(sample, found.size() + i, size, taken);
      }
      long[] ascending = ranks.clone();
      Arrays.sort(ascending);
      List<Element> selected = new ArrayList<>(ranks.length);
      long[] sum = {bytes};
      cells.select(
          start,
          ascending,
          stored ->
              selected.add(new Element(Elements.nameOf(stored), stored.value()))
                  && (sum[0] += SizeEstimate.of(selected.getLast())) <= answerBytes);
      bytes = sum[0];
      if (bytes > answerBytes) {
        return tooLarge(bytes, answerBytes);
      }
      for (long rank : ranks) {
        found.add(selected.get(Arrays.binarySearch(ascending, rank)));
      }
    }
    return new Result.Elements(found, false);
  }

  /** The rank of a sample's next element. By Floyd's algorithm, each set is equally likely. */
  private static long rank(ElementQuery.Sample sample, int number, long size, Set<Long> taken) {
    long among = sample.distinct() ? size - sample.count() + number + 1 : size;
    long rank = Long.remainderUnsigned(mixed(sample.seed() + number), among);
    if (sample.distinct() && !taken.add(rank)) {
      rank = among - 1;
      taken.add(rank);
    }
    return rank;
  }

  /** Spreads the bits of a seed, as in SplitMix64. */
  private static long mixed(long seed) {
    long z = seed * 0x9E3779B97F4A7C15L;
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }

  private static Result.Failed tooLarge(long size, long limit) {
    return new Result.Failed(new Refusal.TooLarge("the answer", size, limit));
  }
}
