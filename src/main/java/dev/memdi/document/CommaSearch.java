package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A scan over the commas of one object or array, up to its closing bracket. It can continue from
 * piece to piece, and jump over text that an index describes.
 */
public final class CommaSearch {
  // Where a piece ends. Stored documents contain these codes.
  public static final int OUTSIDE_STRING = 0;
  public static final int IN_STRING = 1;
  public static final int AFTER_BACKSLASH = 2;

  private final int level;
  private final @Nullable Bytes name;
  private int position;
  private int depth;
  private int mode = OUTSIDE_STRING;
  private int commasLeft;

  /**
   * Starts at a child of the container.
   *
   * @param level the depth of the container's children
   * @param commas how many commas to pass
   * @param name if not null, only a comma that may precede this quoted name counts
   */
  CommaSearch(int position, int level, int commas, @Nullable Bytes name) {
    this.position = position;
    this.level = level;
    this.depth = level;
    this.commasLeft = commas;
    this.name = name;
  }

  /** The offset of the next byte to scan. */
  public int position() {
    return position;
  }

  public int level() {
    return level;
  }

  public @Nullable Bytes name() {
    return name;
  }

  /** After the search, this is 0 unless the container has ended first. */
  public int commasLeft() {
    return commasLeft;
  }

  /** Continues behind a text that has so many of the commas that count. */
  public void jump(int length, int commas, int endDepth, int endMode) {
    position += length;
    commasLeft -= commas;
    depth = endDepth;
    mode = endMode;
  }

  /** Scans the rest of a piece that begins at offset {@code start}. Returns whether it is done. */
  boolean scan(byte[] piece, int start) {
    int at = resume(piece, position - start, mode);
    int below = depth - level;
    int left = commasLeft;
    while (at < piece.length) {
      byte letter = piece[at++];
      if (letter == '"') {
        at = StringLiterals.closingQuote(piece, at) + 1;
      } else if (letter == ',') {
        if (below == 0 && counts(piece, at) && --left == 0) {
          break;
        }
      } else if (opens(letter)) {
        below++;
      } else if (closes(letter) && --below < 0) {
        break;
      }
    }
    position = start + Math.min(at, piece.length);
    mode = Math.max(at - piece.length, OUTSIDE_STRING);
    depth = level + below;
    commasLeft = left;
    return left == 0 || below < 0;
  }

  /** The caller checks a name that continues in the next piece. */
  private boolean counts(byte[] piece, int at) {
    if (name == null) {
      return true;
    }
    int length = Math.min(name.length(), piece.length - at);
    return Arrays.equals(piece, at, at + length, name.array(), 0, length);
  }

  /**
   * The first offset from {@code at} on that is outside a string. If the piece ends within the
   * string, the result exceeds its length by the code for that end.
   */
  public static int resume(byte[] piece, int at, int mode) {
    return mode == OUTSIDE_STRING
        ? at
        : StringLiterals.closingQuote(piece, mode == AFTER_BACKSLASH ? at + 1 : at) + 1;
  }

  /** Whether it is an opening bracket or brace, which differ in one bit. */
  public static boolean opens(byte letter) {
    return (letter | 0x20) == '{';
  }

  public static boolean closes(byte letter) {
    return (letter | 0x20) == '}';
  }
}
