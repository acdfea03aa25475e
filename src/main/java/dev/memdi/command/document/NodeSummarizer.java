package dev.memdi.command.document;

import dev.memdi.api.codec.ByteWriter;
import dev.memdi.document.CommaSearch;
import dev.memdi.document.StringLiterals;
import java.util.Arrays;

/**
 * Writes the {@link IndexEntries} of new nodes. It must see the text from left to right, since a
 * piece starts in the state in which the text before it ends.
 */
final class NodeSummarizer {
  private final PieceLayout layout;
  private int depth;
  private int mode = CommaSearch.OUTSIDE_STRING;
  private int[] afterCommas = new int[0];

  NodeSummarizer(PieceLayout layout) {
    this.layout = layout;
  }

  /** Passes a text that stays as it is. */
  void pass(IndexEntries entry) {
    depth = entry.endDepth();
    mode = entry.endMode();
  }

  void describePiece(long number, byte[] piece, ByteWriter out) {
    int escapes =
        StringLiterals.escapeBytes(piece, 0, piece.length, mode == CommaSearch.AFTER_BACKSLASH);
    int current = depth;
    int least = current;
    int commas = 0;
    int at = CommaSearch.resume(piece, 0, mode);
    while (at < piece.length) {
      byte letter = piece[at++];
      if (letter == '"') {
        at = StringLiterals.closingQuote(piece, at) + 1;
      } else if (letter == ',' && current == least) {
        if (commas == afterCommas.length) {
          afterCommas = Arrays.copyOf(afterCommas, 64 + 2 * commas);
        }
        afterCommas[commas++] = at;
      } else if (CommaSearch.opens(letter)) {
        current++;
      } else if (CommaSearch.closes(letter) && --current < least) {
        least = current;
        commas = 0;
      }
    }
    depth = current;
    mode = at - piece.length;
    if (!layout.startsEscaped(mode == CommaSearch.AFTER_BACKSLASH)) {
      mode = Math.min(mode, CommaSearch.IN_STRING);
    }
    write(number, piece.length, commas, escapes, least, filter(piece, commas), out);
  }

  private long[] filter(byte[] piece, int commas) {
    long[] hashes = new long[commas];
    int names = 0;
    for (int i = 0; i < commas; i++) {
      int start = afterCommas[i];
      if (start < piece.length && piece[start] != '"') {
        return new long[0]; // the commas are those of an array
      }
      int end = StringLiterals.closingQuote(piece, start + 1) + 1;
      if (end > piece.length) {
        return new long[] {-1}; // the name is cut off, so it may be any
      } else if (end < piece.length && piece[end] != ':') {
        return new long[0];
      }
      hashes[names++] = StringLiterals.hash(piece, start, end);
    }
    return IndexEntries.filterOf(hashes, names);
  }

  void describeIndex(long number, byte[] node, ByteWriter out) {
    int length = 0;
    int escapes = 0;
    long names = 0;
    int least = Integer.MAX_VALUE;
    int commas = 0;
    for (IndexEntries entry = new IndexEntries(node); entry.next(); ) {
      length += entry.length();
      escapes += entry.escapeBytes();
      if (entry.leastDepth() < least) {
        least = entry.leastDepth();
        commas = 0;
        names = 0;
      }
      if (entry.leastDepth() == least) {
        commas += entry.commas();
        names = names == -1 ? names : names | entry.foldedFilter();
      }
      pass(entry);
    }
    write(
        number, length, commas, escapes, least, names == 0 ? new long[0] : new long[] {names}, out);
  }

  private void write(
      long number, int length, int commas, int escapes, int least, long[] filter, ByteWriter out) {
    out.putLong(number);
    out.putInt(length);
    out.putInt(commas);
    out.putInt(escapes);
    out.putByte(least);
    out.putByte(depth);
    out.putByte(mode);
    out.putByte(filter.length);
    for (long word : filter) {
      out.putLong(word);
    }
  }
}
