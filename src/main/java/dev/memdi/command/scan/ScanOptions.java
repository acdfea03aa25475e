package dev.memdi.command.scan;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.set.IntegerOrder;
import dev.memdi.command.sortedset.Scores;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code SCAN} and of the scans of collections.
 *
 * @param type empty for keys of all types
 */
public record ScanOptions(Glob match, long count, String type, boolean withValues) {
  private static final int USUAL_COUNT = 10;

  /** Smaller collections are scanned at once, as Redis does, and clients may rely on it. */
  private static final int SMALL = 128;

  /**
   * Parses the arguments from {@code from} on. Only {@code SCAN} takes a type, and {@code HSCAN}
   * {@code NOVALUES}.
   */
  public static ScanOptions parse(Arguments in, int from) {
    Glob match = Glob.of(Bytes.utf8("*"));
    long count = USUAL_COUNT;
    String type = "";
    boolean withValues = true;
    int at = from;
    while (at < in.size()) {
      if (in.option(at).equals("NOVALUES")) {
        if (!in.command().equals("hscan")) {
          throw new CommandException("ERR NOVALUES option can only be used in HSCAN");
        }
        withValues = false;
        at++;
        continue;
      }
      String option = at + 1 < in.size() ? in.option(at) : "";
      if (option.equals("MATCH")) {
        match = Glob.of(in.argument(at + 1));
      } else if (option.equals("COUNT") && in.integer(at + 1) > 0) {
        count = in.integer(at + 1);
      } else if (option.equals("TYPE") && in.command().equals("scan")) {
        type = in.argument(at + 1).utf8();
      } else {
        throw CommandException.syntax();
      }
      at += 2;
    }
    return new ScanOptions(match, count, type, withValues);
  }

  /** The step that reads a page of at most {@code max} elements. */
  public Step page(Key key, CollectionType kind, Optional<Bytes> after, int max) {
    boolean mayBeIntegers = kind == CollectionType.SET && after.isEmpty();
    int limit = limit(mayBeIntegers ? IntegerOrder.MAX_MEMBERS : SMALL, max);
    return new Step.Inspect(new Operation.Elements(key, kind, new ElementQuery.Page(after, limit)));
  }

  private int limit(int min, int max) {
    return (int) Math.min(Math.max(count, min), max);
  }

  /** The reply to a {@link #page}. */
  public ReplyValue reply(
      CollectionType kind, Cursors.Position from, StepAnswers answers, KeyPages pages) {
    List<Element> found = answers.elements(0);
    if (from.deferral().isPresent()) {
      return from.deferral().get();
    }
    boolean isFirst = from.after().isEmpty();
    Comparator<Element> order = isFirst && !answers.hasMore(0) ? orderOfRedis(kind, found) : null;
    List<Element> page =
        order == null
            ? found.subList(0, limit(SMALL, found.size()))
            : found.stream().sorted(order).toList();
    String next = "0";
    if (answers.hasMore(0) || page.size() < found.size()) {
      next = pages.cursors().afterElement(page.getLast().name(), from);
      pages.awaitCursor();
    }
    List<ReplyValue> replies = new ArrayList<>();
    for (Element element : page) {
      if (pages.matches(match, element.name())) {
        replies.add(ReplyValue.bulk(element.name()));
        if (kind != CollectionType.SET && withValues) {
          Bytes value = element.value();
          replies.add(
              ReplyValue.bulk(kind == CollectionType.SORTED_SET ? Scores.text(value) : value));
        }
      }
    }
    return ReplyValue.array(ReplyValue.text(next), ReplyValue.array(replies));
  }

  /** The order that Redis keeps a whole collection in, if it is small and has one; else null. */
  private static @Nullable Comparator<Element> orderOfRedis(
      CollectionType kind, List<Element> all) {
    if (kind == CollectionType.SORTED_SET && all.size() <= SMALL) {
      return Comparator.comparing(Element::value); // stored scores sort like the numbers
    }
    boolean areIntegers =
        kind == CollectionType.SET
            && all.size() <= IntegerOrder.MAX_MEMBERS
            && all.stream().allMatch(member -> IntegerOrder.isInteger(member.name()));
    return areIntegers ? Comparator.comparing(Element::name, IntegerOrder.NUMERIC) : null;
  }
}
