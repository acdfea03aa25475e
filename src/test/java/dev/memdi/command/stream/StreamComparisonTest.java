package dev.memdi.command.stream;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.WireReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** IDs are explicit and times are masked, since the two servers read their clocks apart. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
public class StreamComparisonTest extends RandomComparison {
  private static final String HIGHEST = "18446744073709551615";
  private static final String AN_HOUR = "3600000";
  private static final Set<String> TIMES = Set.of("seen-time", "active-time", "idle", "inactive");

  private Random random = new Random(0);
  private int millis;

  @Override
  protected List<String> next(Random seeded) {
    if (seeded != random) {
      random = seeded;
      millis = 240; // IDs soon need a second byte
    }
    String line = random.nextInt(5) < 2 ? onEntries() : onGroups();
    List<String> arguments = new ArrayList<>(List.of(line.trim().split(" +")));
    if (random.nextInt(12) == 0) {
      spoil(arguments);
    }
    return arguments;
  }

  /**
   * Drops, repeats or replaces an argument behind the name. No number becomes a short idle time.
   */
  private void spoil(List<String> arguments) {
    boolean hasTimes = arguments.getFirst().contains("CLAIM") || arguments.contains("IDLE");
    int at = 1 + random.nextInt(arguments.size() - 1);
    if (arguments.contains("BLOCK") || !arguments.getFirst().startsWith("X")) {
      return;
    }
    switch (hasTimes ? random.nextInt(2) : random.nextInt(4)) {
      case 0 -> arguments.subList(at, arguments.size()).clear();
      case 1 ->
          arguments.set(at, one("x", "", "-1", "1-", "-", "+1-x", "(", "1-2-*", HIGHEST + "0"));
      case 2 -> arguments.add(at, arguments.get(at));
      default -> arguments.remove(at);
    }
  }

  private String onEntries() {
    String key = key();
    return switch (random.nextInt(40)) {
      case 0 -> random.nextInt(3) > 0 ? "XLEN " + key : one("DEL " + key, "DEL b", "SET b x");
      case 1, 2, 3 -> "XRANGE %s %s %s %s".formatted(key, bound("-"), bound("+"), count());
      case 4, 5 -> "XREVRANGE %s %s %s %s".formatted(key, bound("+"), bound("-"), count());
      case 6, 7, 8 -> "XDEL %s %s %s".formatted(key, id(), maybe(id()));
      case 9, 10 -> "XTRIM %s %s".formatted(key, trimming());
      case 11 ->
          "XSETID %s %s %s %s"
              .formatted(
                  key,
                  one(id(), millis + "-5"),
                  maybe("ENTRIESADDED " + (random.nextInt(30) - 1)),
                  maybe("MAXDELETEDID " + id()));
      case 12, 13, 14 -> "XREAD %s %s %s".formatted(count(), block(), streams("$", "0", ">"));
      case 15, 16 -> "XINFO STREAM %s %s".formatted(key, one("", "FULL", "full " + count()));
      default ->
          "XADD %s %s %s %s %s"
              .formatted(
                  key,
                  rarely("NOMKSTREAM"),
                  rarely(trimming()),
                  random.nextInt(10) == 0
                      ? one(id(), "0-0", "0-*", millis + "-" + HIGHEST)
                      : (millis += random.nextInt(2)) + one("-*", "-*", "-*", "", "-300"),
                  one("f v", "f w", "f 1 g 2", "f 1 f 2", "n" + random.nextInt(20) + " v h w"));
    };
  }

  private String onGroups() {
    String group = key() + " " + group();
    String consumer = one("ann", "bob", "streams");
    String read = maybe("ENTRIESREAD " + (random.nextInt(8) - 2));
    return switch (random.nextInt(40)) {
      case 0, 1, 2 ->
          "XGROUP CREATE %s %s %s %s"
              .formatted(group, one("0", "$", id()), maybe("MKSTREAM"), read);
      case 3 -> "XGROUP SETID %s %s %s".formatted(group, one("0", "$", "-", "+", id()), read);
      case 4 -> (random.nextInt(3) == 0 ? "XGROUP DESTROY " : "XINFO CONSUMERS ") + group;
      case 5, 6 ->
          "XGROUP %s %s %s".formatted(one("CREATECONSUMER", "DELCONSUMER"), group, consumer);
      case 7, 8, 9, 10 -> "XACK %s %s %s".formatted(group, id(), maybe(id()));
      case 11, 12 -> "XPENDING " + group;
      case 13, 14, 15 ->
          "XPENDING %s %s %s %s %s %s"
              .formatted(
                  group,
                  maybe("IDLE " + idle()),
                  bound("-"),
                  bound("+"),
                  one("10", "2", "0", "-1"),
                  maybe(consumer));
      case 16, 17, 18, 19 ->
          "XCLAIM %s %s %s %s %s %s %s"
              .formatted(group, consumer, idle(), id(), id(), claimOption(), claimOption());
      case 20, 21, 22 ->
          "XAUTOCLAIM %s %s %s %s %s %s"
              .formatted(group, consumer, idle(), bound("-"), maybe("JUSTID"), count());
      case 23, 24, 25 -> "XINFO GROUPS " + key();
      case 26 -> "XINFO CONSUMERS " + group;
      case 27, 28 -> "XINFO STREAM " + key() + " FULL COUNT 0";
      default ->
          "XREADGROUP %s GROUP %s %s %s %s %s"
              .formatted(
                  count(), group(), consumer, rarely("NOACK"), block(), streams(">", "0", "$"));
    };
  }

