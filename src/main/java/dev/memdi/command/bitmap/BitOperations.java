package dev.memdi.command.bitmap;

import dev.memdi.command.CommandException;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;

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

  static byte[] combine(String name, List<byte[]> sources) {
    byte[] result = new byte[sources.stream().mapToInt(source -> source.length).max().orElse(0)];
    if (WITH_OTHERS.contains(name)) {
      fold(result, sources.subList(1, sources.size()), (a, b) -> a | b);
      IntBinaryOperator operator =
          switch (name) {
            case "DIFF" -> (others, first) -> first & ~others;
            case "DIFF1" -> (others, first) -> others & ~first;
            default -> (others, first) -> others & first;
          };
      return fold(result, List.of(Arrays.copyOf(sources.getFirst(), result.length)), operator);
    }
    return switch (name) {
      case "AND" -> { // the zeros behind the shortest source decide the rest
        int shortest = sources.stream().mapToInt(source -> source.length).min().orElse(0);
        Arrays.fill(result, 0, shortest, (byte) -1);
        yield fold(result, sources, (a, b) -> a & b);
      }
      case "OR" -> fold(result, sources, (a, b) -> a | b);
      case "XOR" -> fold(result, sources, (a, b) -> a ^ b);
      case "NOT" -> fold(result, sources, (_, b) -> ~b);
      default -> inExactlyOne(result, sources);
    };
  }

  private static byte[] fold(byte[] result, List<byte[]> sources, IntBinaryOperator operator) {
    for (byte[] source : sources) {
      for (int i = 0; i < source.length; i++) {
        result[i] = (byte) operator.applyAsInt(result[i], source[i]);
      }
    }
    return result;
  }

  private static byte[] inExactlyOne(byte[] result, List<byte[]> sources) {
    byte[] seen = new byte[result.length];
    for (byte[] source : sources) {
      for (int i = 0; i < source.length; i++) {
        result[i] = (byte) ((result[i] & ~source[i]) | (source[i] & ~seen[i]));
        seen[i] = (byte) (seen[i] | source[i]);
      }
    }
    return result;
  }
}
