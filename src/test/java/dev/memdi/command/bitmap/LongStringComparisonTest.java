package dev.memdi.command.bitmap;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/** Compares commands on strings that are long enough to be stored in pieces. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
public class LongStringComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    String a = any(random, "a", "b", "c");
    String b = any(random, "a", "b", "c", "d");
    int offset = offset(random);
    String at = Integer.toString(offset);
    String near = Integer.toString(offset + random.nextInt(40));
    String far = Integer.toString(offset(random) * (random.nextBoolean() ? 1 : -1));
    String bit = Integer.toString(8 * offset + random.nextInt(8));
    return switch (random.nextInt(24)) {
      case 0 -> List.of("SET", a, text(random).repeat(random.nextBoolean() ? 1 : 8000));
      case 1 -> List.of(any(random, "DEL", "TYPE", "PERSIST", "INCR"), a);
      case 2 -> List.of("RENAME", a, b);
      case 3 -> List.of("COPY", a, b, "REPLACE");
      case 4 -> List.of("BITOP", any(random, "AND", "OR", "XOR"), a, b, "c");
      case 5 -> List.of("LPUSH", "d", "x");
      case 6, 7 -> List.of("APPEND", b, text(random));
      case 8, 9, 10 -> List.of("SETRANGE", b, at, text(random));
      case 11, 12, 13 -> List.of("SETBIT", b, bit, "1");
      case 14, 15 -> List.of("BITFIELD", a, "INCRBY", "i64", bit, "-77", "GET", "u63", bit);
      case 16 -> List.of("GETBIT", b, bit);
      case 17 -> List.of("STRLEN", b);
      case 18, 19 -> List.of("GETRANGE", b, at, near);
      case 20 -> List.of("BITCOUNT", b, at, far, any(random, "BIT", "BYTE"));
      case 21 -> List.of("BITCOUNT", b);
      default -> List.of("BITPOS", b, any(random, "0", "1"), far);
    };
  }

  /** Near the ends of pieces, and of the parts in which bitmaps are scanned. */
  private static int offset(Random random) {
    int border = List.of(0, 256, 512, 2048, 4096, 65_536).get(random.nextInt(6));
    return Math.max(0, border + random.nextInt(-20, 20));
  }

  private static String text(Random random) {
    return any(random, "\0", "\u00ff", "ab", "x\0").repeat(random.nextInt(1, 20));
  }

  @Override
  protected List<DataCommand> covers() {
    return BitmapCommands.rows().stream().filter(row -> !row.name().endsWith("_ro")).toList();
  }
}