  private String streams(String usual, String other, String invalid) {
    String id = random.nextInt(30) == 0 ? invalid : one(usual, usual, usual, other, id());
    return random.nextInt(4) > 0
        ? "STREAMS %s %s".formatted(key(), id)
        : "streams %s %s %s %s".formatted(key(), key(), one(usual, other), id);
  }

  private String trimming() {
    return switch (random.nextInt(8)) {
      case 0, 1, 2 -> "MAXLEN %s %d".formatted(maybe("="), random.nextInt(16) - 1);
      case 3, 4 -> "MINID %s %d".formatted(maybe("="), millis - random.nextInt(12));
      case 5 -> "MAXLEN ~ %d %s".formatted(random.nextInt(4), maybe("LIMIT " + random.nextInt(9)));
      case 6 -> "%s MINID ~ %s".formatted(maybe("LIMIT 3"), one("0", "5", "9999"));
      default -> one("LIMIT 1", "LIMIT 0", "LIMIT -1", "MAXLEN 1 LIMIT 1", "MAXLEN 1 MINID 1");
    };
  }

  private String claimOption() {
    return one(
        "",
        "",
        "FORCE",
        "justid",
        "IDLE 7200000",
        "IDLE -5",
        "TIME 1000",
        "RETRYCOUNT 7",
        "RETRYCOUNT -1",
        "LASTID " + id());
  }

  private String key() {
    return one("a", "a", "a", "b");
  }

  private String group() {
    return one("g", "g", "g", "streams");
  }

  private String id() {
    return (millis - random.nextInt(6)) + one("", "-0", "-0", "-1", "-300");
  }

  private String bound(String usual) {
    return one(
        usual,
        usual,
        usual,
        id(),
        "(" + id(),
        one("-", "+", "(0-0", "(-", "(" + HIGHEST + "-" + HIGHEST));
  }

  private String count() {
    return maybe("COUNT " + one("1", "1", "2", "3", "0", "-1", "9223372036854775807"));
  }

  private String idle() {
    return one("0", "0", "-1", AN_HOUR);
  }

  private String block() {
    return random.nextInt(60) > 0 ? "" : "BLOCK " + one("1", "-1", "x", "9223372036854775807");
  }

  private String one(String... choices) {
    return any(random, choices);
  }

  private String maybe(String arguments) {
    return random.nextBoolean() ? arguments : "";
  }

  private String rarely(String arguments) {
    return random.nextInt(8) == 0 ? arguments : "";
  }

  @Override
  protected List<DataCommand> covers() {
    return StreamCommands.rows();
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    if (answer.kind() == '-') { // Redis 7.4 has one more symbol than 7.2
      return new WireReply('-', answer.text().replace("ID, '+', or", "ID or"), List.of());
    }
    return arguments.getFirst().equals("XINFO") || arguments.getFirst().equals("XPENDING")
        ? masked(answer)
        : answer;
  }

  private static WireReply masked(WireReply answer) {
    List<WireReply> items = new ArrayList<>();
    int size = answer.items().size();
    for (int i = 0; i < size; i++) {
      WireReply item = answer.items().get(i);
      String name = i == 0 ? "" : answer.items().get(i - 1).text();
      boolean isOfPendingEntry = i == size - 2 && answer.items().getFirst().text().contains("-");
      if (item.kind() != ':') {
        items.add(masked(item));
      } else if (name.startsWith("radix-tree")) {
        items.add(item.shape());
      } else {
        items.add(TIMES.contains(name) || isOfPendingEntry ? roughly(item) : item);
      }
    }
    return new WireReply(answer.kind(), answer.text(), items);
  }

  /** Keeps the difference between never, now, hours and the start of the epoch. */
  private static WireReply roughly(WireReply time) {
    long millis = Long.parseLong(time.text());
    String size =
        millis < 0 ? "never" : millis < 3_600_000 ? "small" : millis < 1e9 ? "hours" : "large";
    return new WireReply(':', size, List.of());
  }
}
