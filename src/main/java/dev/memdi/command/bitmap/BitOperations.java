package dev.memdi.command.bitmap;

import static dev.memdi.command.bitmap.Bitmap.WORD;

import dev.memdi.command.CommandException;
import dev.memdi.command.StringView;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The operations of {@code BITOP}. A short source counts as filled up with zeros. */
final class BitOperations {
  private static final List<String> OF_REDIS_7 = List.of("AND", "OR", "XOR", "NOT");

  /** These compare the first source with the union of the others. */
  private static final List<String> WITH_OTHERS = List.of("DIFF", "DIFF1", "ANDOR");

  // A function of two bits is the XOR of some of these terms: left & right, left, right.
  private static final int AND = 0b100;
  private static final int OR = 0b111;
  private static final int XOR = 0b011;
  private static final int DIFF = 0b110;
  private static final int DIFF1 = 0b101;

  private BitOperations() {}

  /** A write in the logs of memdi 0.2 knows only those of Redis 7. */
  static boolean exists(String name, boolean knowsRedis8) {
    return OF_REDIS_7.contains(name)
        || (knowsRedis8 && (WITH_OTHERS.contains(name) || name.equals("ONE")));
  }

  static void checkSources(String name, int sources) {
    if (name.equals("NOT") && sources != 1) {
      throw new CommandException("ERR BITOP NOT must be called with a single source key.");
    }
    if (WITH_OTHERS.contains(name) && sources < 2) {
      throw new CommandException(
          "ERR BITOP %s must be called with at least two source keys.".formatted(name));
    }
  }

  /** A missing source is null. */
  static byte[] combine(String name, List<@Nullable StringView> sources) {
    int length = 0;
    int shortest = Integer.MAX_VALUE;
    for (StringView source : sources) {
      length = Math.max(length, source == null ? 0 : source.length());
      shortest = Math.min(shortest, source == null ? 0 : source.length());
    }
    StringView first = sources.getFirst();
    byte[] result = first == null ? new byte[length] : first.read(0, length);
    List<StringView> others = sources.stream().skip(1).filter(Objects::nonNull).toList();
    switch (name) {
      case "AND" -> { // the zeros behind the shortest source decide the rest
        Arrays.fill(result, shortest, length, (byte) 0);
        fold(result, others, shortest, AND);
      }
      case "OR", "XOR" -> fold(result, others, length, name.equals("OR") ? OR : XOR);
      case "NOT" -> {
        for (int i = 0; i < length; i++) {
          result[i] = (byte) ~result[i];
        }
      }
      case "ONE" -> keepThoseInOne(result, others);
      default -> {
        byte[] union = new byte[length];
        fold(union, others, length, OR);
        int terms = name.equals("ANDOR") ? AND : name.equals("DIFF") ? DIFF : DIFF1;
        apply(terms, result, 0, union, 0, length);
      }
    }
    return result;
  }

  private static void fold(byte[] result, List<StringView> sources, int end, int terms) {
    for (StringView source : sources) {
      int[] next = {0}; // the zeros that a visit leaves out matter only for AND
      StringView.Visitor folder =
          (offset, array, at, count) -> {
            Arrays.fill(result, terms == AND ? next[0] : offset, offset, (byte) 0);
            apply(terms, result, offset, array, at, count);
            next[0] = offset + count;
          };
      source.visit(0, end, folder);
      Arrays.fill(result, terms == AND ? next[0] : end, end, (byte) 0);
    }
  }

  /** All functions share these loops, which have neither a branch nor a virtual call. */
  private static void apply(int terms, byte[] left, int offset, byte[] right, int at, int count) {
    int i = 0;
    for (; i <= count - Long.BYTES; i += Long.BYTES) {
      long word = (long) WORD.get(left, offset + i);
      WORD.set(left, offset + i, apply(terms, word, (long) WORD.get(right, at + i)));
    }
    for (; i < count; i++) {
      left[offset + i] = (byte) apply(terms, left[offset + i], right[at + i]);
    }
  }

  private static long apply(int terms, long left, long right) {
    return (left & ((right & -(terms >> 2)) ^ -(terms >> 1 & 1))) ^ (right & -(terms & 1));
  }

  private static void keepThoseInOne(byte[] result, List<StringView> others) {
    byte[] seen = result.clone();
    for (StringView other : others) {
      byte[] source = other.read(0, other.length());
      for (int i = 0; i < source.length; i++) {
        result[i] = (byte) ((result[i] & ~source[i]) | (source[i] & ~seen[i]));
        seen[i] = (byte) (seen[i] | source[i]);
      }
    }
  }
}
