package dev.memdi.api;

import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Estimates the size of operations and results in a message: their keys and values, and a little
 * more.
 */
@Internal
public final class SizeEstimate {
  static final int TINY = 16;
  private static final int SMALL = 128;

  private SizeEstimate() {}

  public static long of(Outcome outcome) {
    return outcome instanceof Outcome.Done done ? SMALL + of(done.result()) : SMALL;
  }

  public static long of(Result result) {
    return switch (result) {
      case Result.Replied(ReplyValue value) -> of(value);
      case Result.Found found -> 24L + found.value().length();
      case Result.Updated updated -> 24L + updated.value().length();
      case Result.Many many -> {
        long sum = 0;
        for (Result one : many.results()) {
          sum += of(one);
        }
        yield sum;
      }
      case Result.Versions all ->
          all.context().bytes().length()
              + all.versions().stream().mapToLong(SizeEstimate::of).sum();
      case Result.Page page -> sum(page.entries(), SizeEstimate::of);
      case Result.Elements(PackedList<Element> packed, boolean more) -> packed.estimate();
      case Result.Elements found -> sum(found.elements(), SizeEstimate::of);
      case Result.Missing() -> TINY;
      case Result.Written ignored -> TINY;
      case Result.Deleted ignored -> TINY;
      case Result.Counted ignored -> TINY;
      case Result.Failed ignored -> SMALL;
    };
  }

  public static long of(ReplyValue reply) {
    return TINY
        + switch (reply) {
          case ReplyValue.Bulk(Bytes bytes) -> bytes.length();
          case ReplyValue.Int number -> 0;
          case ReplyValue.Real(Bytes text) -> text.length();
          case ReplyValue.Simple(String line) -> line.length();
          case ReplyValue.Failure(String line) -> line.length();
          case ReplyValue.BigNumber(Bytes digits) -> digits.length();
          case ReplyValue.Verbatim(Bytes format, Bytes text) -> format.length() + text.length();
          case ReplyValue.Bool flag -> 0;
          case ReplyValue.Null none -> 0;
          case ReplyValue.Blocked blocked ->
              blocked.retry().stream().mapToLong(word -> TINY + word.length()).sum();
          case ReplyValue.Aggregate all -> {
            if (all.items() instanceof PackedReplies packed) {
              yield packed.estimate();
            }
            long sum = 0;
            for (int i = 0; i < all.items().size(); i++) {
              ReplyValue item = all.items().get(i);
              sum += item instanceof ReplyValue.Bulk bulk ? TINY + bulk.bytes().length() : of(item);
            }
            yield sum;
          }
        };
  }

  private static <T> long sum(List<T> items, ToLongFunction<T> size) {
    long sum = 0;
    for (int i = 0; i < items.size(); i++) {
      sum += size.applyAsLong(items.get(i));
    }
    return sum;
  }

  /** Whether the result is no larger than any refusal could be. */
  public static boolean isSmall(Result result) {
    return of(result) <= SMALL;
  }

  public static long of(Result.Entry entry) {
    return 32L + entry.key().bytes().length() + entry.value().length();
  }

  public static long of(Element element) {
    return 16L + element.name().length() + element.value().length();
  }

  public static long of(Changes changes) {
    return SMALL + changes.events().stream().mapToLong(SizeEstimate::of).sum();
  }

  public static long of(Changes.Event event) {
    return 24L
        + event.key().bytes().length()
        + event.value().map(Bytes::length).orElse(0)
        + event.causes().size();
  }
}
