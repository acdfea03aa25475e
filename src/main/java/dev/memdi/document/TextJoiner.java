package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a compact text from values, and puts commas between them. It copies nothing until the
 * budget has allowed the whole length.
 */
public final class TextJoiner {
  private static final int PART_BYTES = 8;

  private final DocumentBudget budget;
  private final List<Object> parts = new ArrayList<>(); // a Character, Bytes or a JsonValue
  private long length;
  private boolean needsComma;

  public TextJoiner(DocumentBudget budget) {
    this.budget = budget;
  }

  /** Opens an object or an array. */
  public void open(boolean isObject) {
    separate();
    append(isObject ? '{' : '[', 1, false);
  }

  public void close(boolean isObject) {
    append(isObject ? '}' : ']', 1, true);
  }

  /** Starts a member, whose value must follow. */
  public void name(Bytes quoted) {
    add(quoted);
    append(':', 1, false);
  }

  public void add(JsonValue value) {
    separate();
    append(value, value.length(), true);
  }

  public void add(Bytes compact) {
    separate();
    append(compact, compact.length(), true);
  }

  public Bytes join() {
    if (parts.size() == 1 && parts.getFirst() instanceof JsonValue only) {
      return only.text();
    }
    budget.hold((long) PART_BYTES * parts.size());
    byte[] out = budget.allocate(length);
    int at = 0;
    for (Object part : parts) {
      if (part instanceof JsonValue value) {
        value.copyTo(out, at);
        at += value.length();
      } else if (part instanceof Bytes text) {
        System.arraycopy(text.array(), 0, out, at, text.length());
        at += text.length();
      } else {
        out[at++] = (byte) (char) part;
      }
    }
    return Bytes.wrap(out);
  }

  private void separate() {
    if (needsComma) {
      append(',', 1, false);
    }
  }

  private void append(Object part, int bytes, boolean endsValue) {
    parts.add(part);
    length += bytes;
    needsComma = endsValue;
  }
}
