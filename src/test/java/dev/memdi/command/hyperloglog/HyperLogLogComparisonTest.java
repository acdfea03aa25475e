package dev.memdi.command.hyperloglog;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
public class HyperLogLogComparisonTest extends RandomComparison {
  private static final String HEADER = "HYLL\1\0\0\0\0\0\0\0\0\0\0\u0080";

  @Override
  protected List<String> next(Random random) {
    String a = any(random, "a", "b", "c");
    String b = any(random, "a", "b", "c", "d", "bad");
    String bad = any(random, "", "HYLL", HEADER, HEADER + "\u007f\u00ffx", HEADER + "\u007f\u00fe");
    return switch (random.nextInt(16)) {
      case 0 -> List.of("DEL", a);
      case 1 -> List.of("SET", "bad", bad);
      case 2 -> List.of("GETRANGE", a, "16", "-1"); // Redis caches counts in the header
      case 3 -> List.of("GETRANGE", a, "0", "7");
      case 4, 5, 6 -> List.of("PFCOUNT", b);
      case 7 -> List.of("PFCOUNT", a, b, "d");
      case 8 -> random.nextBoolean() ? List.of("PFMERGE", b) : List.of("PFMERGE", a, b, "d");
      default -> {
        List<String> words = new ArrayList<>(List.of("PFADD", a));
        for (int i = random.nextInt(random.nextInt(15) == 0 ? 1500 : 4); i > 0; i--) {
          words.add("\u00e9".repeat(random.nextInt(20)) + random.nextInt(1 + i * i));
        }
        yield words;
      }
    };
  }

  @Override
  protected List<DataCommand> covers() {
    return HyperLogLogCommands.rows();
  }
}
