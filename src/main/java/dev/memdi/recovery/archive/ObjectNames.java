package dev.memdi.recovery.archive;

import dev.memdi.api.Keyspace;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of an archive's objects. They sort by age. The package page lists them. */
public final class ObjectNames {
  static final Pattern SEGMENT = Pattern.compile("([^/]+)/log/(\\d{12})");
  static final Pattern PART =
      Pattern.compile("([^/]+)/base/(\\d{12})-([0-9a-f]{16})-(\\d{6,9})(\\.last)?");
  static final Pattern COPY = Pattern.compile("([^/]+)/copy/(\\d{14})-([0-9a-z]+)\\.backup");

  static final Pattern DROP = Pattern.compile("([^/]+)/dropped/(\\d{14})");

  static final String SETUPS = Keyspace.DEFAULT + "/setup/";

  private ObjectNames() {}

  public static String segment(String keyspace, long number) {
    return String.format(Locale.ROOT, "%s/log/%012d", keyspace, number);
  }

  static String part(String keyspace, BaseId base, int part, boolean last) {
    return String.format(
        Locale.ROOT,
        "%s/base/%012d-%016x-%06d%s",
        keyspace,
        base.segment(),
        base.id(),
        part,
        last ? ".last" : "");
  }

  public static String copy(String keyspace, long millis, String cluster) {
    return String.format(Locale.ROOT, "%s/copy/%014d-%s.backup", keyspace, millis, cluster);
  }

  public static String drop(String keyspace, long millis) {
    return String.format(Locale.ROOT, "%s/dropped/%014d", keyspace, millis);
  }

  /** The keyspace of an archive's object; empty for any other name. */
  static Optional<String> keyspaceOf(String name) {
    return match(SEGMENT, name)
        .or(() -> match(PART, name))
        .or(() -> match(COPY, name))
        .or(() -> match(DROP, name))
        .map(match -> match.group(1));
  }

  static Optional<MatchResult> match(Pattern kind, String name) {
    Matcher matcher = kind.matcher(name);
    return matcher.matches() ? Optional.of(matcher.toMatchResult()) : Optional.empty();
  }
}
