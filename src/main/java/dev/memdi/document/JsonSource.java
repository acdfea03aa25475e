package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.Objects;

/** Reads a compact text by offset, one piece at a time. */
public abstract class JsonSource {
  private static final int STEPS_PER_SEARCH = 16;

  protected final DocumentBudget budget;
  private byte[] piece = Bytes.EMPTY.array();
  private int start;
  private long heldBriefly;

  protected JsonSource(DocumentBudget budget) {
    this.budget = budget;
  }

  /** A text in one piece, which must be {@linkplain ParsedJson compact}. */
  public static JsonSource of(Bytes compact, DocumentBudget budget) {
    return new JsonSource(budget) {
      @Override
      public int length() {
        return compact.length();
      }

      @Override
      protected void load(int position) {
        setPiece(compact.array(), 0);
      }
    };
  }

  public abstract int length();

  /** Passes the piece that contains this offset to {@link #setPiece}. */
  protected abstract void load(int position);

  /** Advances a search from the end of a piece over the pieces in which it can't end. */
  protected void skip(CommaSearch search) {}

  /** The {@link StringLiterals#escapeBytes} before an offset. Several pieces need an override. */
  protected int escapeBytesBefore(int position) {
    return StringLiterals.escapeBytes(piece, 0, position, false);
  }

  protected final void setPiece(byte[] text, int offset) {
    piece = text;
    start = offset;
  }

  public final JsonValue root() {
    return new JsonValue(this, 0, 0, 0);
  }

  final byte at(int position) {
    moveTo(position);
    return piece[position - start];
  }

  final void run(CommaSearch search) {
    while (true) {
      int from = search.position();
      moveTo(from);
      boolean isDone = search.scan(piece, start);
      budget.work((long) STEPS_PER_SEARCH + search.position() - from);
      if (isDone) {
        return;
      }
      skip(search);
    }
  }

  /** Whether a string starts at this offset, and is that literal. */
  final boolean hasLiteral(int position, Bytes literal) {
    int same = 0;
    while (same < literal.length() && at(position + same) == literal.at(same)) {
      same++;
    }
    budget.work(same);
    return same == literal.length();
  }

  /** The offset behind the string that starts at this one. */
  final int endOfString(int position) {
    int next = position + 1;
    while (true) {
      moveTo(next);
      int quote = StringLiterals.closingQuote(piece, next - start);
      budget.work((long) start + quote - next);
      next = start + quote;
      if (quote < piece.length) {
        return next + 1;
      }
    }
  }

  /** The {@link StringLiterals#escapeBytes} between the two quotes of a string. */
  final int escapeBytes(int from, int to) {
    moveTo(from);
    return to - start < piece.length
        ? StringLiterals.escapeBytes(piece, from - start, to - start, false)
        : escapeBytesBefore(to) - escapeBytesBefore(from);
  }

  /** Counts temporary copies, of which only the largest matters. */
  final void holdBriefly(long bytes) {
    if (bytes > heldBriefly) {
      budget.holdBriefly(bytes - heldBriefly);
      heldBriefly = bytes;
    }
  }

  /** A caller that keeps the result must count its memory. */
  final Bytes read(int from, int to) {
    budget.work((long) to - from);
    moveTo(from);
    if (from == start && to - from == piece.length) {
      return Bytes.wrap(piece);
    }
    byte[] out = new byte[to - from];
    copy(from, to, out, 0);
    return Bytes.wrap(out);
  }

  final void copy(int from, int to, byte[] out, int offset) {
    int next = from;
    while (next < to) {
      moveTo(next);
      int count = Math.min(to, start + piece.length) - next;
      System.arraycopy(piece, next - start, out, offset + next - from, count);
      next += count;
    }
  }

  private void moveTo(int position) {
    if (position < start || position - start >= piece.length) {
      load(Objects.checkIndex(position, length()));
    }
  }
}
