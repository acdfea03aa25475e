package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.regex.Pattern;

/** Parses the numbers in documents, queries and arguments. */
public final class SearchNumbers {
  private static final int MAX_LENGTH = 1024;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?");
  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(?:inity)?");

  private SearchNumbers() {}

  /** A decimal number or infinity, with 0 for -0; NaN for any other text. */
  public static double parse(Bytes number) {
    String text = number.length() > MAX_LENGTH ? "" : number.utf8();
    if (DECIMAL.matcher(text).matches()) {
      return Double.parseDouble(text) + 0.0;
    } else if (INFINITY.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return Double.NaN;
  }
}
