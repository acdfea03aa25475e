package dev.memdi.command.list;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
@Tag("programs")
public class ListComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    List<String> arguments = new ArrayList<>(valid(random));
    if (random.nextInt(25) == 0) {
      arguments.removeLast();
    } else if (random.nextInt(25) == 0 && !arguments.getFirst().startsWith("B")) {
      arguments.add(any(random, "COUNT", "1", "x"));
    }
    return arguments;
  }

  private static List<String> valid(Random random) {
    String key = any(random, "a", "b", "c");
    String other = any(random, "a", "b", "c", "d");
    String value = any(random, "x", "y", "z", "");
    String n = number(random);
    String m = number(random);
    String end = any(random, "LEFT", "left", "RIGHT", "RIGHT", "Right", "up");
    String to = any(random, "LEFT", "RIGHT");
    String wait = any(random, "0.001", "0.001", "0.001", "-1", "x", "1e300");
    String lists = any(random, "2", "2", "2", "1", "0", "3", "x", "4294967298");
    return switch (random.nextInt(36)) {
      case 0 -> List.of(random.nextInt(3) == 0 ? "GETSET" : "DEL", other, "d");
      case 1 -> List.of("LLEN", key);
      case 2 -> List.of(any(random, "LPUSHX", "RPUSHX"), other, value, "w");
      case 3 -> List.of(any(random, "LPOP", "RPOP"), other);
      case 4 -> List.of(any(random, "LPOP", "RPOP"), other, n);
      case 5 -> List.of(any(random, "BLPOP", "BRPOP"), other, key, wait);
      case 6 -> List.of("LMPOP", lists, other, key, end, "COUNT", n);
      case 7 -> List.of("LMPOP", lists, other, key, end);
      case 8 -> List.of("BLMPOP", wait, lists, other, key, end, "count", n);
      case 9 -> List.of("RPOPLPUSH", key, other);
      case 10 -> List.of("BRPOPLPUSH", key, other, wait);
      case 11 -> List.of("LMOVE", other, key, end, to);
      case 12 -> List.of("BLMOVE", key, other, to, end, wait);
      case 13, 14 -> List.of("LINDEX", other, n);
      case 15, 16 -> List.of("LRANGE", other, n, m);
      case 17, 18 -> List.of("LRANGE", key, "0", "-1");
      // Redis cuts the index of LSET to 32 bits.
      case 19 -> List.of("LSET", other, n.length() > 9 ? "99" : n, value);
      case 20 -> List.of("LREM", other, n.length() > 19 ? "0" : n, value);
      case 21 -> List.of("LTRIM", other, n, m);
      case 22 -> List.of("LPOS", other, value);
      case 23, 24, 25 -> List.of("LPOS", key, value, option(random), n, option(random), m);
      case 26, 27, 28, 29 ->
          List.of("LINSERT", other, any(random, "BEFORE", "after", "AFTER", "at"), value, n);
      default -> List.of(any(random, "LPUSH", "RPUSH"), key, value, "v", n, value);
    };
  }

  private static String option(Random random) {
    return any(random, "RANK", "COUNT", "count", "MAXLEN", "RANK", "FIRST");
  }

  private static String number(Random random) {
    return random.nextInt(8) == 0
        ? any(random, "x", "100", "-100", "9223372036854775807", "-9223372036854775808")
        : Integer.toString(random.nextInt(-5, 8));
  }

  @Override
  protected List<DataCommand> covers() {
    return ListCommands.rows();
  }
}
