package dev.memdi.sim;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A hash or a flat JSON object, as the model of searches sees it. The model shares no code with the
 * indexes.
 *
 * @param fields {@code tag}, {@code n}, {@code text}, the vector {@code v} as {@code x,y}, and
 *     others
 */
record ModelDocument(Key key, boolean isJson, Map<String, String> fields) {
  private static final Pattern MEMBER = Pattern.compile("\"(\\w+)\":(\"[^\"]*\"|\\[[^]]*]|[^,}]+)");

  static ModelDocument ofHash(Key key, List<Bytes> pairs) {
    Map<String, String> fields = new TreeMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      String name = pairs.get(i).utf8();
      fields.put(name, name.equals("v") ? vectorOf(pairs.get(i + 1)) : pairs.get(i + 1).utf8());
    }
    return new ModelDocument(key, false, fields);
  }

  static ModelDocument ofJson(Key key, Bytes text) {
    Map<String, String> fields = new TreeMap<>();
    MEMBER
        .matcher(text.utf8())
        .results()
        .filter(it -> !it.group(2).equals("null"))
        .forEach(it -> fields.put(it.group(1), it.group(2).replaceAll("[\"\\[\\]]", "")));
    return new ModelDocument(key, true, fields);
  }

  private static String vectorOf(Bytes blob) {
    ByteBuffer floats = ByteBuffer.wrap(blob.array()).order(ByteOrder.LITTLE_ENDIAN);
    return (int) floats.getFloat() + "," + (int) floats.getFloat();
  }

  /** Whether the index of its type has it. */
  boolean isIndexed() {
    return key.toString().matches("[ab]:.*") && !"bad".equals(fields.get("n"));
  }

  /** The tags, words or components of a field. */
  List<String> items(String field) {
    return fields.containsKey(field) ? List.of(fields.get(field).split(",")) : List.of();
  }

  /** The field {@code n}, or NaN. */
  double number() {
    return Double.parseDouble(fields.getOrDefault("n", "NaN"));
  }

  /** The squared distance of its vector from a point, or NaN. */
  double distance(int x, int y) {
    List<Integer> own = items("v").stream().map(Integer::valueOf).toList();
    return own.isEmpty() ? Double.NaN : Math.pow(own.get(0) - x, 2) + Math.pow(own.get(1) - y, 2);
  }

  @Override
  public String toString() {
    return key + " " + fields;
  }
}
