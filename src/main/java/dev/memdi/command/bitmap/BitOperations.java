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
        Gate.AND.fold(result, others, shortest);
      }
      case "OR", "XOR" -> Gate.valueOf(name).fold(result, others, length);
      case "NOT" -> Gate.NOT.apply(result, result, length);
      case "ONE" -> keepThoseInOne(result, others);
      default -> {
        byte[] union = new byte[length];
        Gate.OR.fold(union, others, length);
        (name.equals("ANDOR") ? Gate.AND : Gate.valueOf(name)).apply(result, union, length);
      }
    }
    return result;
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

  /** A function of two bits. All share one loop without a branch, which the JVM vectorizes. */
  private enum Gate {
    AND(-1, 0, 0, 0),
    OR(-1, -1, -1, 0),
    XOR(0, -1, -1, 0),
    NOT(0, 0, -1, -1),
    DIFF(0, -1, 0, 0),
    DIFF1(0, 0, -1, 0);

    private static final int BLOCK = 2048;

    // The results, by the bits that are 1.
    private final int both;
    private final int onlyLeft;
    private final int onlyRight;
    private final int none;

    Gate(int both, int onlyLeft, int onlyRight, int none) {
      this.both = both;
      this.onlyLeft = onlyLeft;
      this.onlyRight = onlyRight;
      this.none = none;
    }

    void apply(byte[] left, byte[] right, int count) {
      for (int i = 0; i < count; i++) {
        int ifOne = (right[i] & both) | (~right[i] & onlyLeft);
        int ifZero = (right[i] & onlyRight) | (~right[i] & none);
        left[i] = (byte) ((left[i] & ifOne) | (~left[i] & ifZero));
      }
    }

    /** Copies blocks of both sides, since the JVM vectorizes only if the indexes are equal. */
    void fold(byte[] result, List<StringView> sources, int end) {
      byte[] left = new byte[Math.min(end, BLOCK)];
      byte[] right = new byte[left.length];
      for (StringView source : sources) {
        source.visit(
            0,
            Math.min(end, source.length()),
            (offset, array, at, count) -> {
              for (int done = 0; done < count; done += BLOCK) {
                int size = Math.min(BLOCK, count - done);
                System.arraycopy(result, offset + done, left, 0, size);
                System.arraycopy(array, at + done, right, 0, size);
                apply(left, right, size);
                System.arraycopy(left, 0, result, offset + done, size);
              }
              return true;
            });
      }
    }
  }
}
