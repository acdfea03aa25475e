package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.SearchException;
import dev.memdi.search.SearchNumbers;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * A function of expressions. For an argument of the wrong type, it gives {@code nan} if its result
 * is a number of mathematics or a distance, and otherwise null.
 */
record RowFunction(int minArguments, int maxArguments, Function<List<Datum>, Datum> body) {
  private static final int MAX_SECONDS_DIGITS = 15;
  private static final int MAX_TIME_BYTES = 1024;

  /** Throws {@link SearchException} for an unknown name, which must be in lower case. */
  static RowFunction named(String name, AggregateBudget budget) {
    TextFunctions texts = new TextFunctions(budget);
    return switch (name) {
      case "abs" -> ofNumber(Math::abs);
      case "ceil" -> ofNumber(Math::ceil);
      case "floor" -> ofNumber(Math::floor);
      case "sqrt" -> ofNumber(Math::sqrt);
      case "exp" -> ofNumber(StrictMath::exp);
      case "log" -> ofNumber(StrictMath::log);
      case "log2" -> ofNumber(RowFunction::log2);
      case "to_number" -> ofNumber(number -> number);
      case "to_str" -> ofTexts(1, 1, all -> new Datum.Text(all.getFirst()));
      case "upper", "lower" ->
          ofTexts(1, 1, all -> texts.withCase(all.getFirst(), name.equals("upper")));
      case "strlen" -> ofTexts(1, 1, all -> Datum.of(all.getFirst().length()));
      case "startswith" -> ofTexts(2, 2, all -> Datum.of(all.getFirst().startsWith(all.get(1))));
      case "contains" -> ofTexts(2, 2, all -> texts.occurrences(all.getFirst(), all.get(1)));
      case "substr" ->
          ofTexts(
              3,
              3,
              all -> texts.substring(all.getFirst(), integer(all.get(1)), integer(all.get(2))));
      case "split" ->
          ofTexts(
              1,
              3,
              all -> texts.split(all.getFirst(), optional(all, 1, ","), optional(all, 2, " ")));
      case "format" -> new RowFunction(1, Integer.MAX_VALUE, all -> format(texts, all));
      case "timefmt" -> new RowFunction(1, 2, RowFunction::formatTime);
      case "parsetime" -> ofTexts(1, 2, RowFunction::parseTime);
      case "minute" -> startOf(time -> time.truncatedTo(ChronoUnit.MINUTES));
      case "hour" -> startOf(time -> time.truncatedTo(ChronoUnit.HOURS));
      case "day" -> startOf(time -> time.truncatedTo(ChronoUnit.DAYS));
      case "month" -> startOf(time -> time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1));
      case "dayofweek" -> ofTime(time -> time.getDayOfWeek().getValue() % 7);
      case "dayofmonth" -> ofTime(LocalDateTime::getDayOfMonth);
      case "dayofyear" -> ofTime(time -> time.getDayOfYear() - 1);
      case "monthofyear" -> ofTime(time -> time.getMonthValue() - 1);
      case "year" -> ofTime(LocalDateTime::getYear);
      case "geodistance" -> new RowFunction(2, 4, RowFunction::distance);
      default ->
          throw SearchException.unsupported(
              "The function " + SearchException.show(Bytes.utf8(name)));
    };
  }

  private static RowFunction ofNumber(DoubleUnaryOperator body) {
    return new RowFunction(1, 1, all -> Datum.of(body.applyAsDouble(all.getFirst().number())));
  }

  /** Exact for powers of two. */
  private static double log2(double number) {
    int exponent = Math.getExponent(number);
    return number == Math.scalb(1.0, exponent) && Double.isFinite(number)
        ? exponent
        : StrictMath.log(number) / StrictMath.log(2);
  }

  private static RowFunction ofTexts(int min, int max, Function<List<Bytes>, Datum> body) {
    return new RowFunction(
        min,
        max,
        values -> {
          List<Bytes> texts = new ArrayList<>();
          for (Datum value : values) {
            Bytes text = value.asText();
            if (text == null) {
              return Datum.None.NULL;
            }
            texts.add(text);
          }
          return body.apply(texts);
        });
  }

  private static Bytes optional(List<Bytes> all, int position, String otherwise) {
    return position < all.size() ? all.get(position) : Bytes.utf8(otherwise);
  }

  private static int integer(Bytes text) {
    double number = SearchNumbers.parse(text);
    if (Double.isNaN(number)) {
      throw new SearchException("substr needs numbers as its offset and count");
    }
    return (int) number;
  }

  private static Datum format(TextFunctions texts, List<Datum> all) {
    Bytes format = all.getFirst().asText();
    return format == null ? Datum.None.NULL : texts.format(format, all.subList(1, all.size()));
  }

  private static Datum formatTime(List<Datum> all) {
    Bytes format = all.size() > 1 ? all.get(1).asText() : Bytes.utf8(TimeFormats.DEFAULT);
    return format == null
        ? Datum.None.NULL
        : atTime(all.getFirst(), time -> new Datum.Text(TimeFormats.format(time, format.utf8())));
  }

  private static Datum parseTime(List<Bytes> all) {
    String format = optional(all, 1, TimeFormats.DEFAULT).utf8();
    try {
      return all.getFirst().length() > MAX_TIME_BYTES
          ? Datum.None.NULL
          : Datum.of((double) TimeFormats.parse(all.getFirst().utf8(), format));
    } catch (DateTimeException | ArithmeticException noTime) {
      return Datum.None.NULL;
    }
  }

  private static RowFunction startOf(UnaryOperator<LocalDateTime> start) {
    return ofTime(time -> start.apply(time).toEpochSecond(ZoneOffset.UTC));
  }

  private static RowFunction ofTime(ToLongFunction<LocalDateTime> part) {
    return new RowFunction(
        1, 1, all -> atTime(all.getFirst(), time -> Datum.of((double) part.applyAsLong(time))));
  }

  private static Datum atTime(Datum value, Function<LocalDateTime, Datum> body) {
    double seconds =
        Math.floor(
            value instanceof Datum.Text(Bytes text) ? SearchNumbers.parse(text) : value.number());
    try {
      return Math.abs(seconds) < Math.pow(10, MAX_SECONDS_DIGITS)
          ? body.apply(LocalDateTime.ofEpochSecond((long) seconds, 0, ZoneOffset.UTC))
          : Datum.None.NULL;
    } catch (DateTimeException tooWideForItsFormat) {
      return Datum.None.NULL;
    }
  }

  /**
   * In meters, rounded to centimeters. Each place is {@code longitude,latitude}, or two numbers.
   */
  private static Datum distance(List<Datum> arguments) {
    List<Double> numbers = new ArrayList<>();
    for (Datum argument : arguments) {
      IndexedValue.Point point =
          argument instanceof Datum.Text(Bytes text) ? IndexedValue.Point.parse(text) : null;
      numbers.addAll(
          point == null
              ? List.of(argument.number())
              : List.of(point.longitude(), point.latitude()));
    }
    if (numbers.size() != 4) {
      return Datum.of(Double.NaN);
    }
    var from = new IndexedValue.Point(numbers.get(0), numbers.get(1));
    return Datum.of(
        Math.rint(100 * from.metersTo(new IndexedValue.Point(numbers.get(2), numbers.get(3))))
            / 100);
  }
}
