package dev.memdi.command.sort;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
@Tag("programs")
public class SortComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    String element = any(random, "1", "2", "3", "10", "-4", "2.5", "1e1", "0", "-0", " 7", "");
    String weight = random.nextInt(40) == 0 ? "heavy" : Integer.toString(random.nextInt(5));
    return switch (random.nextInt(16)) {
      case 0 -> List.of("DEL", any(random, "list", "set", "zset", "w" + element, "h" + element));
      case 1, 2 -> List.of("RPUSH", "list", element);
      case 3 -> List.of("SADD", "set", element);
      case 4 -> List.of("ZADD", "zset", weight, element);
      case 5 -> List.of("SET", "w" + element, weight);
      case 6 -> List.of("HSET", "h" + element, any(random, "f", "g"), weight);
      case 7 -> List.of("LRANGE", any(random, "out", "store", "by"), "0", "-1");
      default -> sort(random);
    };
  }

  /** Leaves out what Redis leaves open: the order of a set, and of equal weights with ALPHA. */
  private static List<String> sort(Random random) {
    String key = any(random, "list", "list", "set", "zset", "none", "w1", "h1");
    List<String> arguments = new ArrayList<>(List.of(any(random, "SORT", "SORT", "SORT_RO"), key));
    boolean alpha = random.nextInt(3) == 0;
    for (int i = random.nextInt(5); i > 0; i--) {
      String pattern = any(random, "w*", "h*->f", "h*", "w*->f", "h*->", "*");
      String constant = any(random, "#", "store", "nosort");
      arguments.addAll(
          switch (random.nextInt(9)) {
            case 0 -> List.of(any(random, "ASC", "desc", "DESC", "DESC", "up"));
            case 1 -> List.of("LIMIT", number(random), number(random));
            case 2 -> List.of("STORE", any(random, "out", "store", "by"));
            case 3, 4 -> List.of("GET", random.nextBoolean() ? pattern : constant);
            case 5 -> key.equals("set") ? List.of() : List.of("BY", constant);
            default -> alpha ? List.of("alpha") : List.of("by", pattern);
          });
    }
    if (random.nextInt(20) == 0) {
      arguments.add(any(random, "LIMIT", "STORE", "GET", "BY"));
    }
    return arguments;
  }

  private static String number(Random random) {
    return any(random, "-1", "0", "1", "2", "3", "5", "100", "9223372036854775807", "x");
  }

  @Override
  protected List<DataCommand> covers() {
    return SortCommand.rows();
  }
}
