package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands that Redis 7.4 lacks. TTLs lie in the middle of slots of 10,000 seconds, and only
 * the slots are compared. All absolute times are one far moment.
 */
@Tag("cluster")
@Tag("long")
@Tag("programs")
class Redis8ComparisonTest extends RandomComparison {
  private static final long FAR = 40_000_000_000L;

  /** Those of 1 and 2, and a short one. */
  private static final String[] DIGESTS = {"65cd25028f98f158", "FB95A7322F5DA314", "65cd"};

  private int entries;

  @Test
  void answersAsRedisDoesOverSeveralShards(@TempDir Path directory) throws IOException {
    try (RedisServer redis = RedisServer.start8(directory);
        RespNode node = RespNode.start(1, "memdi.cluster.shards = 8")) {
      assertThat(compare(node, redis, 0, TestProfile.size(2, 4), true)).contains("msetex");
    }
  }

  @Override
  protected boolean needsRedis8() {
    return true;
  }

  @Override
  protected List<String> next(Random random) {
    String line =
        switch (random.nextInt(3)) {
          case 0 -> onHash(random);
          case 1 -> onStrings(random);
          default -> onStream(random);
        };
    List<String> arguments = new ArrayList<>(List.of(line.trim().split(" +")));
    if (arguments.getFirst().matches(".*(EX|DEL)")
        && arguments.size() > 2
        && random.nextInt(6) == 0) {
      int at =
          (arguments.getFirst().equals("MSETEX") ? 1 : 2) + random.nextInt(arguments.size() - 2);
      switch (random.nextInt(3)) {
        case 0 -> arguments.subList(at, arguments.size()).clear();
        case 1 -> arguments.set(at, any(random, "x", "-1", "FIELDS", "IDS", "9223372036854775807"));
        default ->
            arguments.add(
                any(random, "x", "EX", "KEEPTTL", "PERSIST", "FNX", "FXX", "ACKED", "FIELDS"));
      }
    }
    return arguments;
  }

  private static String onHash(Random random) {
    String key = any(random, "h", "h", "h", "h", "i", "a");
    String ttl = random.nextInt(6) == 0 ? any(random, "EX 0", "PXAT 1") : ttl(random);
    String fields = counted(random, "FIELDS", "f", "g", "k");
    String pairs = counted(random, "fields", "f 1", "f 2", "g 3", "k 4");
    return switch (random.nextInt(10)) {
      case 0 -> "HGETDEL " + key + fields;
      case 1, 2 -> "HGETEX " + key + anyOrder(random, any(random, ttl, ttl, "persist", ""), fields);
      case 3, 4, 5 ->
          "HSETEX "
              + key
              + any(random, "", "", " FNX", " fxx")
              + anyOrder(random, any(random, ttl, ttl, "KEEPTTL", ""), pairs);
      case 6 -> "HGETALL " + key;
      default -> "HTTL " + key + " FIELDS 3 f g k";
    };
  }

  private static String onStrings(Random random) {
    String key = any(random, "a", "a", "b", "b", "c", "i");
    return switch (random.nextInt(9)) {
      case 0, 1, 2 ->
          counted(random, "MSETEX", "a 1", "a 2", "b 1", "c 2", "i 1")
              + anyOrder(
                  random,
                  any(random, "", "", "NX", "xx"),
                  any(random, ttl(random), ttl(random), "KEEPTTL", ""));
      case 3, 4 -> "DELEX " + key + any(random, "", " IFEQ 1", " ifeq 2", " IFNE 1", " IF 1");
      case 6 -> "DELEX " + key + any(random, " IFDEQ ", " ifdne ") + any(random, DIGESTS);
      case 5 -> "MGET a b c";
      default -> "TTL " + key;
    };
  }

  private String onStream(Random random) {
    String key = random.nextInt(15) == 0 ? "a" : "s";
    String group = any(random, " g", " g", " other");
    String[] recent =
        random
            .ints(3, Math.max(0, entries - 4), entries + 2)
            .mapToObj(id -> id + "-0")
            .toArray(String[]::new);
    String rest =
        anyOrder(
            random,
            any(random, "", "KEEPREF", "delref", "ACKED", "ACKED"),
            counted(random, "IDS", recent));
    String trimming =
        anyOrder(
            random,
            any(random, "KEEPREF", "delref", "ACKED", "ACKED"),
            any(random, "MAXLEN 1", "MAXLEN 3", "MINID " + recent[0]));
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> "XADD s " + ++entries + " f v";
      case 14 -> "XADD s" + trimming + " " + ++entries + " f v";
      case 15 -> "XTRIM " + key + trimming;
      case 3 -> "XGROUP CREATE s" + group + " 0";
      case 4, 5, 6 -> "XREADGROUP GROUP" + group + any(random, " c", " d") + " STREAMS s >";
      case 7, 8 -> "XDELEX " + key + rest;
      case 9, 10, 11 -> "XACKDEL " + key + group + rest;
      case 12 -> "XPENDING s" + group;
      default -> "XRANGE s - +";
    };
  }

  private static String ttl(Random random) {
    long seconds = 15_000 + 10_000L * random.nextInt(5);
    return any(
        random, "EX " + seconds, "px " + 1000 * seconds, "EXAT " + FAR, "PXAT " + 1000 * FAR);
  }

  private static String counted(Random random, String name, String... items) {
    int count = 1 + random.nextInt(3);
    StringBuilder list = new StringBuilder(" " + name + " " + count);
    for (int i = 0; i < count; i++) {
      list.append(' ').append(any(random, items));
    }
    return list.toString();
  }

  private static String anyOrder(Random random, String one, String other) {
    return random.nextBoolean() ? " " + one + " " + other : " " + other + " " + one;
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    return switch (arguments.getFirst()) {
      case "HGETALL" -> answer.sorted(2);
      case "TTL", "HTTL" -> slots(answer);
      default -> answer;
    };
  }

  /** For {@code MSETEX}, Redis sends {@code expire} before {@code set}, and memdi after it. */
  @Override
  protected List<String> comparable(List<String> events) {
    return events.stream().sorted(Comparator.comparing("expire"::equals)).toList();
  }

  private static WireReply slots(WireReply answer) {
    String text = answer.text();
    if (answer.kind() == ':' && !text.startsWith("-")) {
      long seconds = Long.parseLong(text);
      long now = Instant.now().getEpochSecond();
      text = Math.abs(now + seconds - FAR) < 5000 ? "far" : "slot " + seconds / 10_000;
    }
    return new WireReply(
        answer.kind(), text, answer.items().stream().map(Redis8ComparisonTest::slots).toList());
  }

  @Override
  protected List<DataCommand> covers() {
    return SampleRequests.groups().stream().flatMap(group -> group.commands().stream()).toList();
  }
}
