package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.search.SearchNumbers;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The value of one property in a row. */
sealed interface Datum {

  /** Neither has a value, but a reply omits only a missing property. */
  enum None implements Datum {
    MISSING,
    NULL
  }

  /** A number. If {@code text} is not empty, a reply has it in place of the rounded number. */
  record Numeric(double value, Bytes text) implements Datum {}

  record Text(Bytes text) implements Datum {}

  /** A list, which contains no lists. */
  record Items(List<Datum> items, long bytes) implements Datum {
    Items(List<Datum> items) {
      this(items, items.stream().mapToLong(Datum::bytes).sum() + 64);
    }
  }

  static Datum of(double number) {
    return new Numeric(number + 0.0, Bytes.EMPTY); // the sum turns -0 into 0
  }

  static Datum of(boolean condition) {
    return of(condition ? 1 : 0);
  }

  /** The total order for sorting and grouping: numbers, texts, lists, and then no value. */
  static int compare(Datum left, Datum right) {
    return switch (left) {
      case Numeric a when right instanceof Numeric b ->
          a.value == b.value ? a.text.compareTo(b.text) : Double.compare(a.value, b.value);
      case Text a when right instanceof Text b -> a.text.compareTo(b.text);
      case Items a when right instanceof Items b ->
          Arrays.compare(
              a.items.toArray(Datum[]::new), b.items.toArray(Datum[]::new), Datum::compare);
      default -> Integer.compare(left.rank(), right.rank());
    };
  }

  private int rank() {
    return switch (this) {
      case Numeric _ -> 0;
      case Text _ -> 1;
      case Items _ -> 2;
      case None _ -> 3;
    };
  }

  /** NaN if it can't be converted. */
  default double number() {
    return switch (this) {
      case Numeric numeric -> numeric.value;
      case Text(Bytes text) -> text.isEmpty() ? 0 : SearchNumbers.parse(text);
      case Items _, None _ -> Double.NaN;
    };
  }

  /** A text or a number as a reply has it; null for anything else. */
  default @Nullable Bytes asText() {
    return reply() instanceof ReplyValue.Bulk(Bytes text) ? text : null;
  }

  default boolean isTrue() {
    return switch (this) {
      case Numeric numeric -> numeric.value != 0;
      case Text(Bytes text) -> !text.isEmpty();
      case Items list -> !list.items.isEmpty();
      case None _ -> false;
    };
  }

  /** The items of a list, nothing if there is no value, and otherwise this value. */
  default List<Datum> items() {
    return this instanceof None ? List.of() : List.of(this);
  }

  /** An estimate of its memory, including its entry in a collection. */
  default long bytes() {
    return switch (this) {
      case Text(Bytes text) -> 96L + text.length();
      case Numeric numeric -> 96L + numeric.text.length();
      default -> 8;
    };
  }

  default ReplyValue reply() {
    return switch (this) {
      case Numeric(double value, Bytes text) ->
          ReplyValue.bulk(text.isEmpty() ? Bytes.utf8(format(value)) : text);
      case Text(Bytes text) -> ReplyValue.bulk(text);
      case Items list -> ReplyValue.array(list.items.stream().map(Datum::reply).toList());
      case None _ -> ReplyValue.NULL;
    };
  }

  /** As Redis does: integers with all their digits, and other numbers as C's {@code %.12g}. */
  private static String format(double number) {
    return number == Math.rint(number) && Math.abs(number) < 0x1p63
        ? Long.toString((long) number)
        : SearchNumbers.format(number);
  }
}
