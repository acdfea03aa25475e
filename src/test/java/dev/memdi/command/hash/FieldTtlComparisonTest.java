package dev.memdi.command.hash;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.WireReply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/**
 * Deadlines lie in the middle of far slots of 10,000 seconds, and only the slots are compared.
 * Absolute times have odd slots and TTLs even ones, so that GT and LT do not depend on the clock.
 */
@Tag("cluster")
@Tag("long")
@Tag("programs")
public class FieldTtlComparisonTest extends RandomComparison {
  private static final long SLOT = 10_000;

  private final long start = Instant.now().getEpochSecond();
  private long ttls; // no two TTLs are equal

  @Override
  protected List<String> next(Random random) {
    String key = any(random, "a", "a", "b", "c");
    String other = any(random, "a", "b", "c");
    String field = field(random);
    long ttl = (random.nextInt(4) * 20_000L + 2 * (++ttls % 10_000)) * SLOT + SLOT / 2;
    long moment = start + (random.nextInt(4) * 20_000L + 1) * SLOT + SLOT / 2;
    return switch (random.nextInt(28)) {
      case 0 -> List.of(any(random, "DEL", "DEL", "INCR"), "c");
      case 1 -> List.of("HDEL", key, field);
      case 2 -> List.of(any(random, "HINCRBY", "HINCRBYFLOAT", "HSETNX"), key, field, "2");
      case 3 -> List.of(any(random, "HLEN", "EXISTS", "TTL", "HGETALL"), key);
      case 4 -> List.of("RENAME", key, other);
      case 5 -> List.of("COPY", "a", "b", "REPLACE");
      case 6, 7 -> withFields(random, "HPERSIST", key);
      case 8, 9, 10, 11 -> withFields(random, any(random, "HTTL", "HPTTL"), key);
      case 12, 13 -> withFields(random, any(random, "HEXPIRETIME", "HPEXPIRETIME"), key);
      case 14, 15 -> expire(random, "HEXPIRE", key, ttl);
      case 16, 17 -> expire(random, "HPEXPIRE", key, 1000 * ttl);
      case 18, 19 -> expire(random, "HEXPIREAT", key, moment);
      case 20, 21 -> expire(random, "HPEXPIREAT", key, 1000 * moment);
      default -> List.of("HSET", key, field, "1", field(random), "5");
    };
  }

  private static String field(Random random) {
    return any(random, "f", "g", "h", "", "fields");
  }

  private static List<String> expire(Random random, String command, String key, long time) {
    String given =
        random.nextInt(5) == 0
            ? any(random, "0", "0", "0", "-1", "x", "70368744177664", "9223372036854775807")
            : Long.toString(time);
    return random.nextBoolean()
        ? withFields(random, command, key, given)
        : withFields(random, command, key, given, any(random, "NX", "xx", "GT", "gt", "LT", "EQ"));
  }

  private static List<String> withFields(Random random, String... head) {
    List<String> arguments = new ArrayList<>(List.of(head));
    int count = random.nextInt(20) == 0 ? 0 : 1 + random.nextInt(4);
    arguments.add(random.nextInt(25) == 0 ? "NX" : any(random, "FIELDS", "fields"));
    arguments.add(
        random.nextInt(15) == 0 ? any(random, "0", "-1", "x", "2", "4294967297") : "" + count);
    for (int i = 0; i < count; i++) {
      arguments.add(field(random));
    }
    return arguments;
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    return switch (arguments.getFirst()) {
      case "HGETALL" -> answer.sorted(2);
      case "HTTL" -> slots(answer, 1, 0);
      case "HPTTL" -> slots(answer, 1000, 0);
      case "HEXPIRETIME" -> slots(answer, 1, start);
      case "HPEXPIRETIME" -> slots(answer, 1000, start);
      default -> answer;
    };
  }

  private static WireReply slots(WireReply answer, long perSecond, long zero) {
    return new WireReply(
        answer.kind(),
        answer.kind() == ':' && !answer.text().startsWith("-")
            ? "slot " + (Long.parseLong(answer.text()) / perSecond - zero) / SLOT
            : answer.text(),
        answer.items().stream().map(item -> slots(item, perSecond, zero)).toList());
  }

  @Override
  protected List<DataCommand> covers() {
    return FieldTtlCommands.rows();
  }
}
