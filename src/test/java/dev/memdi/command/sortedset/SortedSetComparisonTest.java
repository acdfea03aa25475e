package dev.memdi.command.sortedset;

import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.WireReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
@Tag("programs")
public class SortedSetComparisonTest extends RandomComparison {
  private static final int LARGE = 700;

  @Override
  protected List<String> next(Random random) {
    List<String> arguments = new ArrayList<>(List.of(line(random).split(" ", -1)));
    int at = 1 + random.nextInt(arguments.size() - 1);
    boolean mayBreak =
        !arguments.contains("large")
            && !arguments.contains("names")
            && arguments.getFirst().startsWith("Z")
            && !arguments.getFirst().equals("ZSCAN");
    switch (mayBreak ? random.nextInt(30) : -1) {
      case 0 -> arguments.remove(at);
      case 1 -> arguments.set(at, any(random, "", "x", "-1", "0", "9223372036854775807", "nan"));
      case 2 -> arguments.add(any(random, "WITHSCORES", "REV", "BYSCORE", "LIMIT", "1", "COUNT"));
      default -> {}
    }
    return arguments;
  }

  private static String line(Random random) {
    String key = key(random);
    String member = member(random);
    String ranks = " " + rank(random) + " " + rank(random);
    String bounds = " " + bound(random) + " " + bound(random);
    String scores = any(random, "", " WITHSCORES", " withscores");
    String end =
        any(random, " MIN", " max", " MIN", " LEFT")
            + any(random, "", " COUNT 2", " COUNT 9", " COUNT 0");
    return switch (random.nextInt(40)) {
      case 0 -> any(random, "SET other x", "DEL " + key, "SADD set " + member, "SADD set 1");
      case 1, 2, 3, 4 -> "ZADD " + key + pair(random) + pair(random) + pair(random);
      case 5, 6, 7 ->
          "ZADD "
              + key
              + addOption(random)
              + addOption(random)
              + pair(random)
              + any(random, "", "", pair(random));
      case 8 -> "ZINCRBY " + key + pair(random);
      case 9 ->
          any(
              random,
              "ZCARD " + key,
              "ZSCORE " + key + " " + member,
              "ZSCAN " + key + " 0 COUNT 99");
      case 10 -> any(random, "ZMSCORE ", "ZREM ") + key + " " + member + " " + member(random);
      case 11 ->
          any(random, "ZRANK ", "ZREVRANK ") + key + " " + member + any(random, "", " WITHSCORE");
      case 12 ->
          "ZRANDMEMBER "
              + key
              + any(random, "", " 0", " 2", " -7", " 99", " -9223372036854775808")
              + scores;
      case 13, 14 ->
          any(random, "ZRANGE ", "ZREVRANGE ", "ZRANGESTORE c ")
              + key
              + ranks
              + any(random, "", "", " REV", limit(random))
              + scores;
      case 15 ->
          any(random, "ZRANGEBYSCORE ", "ZREVRANGEBYSCORE ")
              + key
              + bounds
              + limit(random)
              + scores;
      case 16 ->
          any(random, "ZRANGE ", "ZRANGESTORE c ")
              + key
              + bounds
              + scores
              + any(random, "", " REV")
              + limit(random)
              + " BYSCORE";
      case 17 -> any(random, "ZCOUNT ", "ZREMRANGEBYSCORE ") + key + bounds;
      case 18 -> "ZREMRANGEBYRANK " + key + ranks;
      case 19 -> any(random, "ZPOPMIN ", "ZPOPMAX ") + key + any(random, "", " 0", " 1", " 3");
      case 20 -> "ZMPOP " + sources(random, 2) + end;
      case 21 -> "ZRANGE " + key + " 0 -1 WITHSCORES";
      case 36, 37 -> blocking(random, end);
      case 22, 23, 24, 25, 26 -> algebra(random);
      case 27, 28, 29, 30 -> byName(random);
      case 31, 32, 33 -> large(random);
      case 34, 35 -> nearlyLarge(random, any(random, key, key, key, "names"));
      default -> doubles(random);
    };
  }

  /** Redis takes up to 100 ms to notice a timeout, so the last key mostly has members. */
  private static String blocking(Random random, String end) {
    String timeout = any(random, "0.001", "0.001", "-1", "x");
    String keys = key(random) + " a b";
    return any(
        random,
        "BZPOPMIN " + keys + " " + timeout,
        "BZPOPMAX " + keys + " " + timeout,
        "BZMPOP " + timeout + " 3 " + keys + end);
  }

  private static String algebra(Random random) {
    int count = 1 + random.nextInt(4);
    StringBuilder weights = new StringBuilder(" WEIGHTS");
    for (int i = 0; i < count; i++) {
      weights.append(any(random, " 1", " 0.1", " -3.3", " 0", " inf", " 7"));
    }
    String options =
        any(random, "", weights.toString())
            + any(random, "", "", " AGGREGATE MIN", " aggregate max", " AGGREGATE SUM");
    String sources = sources(random, count);
    return switch (random.nextInt(8)) {
      case 0 -> "ZINTERCARD " + sources + any(random, "", " LIMIT 1", " LIMIT 0", " LIMIT -1");
      case 1 -> "ZDIFF " + sources + any(random, "", " WITHSCORES", options);
      case 2 -> "ZDIFFSTORE " + key(random) + " " + sources;
      case 3, 4 ->
          any(random, "ZUNIONSTORE ", "ZINTERSTORE ") + key(random) + " " + sources + options;
      default ->
          any(random, "ZUNION ", "ZINTER ")
              + sources
              + options
              + any(random, "", " WITHSCORES", " WITHSCORES");
    };
  }

