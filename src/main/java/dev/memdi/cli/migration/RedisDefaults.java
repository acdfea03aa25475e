package dev.memdi.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.config.SettingTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The defaults of Redis and Valkey, so that a report has only what somebody has chosen. */
final class RedisDefaults {
  private static final Pattern SIZE = Pattern.compile("(?<!\\S)\\d{1,9}([kmg]b?|b)(?!\\S)");
  private static final Map<String, List<String>> VALUES = read();

  private RedisDefaults() {}

  private static Map<String, List<String>> read() {
    try (InputStream in = RedisDefaults.class.getResourceAsStream("redis-defaults.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> (line + " ").split(" ", 2))
          .collect(
              Collectors.groupingBy(
                  pair -> pair[0],
                  Collectors.mapping(pair -> normal(pair[1]), Collectors.toList())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static boolean knows(String name) {
    return VALUES.containsKey(name);
  }

  static String of(String name) {
    return VALUES.getOrDefault(name, List.of("")).getFirst();
  }

  static boolean isDefault(String name, String value) {
    return VALUES.getOrDefault(name, List.of()).contains(normal(value));
  }

  /** In lower case, and with sizes in bytes. */
  static String normal(String value) {
    var bytes = SettingTable.named("maxmemory").orElseThrow().parser();
    return SIZE.matcher(value.strip().toLowerCase(Locale.ROOT))
        .replaceAll(size -> bytes.apply(size.group()));
  }
}
