package dev.memdi.durable.disk;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds and parses the file names of segments. */
public final class SegmentName {
  private static final String PLAIN = ".seg";
  private static final String PACKED = ".seg.zst";
  private static final String UNFINISHED = ".tmp";
  private static final Pattern NAME =
      Pattern.compile(JournalDirectory.JOURNAL + "([0-9]{16})\\.seg(\\.zst)?");

  private SegmentName() {}

  public static String plain(long number) {
    return stem(number) + PLAIN;
  }

  public static String packed(long number) {
    return stem(number) + PACKED;
  }

  /** The name of a segment's file while it is being created. */
  public static String unfinished(long number) {
    return stem(number) + UNFINISHED;
  }

  private static String stem(long number) {
    return JournalDirectory.JOURNAL + "%016d".formatted(number);
  }

  public static boolean isSegment(String name) {
    return NAME.matcher(name).matches();
  }

  public static boolean isPacked(String name) {
    return name.endsWith(PACKED);
  }

  public static boolean isUnfinished(String name) {
    return name.startsWith(JournalDirectory.JOURNAL) && name.endsWith(UNFINISHED);
  }

  public static long number(String name) {
    Matcher matcher = NAME.matcher(name);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(name + " is not a segment's name");
    }
    return Long.parseLong(matcher.group(1));
  }
}
