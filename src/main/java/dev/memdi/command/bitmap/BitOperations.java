package dev.memdi.command.bitmap;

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

  // Truth tables: the results for a left and a right bit of 11, 10, 01 and 00.
  private static final int AND = 0b1000;
  private static final int OR = 0b1110;
  private static final int XOR = 0b0110;

  private static final int BLOCK = 2048;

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
      case "NOT" -> apply(result, result, length, 0b0001);
      case "ONE" -> keepThoseInOne(result, others);
      default -> {
        byte[] union = new byte[length];
        fold(union, others, length, OR);
        apply(
            result,
            union,
            length,
            name.equals("ANDOR") ? AND : name.equals("DIFF") ? 0b0100 : 0b0010);
      }
    }
    return result;
  }

  /** Copies blocks of both sides, since the JVM vectorizes only if the indexes are equal. */
  private static void fold(byte[] result, List<StringView> sources, int end, int table) {
    byte[] left = new byte[Math.min(end, BLOCK)];
    byte[] right = new byte[left.length];
    for (StringView source : sources) {
      int[] next = {0}; // the zeros that a visit leaves out matter only for AND
      StringView.Visitor folder =
          (offset, array, at, count) -> {
            Arrays.fill(result, table == AND ? next[0] : offset, offset, (byte) 0);
            next[0] = offset + count;
            for (int done = 0; done < count; done += BLOCK) {
              int size = Math.min(BLOCK, count - done);
              System.arraycopy(result, offset + done, left, 0, size);
              System.arraycopy(array, at + done, right, 0, size);
              apply(left, right, size, table);
              System.arraycopy(left, 0, result, offset + done, size);
            }
          };
      source.visit(0, end, folder);
      Arrays.fill(result, table == AND ? next[0] : end, end, (byte) 0);
    }
  }

  /** All functions share this loop, which has neither a branch nor a call. */
  private static void apply(byte[] left, byte[] right, int count, int table) {
    for (int i = 0; i < count; i++) {
      int ifOne = (right[i] & -(table >> 3 & 1)) | (~right[i] & -(table >> 2 & 1));
      int ifZero = (right[i] & -(table >> 1 & 1)) | (~right[i] & -(table & 1));
      left[i] = (byte) ((left[i] & ifOne) | (~left[i] & ifZero));
    }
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