  /** Ranges of names are only defined if all scores are equal. */
  private static String byName(Random random) {
    String bounds = " " + name(random) + " " + name(random);
    return switch (random.nextInt(6)) {
      case 0, 1 -> "ZADD names 5 " + member(random) + " 5 " + member(random) + " 5 ab";
      case 2 -> any(random, "ZLEXCOUNT", "ZREMRANGEBYLEX") + " names" + bounds;
      case 3 ->
          any(random, "ZRANGE", "ZRANGESTORE c")
              + " names"
              + bounds
              + " BYLEX"
              + any(random, "", " REV", " WITHSCORES")
              + limit(random);
      default -> any(random, "ZRANGEBYLEX", "ZREVRANGEBYLEX") + " names" + bounds + limit(random);
    };
  }

  /** A set changes its stored form with the 33rd member, which a later command may add. */
  private static String nearlyLarge(Random random, String key) {
    StringBuilder line = new StringBuilder("ZADD " + key);
    for (int i = random.nextInt(26, 34); i > 0; i--) {
      line.append(' ').append(key.equals("names") ? 5 : random.nextInt(-2, 4));
      line.append(" b").append(i);
    }
    return line.toString();
  }

  /** Long offsets and counts use ranks. */
  private static String large(Random random) {
    String bounds = " " + random.nextInt(-90, 0) + " (" + random.nextInt(90);
    String limit = " LIMIT " + random.nextInt(LARGE) + " 3";
    int rank = random.nextInt(-LARGE, LARGE);
    return switch (random.nextInt(7)) {
      case 0 -> {
        StringBuilder line = new StringBuilder("ZADD large");
        for (int i = 0; i < LARGE; i++) {
          line.append(' ').append(random.nextInt(-160, 160) / 2.0).append(" m").append(i);
        }
        yield line.toString();
      }
      case 1 -> "ZCOUNT large" + bounds;
      case 2 -> "ZRANGEBYSCORE large" + bounds + limit;
      case 3 -> "ZREVRANGEBYSCORE large " + any(random, "+inf -inf", "60 -70") + limit;
      case 4 -> any(random, "ZRANK", "ZREVRANK") + " large m" + Math.abs(rank);
      default ->
          any(random, "ZRANGE", "ZREVRANGE", "ZREMRANGEBYRANK")
              + " large "
              + rank
              + " "
              + (rank + 4);
    };
  }

  /** Checks how numbers of all sizes are parsed, stored, sorted and printed. */
  private static String doubles(Random random) {
    if (random.nextBoolean()) {
      return "ZPOPMIN doubles 1000";
    }
    StringBuilder line = new StringBuilder("ZADD doubles");
    for (int i = 0; i < 100; i++) {
      double number =
          switch (random.nextInt(5)) {
            case 0 -> Double.longBitsToDouble(random.nextLong(1, 0x7FF0000000000000L));
            case 1 -> Math.scalb(1.0, random.nextInt(-1074, 1024));
            case 2 -> Double.parseDouble(random.nextInt(1, 1000) + "e" + random.nextInt(-12, 26));
            default -> Math.scalb(random.nextDouble(), random.nextInt(-20, 70));
          };
      line.append(any(random, " ", " -")).append(number).append(" m").append(i);
    }
    return line.toString();
  }

  private static String sources(Random random, int count) {
    StringBuilder sources = new StringBuilder().append(count);
    for (int i = 0; i < count; i++) {
      sources.append(' ').append(random.nextInt(8) == 0 ? "set" : key(random));
    }
    return sources.toString();
  }

  private static String key(Random random) {
    return random.nextInt(25) == 0 ? any(random, "other", "none") : any(random, "a", "b", "c");
  }

  private static String member(Random random) {
    return any(random, "", "a", "a\0", "b", "c", "d", "1", "\u00ff");
  }

  private static String pair(Random random) {
    return " " + score(random) + " " + member(random);
  }

  private static String score(Random random) {
    return random.nextInt(12) == 0
        ? any(
            random,
            "1e999",
            "1e-999",
            "0e999",
            "0x1p-2",
            "0X.8",
            "0x",
            "1.",
            ".5",
            ".",
            "+1",
            "1e",
            "1d",
            "\t1",
            "1\t",
            "",
            "-Infinity",
            "5e-324",
            "007",
            "--1",
            "-0")
        : any(
            random, "0", "1", "2", "-1", "0.1", "0.2", "0.7", "-2.5", "59", "1e16", "inf", "-inf");
  }

  private static String addOption(Random random) {
    return any(random, "", " NX", " xx", " GT", " LT", " CH", " INCR");
  }

  private static String bound(Random random) {
    return any(random, "", "", "(") + any(random, "-inf", "+inf", score(random), score(random));
  }

  private static String name(Random random) {
    return any(
        random,
        "-",
        "+",
        "[" + member(random),
        "(" + member(random),
        "[b",
        any(random, "(a", "a", "+a", ""));
  }

  private static String rank(Random random) {
    return any(
        random,
        "0",
        "0",
        "1",
        "2",
        "-1",
        "-1",
        "-3",
        "50",
        "-50",
        "9223372036854775807",
        "-9223372036854775808");
  }

  private static String limit(Random random) {
    return any(
        random,
        "",
        " LIMIT" + any(random, " 0", " 1", " -1", " 300") + any(random, " -1", " 0", " 2", " -5"));
  }

  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    return arguments.getFirst().equals("ZRANDMEMBER") ? answer.shape() : answer;
  }

  @Override
  protected List<DataCommand> covers() {
    return SortedSetCommands.rows();
  }
}
