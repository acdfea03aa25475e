package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads settings by their full names, and records those names as the known keys. If a value is
 * invalid, it records the problem and returns a placeholder, so that one run finds all problems. A
 * value outside its {@link SettingRange} is recorded as a problem, and returned as it is.
 */
final class ConfigReader {
  private final Config config;
  private final Problems problems;
  private final Set<String> known = new LinkedHashSet<>();
  private final Set<String> durations = new LinkedHashSet<>();

  ConfigReader(Config config, Problems problems) {
    this.config = config;
    this.problems = problems;
  }

  /** The keys that were read so far. */
  Set<String> known() {
    return known;
  }

  /** The keys that were read as durations. */
  Set<String> durations() {
    return durations;
  }

  /** Whether an optional setting is present. */
  boolean has(String key) {
    known.add(key);
    return config.hasPath(key);
  }

  /** See {@link Problems#isSet}. */
  boolean isSet(String key) {
    return problems.isSet(key);
  }

  /** Returns the number of sections below {@code key}, named 0, 1 and so on. It must have one. */
  int sections(String key) {
    if (config.hasPath(key)
        && config.getValue(key) instanceof ConfigObject sections
        && !sections.isEmpty()) {
      return sections.size();
    }
    known.add(key);
    unreadable(key, "a list of sections [ { … } ]");
    return 0;
  }

  String text(String key) {
    return read(key, "a string", "", config::getString);
  }

  String text(String key, SettingRange<String> range) {
    return within(key, text(key), range);
  }

  List<String> texts(String key, SettingRange<List<String>> range) {
    return within(key, read(key, "a list of strings", List.of(), config::getStringList), range);
  }

  boolean flag(String key) {
    return read(key, "on or off", false, config::getBoolean);
  }

  /** Empty for {@code auto}. */
  Optional<Boolean> flagOrAuto(String key) {
    return read(
        key,
        "auto, on or off",
        Optional.empty(),
        path ->
            config.getString(path).equals("auto")
                ? Optional.empty()
                : Optional.of(config.getBoolean(path)));
  }

  int integer(String key, SettingRange<Long> range) {
    return Math.toIntExact(within(key, whole(key, Integer.MIN_VALUE, Integer.MAX_VALUE), range));
  }

  int integerOrAuto(String key, int ofAuto) {
    return isAuto(key)
        ? ofAuto
        : Math.toIntExact(
            whole(key, "a whole number or auto", Integer.MIN_VALUE, Integer.MAX_VALUE));
  }

  long count(String key, SettingRange<Long> range) {
    return within(key, whole(key, Long.MIN_VALUE, Long.MAX_VALUE), range);
  }

  double fraction(String key, SettingRange<Double> range) {
    return within(key, read(key, "a number", 0.0, config::getDouble), range);
  }

  /** Empty for {@code auto}. */
  Optional<Duration> durationOrAuto(String key, SettingRange<Duration> range) {
    return isAuto(key)
        ? Optional.empty()
        : Optional.of(within(key, duration(key, "auto or a duration, such as 0s or 10s"), range));
  }

  Duration duration(String key) {
    return duration(key, "a duration, such as 75ms or 2s");
  }

  Duration duration(String key, SettingRange<Duration> range) {
    return within(key, duration(key), range);
  }

  private Duration duration(String key, String expected) {
    return read(
        key,
        expected,
        Duration.ZERO,
        path -> {
          Duration value = Durations.read(config, path);
          durations.add(key);
          return value;
        });
  }

  long bytes(String key) {
    return read(key, "a size, such as 128KiB", 0L, path -> Sizes.read(config, path));
  }

  long bytes(String key, SettingRange<Long> range) {
    return within(key, bytes(key), range);
  }

