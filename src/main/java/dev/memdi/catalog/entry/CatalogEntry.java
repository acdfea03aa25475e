package dev.memdi.catalog.entry;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a key in the catalog: named fields, each in a line {@code name=value}. A node keeps
 * the fields that its version does not know.
 */
public record CatalogEntry(SortedMap<String, String> fields) {
  public static final CatalogEntry EMPTY = new CatalogEntry(new TreeMap<>());

  private static final Pattern ESCAPED = Pattern.compile("\\\\(.)", Pattern.DOTALL);

  public CatalogEntry {
    fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
  }

  public static CatalogEntry parse(Bytes value) {
    TreeMap<String, String> fields = new TreeMap<>();
    for (String line : value.utf8().lines().toList()) {
      int end = line.indexOf('=');
      if (end > 0) {
        fields.put(line.substring(0, end), unescape(line.substring(end + 1)));
      }
    }
    return new CatalogEntry(fields);
  }

  public Bytes toBytes() {
    StringBuilder lines = new StringBuilder();
    fields.forEach(
        (name, value) -> lines.append(name).append('=').append(escape(value)).append('\n'));
    return Bytes.utf8(lines.toString());
  }

  /** The value of a field; empty if there is none. */
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  /**
   * The value of a field that is a number; 0 if there is none, or a later version writes another.
   */
  public long number(String name) {
    String text = field(name);
    try {
      return text.isEmpty() ? 0 : Math.max(0, Long.parseLong(text));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /** The items of a field that is a comma-separated list. */
  public List<String> list(String name) {
    return Arrays.stream(field(name).split(",")).filter(item -> !item.isEmpty()).toList();
  }

  /** The pairs of numbers in a field. Each match of the pattern has a key and its value. */
  SortedMap<Integer, Integer> pairs(String name, Pattern pair) {
    SortedMap<Integer, Integer> pairs = new TreeMap<>();
    for (Matcher found = pair.matcher(field(name)); found.find(); ) {
      pairs.put(Integer.valueOf(found.group(1)), Integer.valueOf(found.group(2)));
    }
    return pairs;
  }

  /** Sets a field to a comma-separated list of pairs. */
  CatalogEntry with(String name, Map<?, ?> pairs, String separator) {
    StringJoiner list = new StringJoiner(",");
    pairs.forEach((key, value) -> list.add(key + separator + value));
    return with(name, list.toString());
  }

  public CatalogEntry without(String name) {
    TreeMap<String, String> changed = new TreeMap<>(fields);
    changed.remove(name);
    return new CatalogEntry(changed);
  }

  public CatalogEntry with(String name, String value) {
    TreeMap<String, String> changed = new TreeMap<>(fields);
    changed.put(name, value);
    return new CatalogEntry(changed);
  }

  private static String escape(String value) {
    return value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
  }

  private static String unescape(String text) {
    return ESCAPED
        .matcher(text)
        .replaceAll(found ->
            switch (found.group(1)) {
              case "n" -> "\n";
              case "r" -> "\r";
              default -> "$1";
            });
  }
}
