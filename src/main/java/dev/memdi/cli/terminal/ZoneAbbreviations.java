package dev.memdi.cli.terminal;

import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Finds what an abbreviation such as {@code CST} may mean, by the JDK's names of zones. */
final class ZoneAbbreviations {
  private static final DateTimeFormatter SPECIFIC = DateTimeFormatter.ofPattern("z", Locale.US);
  private static final DateTimeFormatter GENERIC = DateTimeFormatter.ofPattern("v", Locale.US);

  private ZoneAbbreviations() {}

  /**
   * Returns each time that the abbreviation may stand for. If this machine's zone has that name, no
   * other zone counts.
   *
   * @param inZone the typed time in a zone: two times if its clocks showed it twice
   */
  static List<ZonedDateTime> readings(
      String abbreviation, ZoneId own, Function<ZoneId, List<ZonedDateTime>> inZone) {
    List<ZonedDateTime> here = named(abbreviation, inZone.apply(own), true);
    if (!here.isEmpty()) {
      return here;
    }
    return ZoneId.getAvailableZoneIds().stream()
        .filter(id -> id.contains("/") && !id.startsWith("SystemV/")) // these have obsolete rules
        .sorted()
        .flatMap(id -> named(abbreviation, inZone.apply(ZoneId.of(id)), false).stream())
        .toList();
  }

  private static List<ZonedDateTime> named(String name, List<ZonedDateTime> times, boolean isOwn) {
    List<ZonedDateTime> exact = times.stream().filter(it -> is(name, SPECIFIC, it)).toList();
    return exact.isEmpty()
        ? times.stream().filter(it -> isInformalName(name, it, isOwn)).toList()
        : exact;
  }

  /** People write ET or EST for New York in summer too, and at home also EDT in winter. */
  private static boolean isInformalName(String name, ZonedDateTime time, boolean isOwn) {
    ZoneRules rules = time.getZone().getRules();
    var next = rules.nextTransition(time.toInstant());
    if (next == null) {
      return false; // it has no summer time
    }
    return is(name, GENERIC, time)
        || ((isOwn || rules.isDaylightSavings(time.toInstant()))
            && is(name, SPECIFIC, next.getInstant().atZone(time.getZone())));
  }

  /** The JDK writes HAST and HADT for the Aleutians, and the tz database HST and HDT. */
  private static boolean is(String name, DateTimeFormatter style, ZonedDateTime time) {
    String known = style.format(time);
    return known.equalsIgnoreCase(name)
        || (known.startsWith("HA") && name.equalsIgnoreCase("H" + known.substring(2)));
  }
}
