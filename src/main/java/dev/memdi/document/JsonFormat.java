package dev.memdi.document;

import dev.memdi.api.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The white space that {@code JSON.GET} adds to a text.
 *
 * @param indent starts a line, once for each level
 * @param newline ends a line
 * @param space follows the colon of a member
 */
public record JsonFormat(Bytes indent, Bytes newline, Bytes space) {
  /** Formats a compact text. The result is measured first, since it can be far longer. */
  public Bytes apply(Bytes compact, DocumentBudget budget) {
    if (indent.isEmpty() && newline.isEmpty() && space.isEmpty()) {
      return compact;
    }
    budget.work(4L * compact.length());
    byte[] out = budget.allocate(write(compact.array(), null));
    write(compact.array(), out);
    return Bytes.wrap(out);
  }

  /** Returns the length of the result, and stops measuring once no array can hold it. */
  private long write(byte[] in, byte @Nullable [] out) {
    long length = 0;
    int depth = 0;
    int at = 0;
    while (at < in.length && length <= Integer.MAX_VALUE) {
      byte letter = in[at];
      boolean opens = CommaSearch.opens(letter);
      boolean isEmpty = opens && CommaSearch.closes(in[at + 1]);
      int end =
          1 + (letter == '"' ? StringLiterals.closingQuote(in, at + 1) : isEmpty ? at + 1 : at);
      if (CommaSearch.closes(letter)) {
        length = breakLine(--depth, out, length);
      }
      if (out != null) {
        System.arraycopy(in, at, out, (int) length, end - at);
      }
      length += end - at;
      at = end;
      if (letter == ':') {
        length = repeat(space, 1, out, length);
      } else if (letter == ',') {
        length = breakLine(depth, out, length);
      } else if (opens && !isEmpty) {
        length = breakLine(++depth, out, length);
      }
    }
    return length;
  }

  private long breakLine(int depth, byte @Nullable [] out, long at) {
    return repeat(indent, depth, out, repeat(newline, 1, out, at));
  }

  private static long repeat(Bytes text, int times, byte @Nullable [] out, long at) {
    long end = at + (long) times * text.length();
    for (long next = at; out != null && next < end; next += text.length()) {
      System.arraycopy(text.array(), 0, out, (int) next, text.length());
    }
    return end;
  }
}
