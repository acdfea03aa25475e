package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When the consumers of a stream were last active. Redis 7.0 can't read the encoding that has these
 * times, so an export puts each into an auxiliary field before its stream. Redis ignores such
 * fields, and an import collects them here.
 *
 * <pre>
 *   value = group in hex, ':', consumer in hex, ':', seen time, '=', active time
 * </pre>
 */
public final class ActiveTimes {
  /** The name of the auxiliary fields. */
  public static final String FIELD = "memdi-active-time";

  private static final Pattern VALUE = Pattern.compile("([^=]*)=(-?\\d{1,18})");

  private final Map<String, Long> times = new HashMap<>();

  static Bytes value(Piece.Consumer consumer) {
    return Bytes.utf8(id(consumer) + "=" + consumer.activeAt());
  }

  private static String id(Piece.Consumer consumer) {
    HexFormat hex = HexFormat.of();
    return String.join(
        ":",
        hex.formatHex(consumer.group().array()),
        hex.formatHex(consumer.name().array()),
        Long.toString(consumer.seenAt()));
  }

  /** Takes the value of an auxiliary field. A malformed one is ignored, as Redis does. */
  public void add(Bytes value) {
    Matcher parts = VALUE.matcher(value.utf8());
    if (parts.matches()) {
      times.put(parts.group(1), Long.parseLong(parts.group(2)));
    }
  }

  /** The piece with its active time, if it is a consumer that has one here. */
  public Piece applyTo(Piece piece) {
    return piece instanceof Piece.Consumer it
        ? new Piece.Consumer(
            it.group(),
            it.name(),
            it.seenAt(),
            times.getOrDefault(id(it), it.activeAt()),
            it.owned())
        : piece;
  }

  /** Forgets the times of a stream that has ended. */
  public void clear() {
    times.clear();
  }
}
