package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.TextTokenizer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/** The functions on strings. As in Redis, offsets and lengths count bytes. */
record TextFunctions(AggregateBudget budget) {
  Datum withCase(Bytes text, boolean isUpper) {
    budget.claimForRow(2L * text.length());
    if (!isUpper) {
      return new Datum.Text(TextTokenizer.lowerCase(text));
    }
    boolean isUtf8 = Bytes.utf8(text.utf8()).equals(text);
    Charset charset = isUtf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
    StringBuilder upper = new StringBuilder();
    new String(text.array(), charset)
        .codePoints()
        .forEach(it -> upper.appendCodePoint(isUtf8 || it < 0x80 ? Character.toUpperCase(it) : it));
    return new Datum.Text(Bytes.wrap(upper.toString().getBytes(charset)));
  }

  /** Counts overlapping occurrences too, in linear time (Knuth, Morris and Pratt). */
  Datum occurrences(Bytes text, Bytes part) {
    if (part.isEmpty()) {
      return Datum.of(text.length() + 1.0);
    }
    // The text counts too, since the budget of an index's filter also bounds its work.
    budget.claimForRow((long) Integer.BYTES * part.length() + text.length());
    int[] borders = new int[part.length() + 1];
    for (int at = 1; at < part.length(); at++) {
      borders[at + 1] = extended(borders[at], part.at(at), part, borders);
    }
    int count = 0;
    int matched = 0;
    for (byte letter : text.array()) {
      matched = extended(matched, letter, part, borders);
      count += matched == part.length() ? 1 : 0;
    }
    return Datum.of(count);
  }

  /** The length of the longest start of the part that ends with this next letter. */
  private static int extended(int matched, byte letter, Bytes part, int[] borders) {
    int length = matched;
    while (length == part.length() || (length > 0 && part.at(length) != letter)) {
      length = borders[length];
    }
    return part.at(length) == letter ? length + 1 : 0;
  }

  /** A negative offset counts from the end. A count of -1 takes the rest, and -2 one byte less. */
  Datum substring(Bytes text, int offset, int count) {
    int from = Math.clamp(offset < 0 ? (long) text.length() + offset : offset, 0, text.length());
    int to =
        Math.clamp(
            count < 0 ? text.length() + 1L + count : (long) from + count, from, text.length());
    budget.claimForRow(to - from);
    return new Datum.Text(Bytes.copyOf(text.array(), from, to));
  }

  Datum format(Bytes format, List<Datum> values) {
    ByteWriter out = new ByteWriter();
    budget.claimForRow(format.length());
    Iterator<Datum> rest = values.iterator();
    int at = 0;
    while (at < format.length()) {
      byte letter = format.at(at++);
      byte directive = letter == '%' && at < format.length() ? format.at(at++) : 0;
      if (letter != '%' || directive == '%') {
        out.putByte(letter);
      } else if (directive != 's' || !rest.hasNext()) {
        throw SearchArguments.bad(
            "format", "its only placeholder is that for strings, and each needs a value");
      } else {
        Bytes text = Objects.requireNonNullElse(rest.next().asText(), Bytes.utf8("(null)"));
        budget.claimForRow(2L * text.length());
        out.putRaw(text.array(), 0, text.length());
      }
    }
    return new Datum.Text(out.toBytes());
  }

  /** Splits at any byte of {@code separators}, and leaves out the empty parts. */
  Datum split(Bytes text, Bytes separators, Bytes stripped) {
    BitSet separates = setOf(separators);
    BitSet isStripped = setOf(stripped);
    List<Datum> parts = new ArrayList<>();
    int from = 0;
    for (int end = 0; end <= text.length(); end++) {
      if (end == text.length() || separates.get(text.at(end) & 0xff)) {
        int to = end;
        while (from < to && isStripped.get(text.at(from) & 0xff)) {
          from++;
        }
        while (from < to && isStripped.get(text.at(to - 1) & 0xff)) {
          to--;
        }
        if (from < to) {
          parts.add(new Datum.Text(Bytes.copyOf(text.array(), from, to)));
          budget.claimForRow(parts.getLast().bytes());
        }
        from = end + 1;
      }
    }
    return new Datum.Items(parts);
  }

  private static BitSet setOf(Bytes letters) {
    BitSet set = new BitSet();
    for (byte letter : letters.array()) {
      set.set(letter & 0xff);
    }
    return set;
  }
}
