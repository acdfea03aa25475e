package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionCall;
import dev.memdi.command.Numbers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.set.IntegerOrder;
import dev.memdi.command.sortedset.Scores;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One call of {@code HSCAN}, {@code SSCAN} or {@code ZSCAN}. */
public final class ElementScan {
  /** Smaller collections are scanned at once, as Redis does, and clients may rely on it. */
  private static final int SMALL = 128;

  private final CollectionType type;
  private final KeyPages pages;
  private final Cursors.Position from;
  private final ScanOptions options;
  private final Key key;
  private final ScanRun run;

  /** Checks the arguments. */
  public ElementScan(CollectionType type, Arguments in, KeyPages pages) {
    if (CollectionCall.needsLeaders(type)) {
      in.context().requireLeaders();
    }
    this.type = type;
    this.pages = pages;
    this.from = pages.cursors().resolve(in.argument(2));
    this.options = ScanOptions.parse(in, 3);
    this.key = in.key(1);
    ScanRun.Source source =
        (after, limit, next) ->
            pages.elements(step(after, limit), page -> next.accept(slice(after, limit, page)));
    this.run =
        new ScanRun(pages, Cursors.Cache.ELEMENTS, from, Math.max(options.count(), SMALL), source);
  }

  /**
   * Whether a command may be a scan that {@link #isLong}: it has a cursor, or a number of at least
   * four digits. A pipeline must know that before it parses the command.
   */
  public static boolean mayBeLong(String name, List<Bytes> words) {
    return name.endsWith("scan")
        && words.size() > 2
        && (!Arguments.latin1(words.get(2)).equals("0")
            || words.stream().skip(3).anyMatch(it -> Arguments.latin1(it).matches("[0-9]{4,}")));
  }

  /** Whether its {@code COUNT} exceeds one request, or its pages have begun to grow. */
  public boolean isLong() {
    return run.size > Math.max(SMALL, Math.min(options.count(), pages.largestPage()));
  }

  /** Reads by {@link KeyPages#elements}, and ends with {@link KeyPages#reply}. */
  public void inSlices() {
    run.run();
  }

  /** Reads as much as fits into one answer of a shard. */
  public StepPlan inOneStep() {
    int limit = isLong() ? run.size : Math.min(run.size, pages.largestPage());
    return StepPlan.one(
        step(from.after(), limit),
        answers -> {
          ScanRun.Slice slice = slice(from.after(), limit, (Result.Elements) answers.result(0));
          return run.reply(ReplyValue.array(slice.matches()), slice.last());
        });
  }

  private Step step(Optional<Bytes> after, int limit) {
    boolean mayBeIntegers = type == CollectionType.SET && after.isEmpty();
    int atOnce = mayBeIntegers ? Math.min(IntegerOrder.MAX_MEMBERS, pages.largestPage()) : 0;
    ElementQuery page = new ElementQuery.Page(after, Math.max(limit, atOnce));
    return new Step.Inspect(new Operation.Elements(key, type, page));
  }

  private ScanRun.Slice slice(Optional<Bytes> after, int limit, Result.Elements read) {
    List<Element> found = read.elements();
    Comparator<Element> order = after.isEmpty() && !read.more() ? orderOfRedis(found) : null;
    List<Element> page =
        order != null
            ? found.stream().sorted(order).toList()
            : found.size() > limit ? found.subList(0, limit) : found;
    boolean more = read.more() || page.size() < found.size();
    return new ScanRun.Slice(
        page.size(), matches(page), more ? Optional.of(page.getLast().name()) : Optional.empty());
  }

  private List<ReplyValue> matches(List<Element> page) {
    boolean values = type != CollectionType.SET && options.withValues();
    if (type != CollectionType.SORTED_SET && pages.takesAll(options.match())) {
      return PackedList.bulks(page, true, values);
    }
    List<ReplyValue> matches = new ArrayList<>();
    for (Element element : page) {
      Bytes value = values ? element.value() : Bytes.EMPTY;
      if (pages.matches(options.match(), element.name(), value)) {
        matches.add(ReplyValue.bulk(element.name()));
        if (values) {
          matches.add(
              ReplyValue.bulk(type == CollectionType.SORTED_SET ? Scores.text(value) : value));
        }
      }
    }
    return matches;
  }

  /** The order that Redis keeps a whole collection in, if it is small and has one; else null. */
  private @Nullable Comparator<Element> orderOfRedis(List<Element> all) {
    if (type == CollectionType.SORTED_SET && all.size() <= SMALL) {
      return Comparator.comparing(Element::value); // stored scores sort like the numbers
    }
    boolean areIntegers =
        type == CollectionType.SET
            && all.size() <= IntegerOrder.MAX_MEMBERS
            && all.stream().allMatch(member -> Numbers.isInteger(member.name()));
    return areIntegers ? Comparator.comparing(Element::name, IntegerOrder.NUMERIC) : null;
  }
}
