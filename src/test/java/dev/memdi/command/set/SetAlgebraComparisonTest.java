package dev.memdi.command.set;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.WireReply;
import dev.memdi.command.hash.RandomFieldCommand;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Compares set algebra, and the commands that return random elements. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
public class SetAlgebraComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    String a = key(random);
    String b = key(random);
    String c = key(random);
    String name = any(random, "SINTER", "SUNION", "SDIFF");
    String count = any(random, "0", "1", "2", "-3", "50", "x", "-9223372036854775808");
    String sets = any(random, "2", "2", "2", "1", "0", "9", "x");
    return switch (random.nextInt(30)) {
      case 0 -> List.of("DEL", a, "h");
      case 1 -> List.of("HSET", random.nextInt(9) == 0 ? a : "h", member(random), "v");
      case 2 -> List.of(name, a);
      case 3, 4 -> List.of(name, a, b);
      case 5 -> List.of(name, a, b, c);
      case 6, 7 -> List.of(name + "STORE", a, b, c);
      case 8 -> List.of("SINTERCARD", sets, a, b);
      case 9 -> List.of("SINTERCARD", sets, a, b, any(random, "LIMIT", "limit", "MOST"), count);
      case 10, 11 -> List.of("SMOVE", a, b, member(random));
      case 12 -> List.of("HRANDFIELD", any(random, "h", a));
      case 13 -> List.of("HRANDFIELD", any(random, "h", a), count);
      case 14 -> List.of("HRANDFIELD", "h", count, any(random, "WITHVALUES", "withvalues", "x"));
      case 15 -> List.of("HRANDFIELD", "h", "-9223372036854770000", "WITHVALUES");
      case 16 -> random.nextBoolean() ? List.of("EXPIRE", a, "1000") : List.of("PERSIST", a);
      case 17 -> random.nextInt(3) == 0 ? List.of("SPOP", a, "2000000000") : List.of("HLEN", "h");
      case 18, 19, 20, 21, 22, 23 -> onIntegers(random, name);
      default -> List.of("SADD", a, member(random), member(random), member(random));
    };
  }

  /** Redis keeps these sets in numeric order. They never have more than its 512 members. */
  private static List<String> onIntegers(Random random, String name) {
    String key = any(random, "int1", "int2");
    return switch (random.nextInt(12)) {
      case 0 -> List.of("SMEMBERS", key);
      case 1, 2 -> List.of("SSCAN", key, "0", "MATCH", any(random, "*", "*1*"));
      case 3, 4 -> List.of(name, key, "int2");
      case 5 -> List.of(name + "STORE", "int1", "int1", "int2");
      case 6 -> List.of(any(random, "SPOP", "SRANDMEMBER"), key, "512");
      case 7 -> List.of("EVAL", "return redis.call('smembers', KEYS[1])", "1", key);
      default -> {
        Stream<String> members = random.ints(90, -256, 256).mapToObj(Integer::toString);
        yield Stream.concat(Stream.of("SADD", key), members).toList();
      }
    };
  }

  private static String key(Random random) {
    return any(random, "a", "b", "c", "d");
  }

  private static String member(Random random) {
    return any(random, "", "1", "2", "x", "y", "xy", "\u00ff");
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    if (arguments.contains("int1") || arguments.contains("int2")) {
      return answer;
    }
    return arguments.getFirst().equals("HRANDFIELD") ? answer.shape() : answer.sorted(1);
  }

  @Override
  protected List<DataCommand> covers() {
    return Stream.concat(SetAlgebraCommands.rows().stream(), RandomFieldCommand.rows().stream())
        .toList();
  }
}
