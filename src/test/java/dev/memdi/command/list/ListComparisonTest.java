package dev.memdi.command.list;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
class ListComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    String key = any(random, "a", "b", "c");
    String value = any(random, "x", "y", "z", "");
    return switch (random.nextInt(40)) {
      case 0 -> List.of("SET", key, value);
      case 1, 2, 3 -> List.of("DEL", key);
      case 4, 5, 6, 7 -> List.of("LLEN", key);
      default ->
          random.nextInt(3) > 0
              ? List.of(any(random, "LPUSH", "RPUSH"), key, value, "v")
              : List.of(any(random, "BLPOP", "BRPOP"), key, "a", "0.001");
    };
  }

  @Override
  protected List<DataCommand> covers() {
    return ListCommands.rows();
  }
}
