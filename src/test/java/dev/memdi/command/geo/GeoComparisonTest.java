package dev.memdi.command.geo;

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
public class GeoComparisonTest extends RandomComparison {
  @Override
  protected List<String> next(Random random) {
    List<String> arguments = new ArrayList<>(List.of(line(random).split(" ", -1)));
    int at = 1 + random.nextInt(arguments.size() - 1);
    switch (arguments.getFirst().startsWith("GEO") ? random.nextInt(25) : -1) {
      case 0 -> arguments.remove(at);
      case 1 -> arguments.set(at, any(random, "x", "-181", "-inf", "NX", "STORE"));
      default -> {}
    }
    return arguments;
  }

  private static String line(Random random) {
    String key = random.nextInt(15) == 0 ? any(random, " other", " none") : any(random, " a", " b");
    String radius = size(random) + unit(random);
    String from = any(random, " FROMLONLAT" + place(random), " frommember" + member(random));
    String by = any(random, " BYRADIUS" + radius, " BYBOX" + size(random) + radius);
    String area =
        random.nextInt(10) == 0
            ? any(random, from, by, from + by + " FROMMEMBER m1", by + from + " BYRADIUS 1 m")
            : any(random, from + by, by + from);
    String store =
        any(random, "", "", " STORE c", " storedist d", " STOREDIST d STORE c", " STORE");
    return switch (random.nextInt(20)) {
      case 0 ->
          any(
              random,
              "SET other x",
              "ZRANGE c 0 -1 WITHSCORES",
              "ZRANGE d 0 -1",
              "ZRANGE a 0 -1 WITHSCORES");
      case 1, 2, 3, 4 ->
          "GEOADD"
              + key
              + any(random, "", "", " NX", " XX CH", " ch", " NX XX", " GT")
              + place(random)
              + member(random)
              + place(random)
              + member(random);
      case 5 ->
          "GEOADD edges"
              + any(random, " 180", " -180", " 0", " -0.0")
              + any(random, " 85.05112878", " -85.05112878", " 0", " 86")
              + " m1";
      case 6, 7 ->
          any(random, "GEOPOS", "GEOHASH") + any(random, key, " edges") + " m1" + member(random);
      case 8, 9 ->
          "GEODIST" + key + member(random) + member(random) + any(random, "", unit(random), " m m");
      case 10, 11 ->
          any(random, "GEORADIUS", "GEORADIUS_RO")
              + key
              + place(random)
              + radius
              + options(random)
              + store;
      case 12, 13 ->
          any(random, "GEORADIUSBYMEMBER", "GEORADIUSBYMEMBER_RO")
              + key
              + member(random)
              + radius
              + options(random)
              + store;
      case 14, 15 ->
          "GEOSEARCHSTORE "
              + any(random, "c" + key, "d" + key + " STOREDIST")
              + area
              + options(random);
      default -> "GEOSEARCH" + key + area + options(random);
    };
  }

  /** Always with an order, since Redis leaves it open otherwise. */
  private static String options(Random random) {
    return any(
            random,
            " ASC",
            " desc",
            " COUNT 2",
            " COUNT 3 DESC",
            " COUNT 99 ANY ASC",
            any(random, " ANY", " COUNT 0", " DESC ASC"))
        + any(random, "", "", "", " WITHDIST", " WITHCOORD", " WITHHASH WITHCOORD withdist");
  }

  private static String place(Random random) {
    double longitude = random.nextDouble(-2, 2) + (random.nextBoolean() ? 13 : 180);
    return " " + (longitude > 180 ? longitude - 360 : longitude) + " " + random.nextDouble(-3, 3);
  }

  private static String member(Random random) {
    return " m" + random.nextInt(20);
  }

  private static String size(Random random) {
    return any(random, " 0", " 100", " 250.5", " 600", " 50000", " 300000");
  }

  private static String unit(Random random) {
    return any(random, " km", " KM", " km", " m", " mi", " ft");
  }

  /**
   * Redis promises an order only with ASC, DESC, or COUNT without ANY. An argument may be removed.
   */
  @Override
  protected WireReply comparable(List<String> arguments, WireReply answer) {
    boolean isOrdered =
        !arguments.getFirst().matches("GEO(SEARCH|RADIUS).*")
            || arguments.stream().anyMatch(argument -> argument.matches("(?i)ASC|DESC"))
            || (arguments.contains("COUNT") && !arguments.contains("ANY"));
    return isOrdered ? answer : answer.sorted(1);
  }

  @Override
  protected List<DataCommand> covers() {
    return GeoCommands.rows();
  }
}
