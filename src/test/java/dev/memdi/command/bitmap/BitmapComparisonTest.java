package dev.memdi.command.bitmap;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.string.SubsequenceCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Compares the commands on bits, and {@code LCS}. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
public class BitmapComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    String a = any(random, "a", "b", "c", "d");
    String b = any(random, "a", "b", "c", "e");
    String bit = any(random, "0", "0", "0", "1", "1", "1", "2");
    String operator = any(random, "AND", "or", "XOR", "NOT", "NAND");
    String unit = any(random, "BIT", "bit", "BIT", "BYTE", "WORD");
    String from = Integer.toString(random.nextInt(-30, 30) * (random.nextBoolean() ? 1 : 7));
    String to = Integer.toString(random.nextInt(-30, 30) * (random.nextBoolean() ? 1 : 7));
    return switch (random.nextInt(24)) {
      case 0 -> random.nextInt(5) == 0 ? List.of("SADD", a, "x") : List.of("DEL", a);
      case 1, 2, 3 -> List.of("SET", a, text(random));
      case 4 -> List.of("GET", a);
      case 5, 6 -> List.of("SETBIT", a, offset(random), bit);
      case 7 -> List.of("GETBIT", b, offset(random));
      case 8, 9, 10 -> cut(random, 2, "BITCOUNT", b, from, extreme(random, to), unit, "x");
      case 11, 12, 13 -> cut(random, 3, "BITPOS", b, bit, extreme(random, from), to, unit, "x");
      case 14, 15 -> cut(random, 3, "BITOP", operator, a, b, "c", "e");
      case 16, 17 -> cut(random, 3, "LCS", a, b, "IDX", "withmatchlen", "MINMATCHLEN", bit, "LEN");
      case 18 -> List.of("LCS", a, b, any(random, "LEN", "x"));
      case 19 -> fields(random, "BITFIELD_RO", b);
      default -> fields(random, "BITFIELD", a);
    };
  }

  private static List<String> fields(Random random, String name, String key) {
    List<String> arguments = new ArrayList<>(List.of(name, key));
    for (int i = random.nextInt(4); i > 0; i--) {
      if (random.nextBoolean()) {
        arguments.addAll(
            List.of("OVERFLOW", any(random, "WRAP", "sat", "SAT", "FAIL", "FAIL", "x")));
      }
      String verb = any(random, "GET", "SET", "incrby");
      String type =
          random.nextInt(20) == 0
              ? any(random, "u64", "i0", "I8", "")
              : any(random, "u1", "i1", "u4", "i5", "u8", "i8", "u63", "i63", "i64");
      arguments.addAll(List.of(verb, type, random.nextInt(4) == 0 ? "#1" : offset(random)));
      if (!verb.equals("GET")) {
        String number = Integer.toString(random.nextInt(-200, 200) / random.nextInt(1, 30));
        // Redis' own check overflows if a narrower signed field gets the least long.
        arguments.add(
            type.equals("i64") || type.startsWith("u") ? extreme(random, number) : number);
      }
    }
    if (arguments.contains("FAIL")) { // Redis has no event for a string that only grows
      arguments.addAll(List.of("OVERFLOW", "WRAP", "INCRBY", "u1", "299", "1"));
    }
    return arguments;
  }

  private static String extreme(Random random, String usual) {
    return random.nextInt(4) > 0
        ? usual
        : any(random, "9223372036854775807", "-9223372036854775808", "4611686018427387904");
  }

  private static String offset(Random random) {
    return random.nextInt(20) == 0
        ? any(random, "-1", "x", "4294967296", "#-1")
        : Integer.toString(random.nextInt(random.nextBoolean() ? 8 : 200));
  }

  private static String text(Random random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(8); i > 0; i--) {
      text.repeat(any(random, "\0", "\u00ff", "a", "b", "c"), random.nextInt(6) == 0 ? 17 : 1);
    }
    return text.toString();
  }

  private static List<String> cut(Random random, int min, String... arguments) {
    return List.of(arguments).subList(0, random.nextInt(min, arguments.length + 1));
  }

  @Override
  protected List<DataCommand> covers() {
    return Stream.concat(BitmapCommands.rows().stream(), SubsequenceCommand.rows().stream())
        .toList();
  }
}