  /** Reads a size, or a share such as 50% of the thing that {@code whole} names. */
  SizeOrShare bytesOrShare(String key, String whole) {
    return read(
        key,
        "a size, such as 2GiB, or a share of " + whole + ", such as 50%",
        new SizeOrShare(1, 0),
        path -> {
          String given = config.getString(path).strip();
          if (!given.endsWith("%")) {
            return new SizeOrShare(Sizes.read(config, path), 0);
          }
          double percent = Double.parseDouble(given.substring(0, given.length() - 1));
          if (!(percent > 0 && percent <= 100)) {
            throw new IllegalArgumentException(given);
          }
          return new SizeOrShare(0, percent);
        });
  }

  /** Whether a setting is {@code auto}. */
  boolean isAuto(String key) {
    return has(key) && "auto".equals(config.getValue(key).unwrapped());
  }

  /** Reads a size that fits into an array. */
  int arrayBytes(String key) {
    return read(
        key,
        "a size below 2GiB, such as 128KiB",
        0,
        path -> Math.toIntExact(Sizes.read(config, path)));
  }

  int arrayBytes(String key, SettingRange<Long> range) {
    return Math.toIntExact(within(key, (long) arrayBytes(key), range));
  }

  <E extends Enum<E>> E choice(String key, Class<E> type) {
    E[] all = type.getEnumConstants();
    String expected = Stream.of(all).map(ConfigReader::lower).collect(Collectors.joining(" or "));
    return read(
        key,
        expected,
        all[0],
        path -> {
          String given = config.getString(path);
          return Stream.of(all)
              .filter(e -> lower(e).equals(given))
              .findFirst()
              .orElseThrow(() -> new IllegalArgumentException(given));
        });
  }

  /** Reads an optional setting. */
  <E extends Enum<E>> E choiceOr(String key, E otherwise) {
    return has(key) ? choice(key, otherwise.getDeclaringClass()) : otherwise;
  }

  Address address(String key) {
    return read(key, "\"host:port\"", new Address("", 0), path -> parsed(config.getString(path)));
  }

  List<Address> addresses(String key) {
    return read(
        key,
        "a list of \"host:port\"",
        List.of(),
        path -> config.getStringList(path).stream().map(ConfigReader::parsed).toList());
  }

  private static Address parsed(String text) {
    return Address.parse(text).orElseThrow(() -> new IllegalArgumentException(text));
  }

  private long whole(String key, long min, long max) {
    return whole(key, "a whole number", min, max);
  }

  private long whole(String key, String expected, long min, long max) {
    return read(
        key,
        expected,
        0L,
        path -> {
          // getLong would silently truncate 3.7 to 3
          double asDouble = config.getDouble(path);
          long value = config.getLong(path);
          if (asDouble != Math.rint(asDouble) || value < min || value > max) {
            throw new IllegalArgumentException(Long.toString(value));
          }
          return value;
        });
  }

  private <T> T within(String key, T value, SettingRange<T> range) {
    problems.expect(range.contains().test(value), key, range.rule());
    return value;
  }

  private <T> T read(String key, String expected, T placeholder, Function<String, T> get) {
    known.add(key);
    try {
      return get.apply(key);
    } catch (ConfigException | IllegalArgumentException | ArithmeticException e) {
      unreadable(key, expected);
    }
    return placeholder;
  }

  private void unreadable(String key, String expected) {
    Optional<String> broken = brokenSection(key);
    if (broken.isPresent()) {
      problems.unreadable(broken.get(), "expected a section { … }, got " + given(broken.get()));
      problems.skipChecks(key);
    } else {
      problems.unreadable(key, "expected " + expected + ", got " + given(key));
    }
  }

  /**
   * Returns the outermost parent of {@code key} that is not a section. It is reported once, not for
   * each of its keys.
   */
  private Optional<String> brokenSection(String key) {
    for (int dot = key.indexOf('.'); dot > 0; dot = key.indexOf('.', dot + 1)) {
      String section = key.substring(0, dot);
      if (!config.hasPath(section) || !(config.getValue(section) instanceof ConfigObject)) {
        return Optional.of(section);
      }
    }
    return Optional.empty();
  }

  private String given(String key) {
    return config.hasPath(key)
        ? config.getValue(key).render(ConfigRenderOptions.concise())
        : "nothing";
  }

  static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
