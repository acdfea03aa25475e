package dev.memdi.edge.http.route;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Reads the fields of a JSON object strictly. A field that is missing, unknown or of the wrong type
 * rejects the request, with its location in the message.
 */
public final class JsonFields {
  private final JsonNode object;
  private final String where;
  private final Set<String> asked = new HashSet<>();

  private JsonFields(JsonNode object, String where) {
    this.object = object;
    this.where = where;
  }

  public static JsonFields of(JsonNode node, String where) {
    if (!node.isObject()) {
      throw Rejection.invalid(where + " is not a JSON object");
    }
    return new JsonFields(node, where);
  }

  /** The location of this object in the body, as in {@code operations[3]}. */
  public String where() {
    return where;
  }

  public boolean has(String name) {
    asked.add(name);
    return object.has(name);
  }

  public boolean isNull(String name) {
    return has(name) && object.get(name).isNull();
  }

  /** The field of that name, which must be there. {@code otherwise} says why it does not fit. */
  private JsonNode field(String name, Predicate<JsonNode> fits, String otherwise) {
    if (!has(name)) {
      throw missing(name);
    }
    JsonNode node = object.get(name);
    if (!fits.test(node)) {
      throw wrong(name, otherwise);
    }
    return node;
  }

  public String text(String name) {
    return field(name, JsonNode::isTextual, "is not a string").textValue();
  }

  public Optional<String> optionalText(String name) {
    return has(name) ? Optional.of(text(name)) : Optional.empty();
  }

  /** Reads a text field, or the base64 field of the same name. */
  public Bytes bytes(String name) {
    return optionalBytes(name).orElseThrow(() -> missing(name));
  }

  public Optional<Bytes> optionalBytes(String name) {
    Optional<String> text = optionalText(name);
    Optional<String> base64 = optionalText(name + Json.BASE64);
    if (text.isPresent() && base64.isPresent()) {
      throw wrong(name, "is given twice, as text and as base64");
    }
    return text.map(given -> encoded(name, given))
        .or(() -> base64.map(given -> decoded(name + Json.BASE64, given)));
  }

  private Bytes encoded(String name, String text) {
    return Utf8.bytes(text).orElseThrow(() -> wrong(name, "has an unpaired surrogate"));
  }

  private Bytes decoded(String name, String base64) {
    try {
      return Bytes.wrap(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw wrong(name, "is not base64");
    }
  }

  /** Reads a string, or an object whose only field is {@code name} or its form in base64. */
  public static Bytes bytesOf(JsonNode node, String where, String name) {
    if (node.isTextual()) {
      return Utf8.bytes(node.textValue())
          .orElseThrow(() -> Rejection.invalid(where + " has an unpaired surrogate"));
    }
    JsonFields fields = of(node, where);
    Bytes bytes = fields.bytes(name);
    fields.end();
    return bytes;
  }

  public long integer(String name) {
    Predicate<JsonNode> isLong = node -> node.isIntegralNumber() && node.canConvertToLong();
    return field(name, isLong, "is not a signed 64-bit integer").longValue();
  }

  /** Reads an integer that may be given as a string, since JavaScript rounds large numbers. */
  public long integerOrDigits(String name) {
    if (!has(name) || !object.get(name).isTextual()) {
      return integer(name);
    }
    try {
      return Long.parseLong(text(name));
    } catch (NumberFormatException e) {
      throw wrong(name, "is not a signed 64-bit integer");
    }
  }

  public boolean flag(String name) {
    return field(name, JsonNode::isBoolean, "is not true or false").booleanValue();
  }

  /** A list of at least one element and at most {@code max}; see {@link #optionalList}. */
  public <T> List<T> list(String name, int max, BiFunction<JsonNode, String, T> element) {
    List<T> list = optionalList(name, max, element);
    if (list.isEmpty()) {
      throw has(name) ? wrong(name, "is empty") : missing(name);
    }
    return list;
  }

  /** {@code element} gets each element with its location, as in {@code keys[3]}. */
  public <T> List<T> optionalList(String name, int max, BiFunction<JsonNode, String, T> element) {
    if (!has(name)) {
      return List.of();
    }
    JsonNode node = field(name, JsonNode::isArray, "is not an array");
    checkSize(name, node, max);
    List<T> list = new ArrayList<>(node.size());
    node.forEach(each -> list.add(element.apply(each, name + "[" + list.size() + "]")));
    return list;
  }

  /** The strings of a list and those of the base64 list of the same name; both may be missing. */
  public List<Bytes> optionalStrings(String name, int max) {
    List<Bytes> all = new ArrayList<>(strings(name, max, this::encoded));
    all.addAll(strings(name + Json.BASE64, max, this::decoded));
    return all;
  }

  private List<Bytes> strings(String name, int max, BiFunction<String, String, Bytes> read) {
    return optionalList(name, max, (node, place) -> string(place, node, read));
  }

  private Bytes string(String place, JsonNode node, BiFunction<String, String, Bytes> read) {
    if (!node.isTextual()) {
      throw wrong(place, "is not a string");
    }
    return read.apply(place, node.textValue());
  }

  /**
   * The names and strings of an object, and those of the object of the same name in which both are
   * base64; both objects may be missing.
   */
  public Map<Bytes, Bytes> optionalMap(String name, int max) {
    Map<Bytes, Bytes> all = new LinkedHashMap<>();
    map(name, max, this::encoded, all);
    map(name + Json.BASE64, max, this::decoded, all);
    return all;
  }

  private void map(
      String name, int max, BiFunction<String, String, Bytes> read, Map<Bytes, Bytes> all) {
    if (!has(name)) {
      return;
    }
    JsonNode node = field(name, JsonNode::isObject, "is not a JSON object");
    checkSize(name, node, max);
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      String place = name + "." + entry.getKey();
      if (all.put(read.apply(place, entry.getKey()), string(place, entry.getValue(), read))
          != null) {
        throw wrong(place, "is given twice");
      }
    }
  }

  private static void checkSize(String name, JsonNode node, int max) {
    if (node.size() > max) {
      throw new Rejection(
          ProblemType.TOO_LARGE,
          "%s has %d elements, over the limit of %d".formatted(name, node.size(), max));
    }
  }

  /** Rejects the request if the object has a field that was not read. */
  public void end() {
    for (var names = object.fieldNames(); names.hasNext(); ) {
      String name = names.next();
      if (!asked.contains(name)) {
        throw Rejection.invalid("%s: unknown field '%s'".formatted(where, name));
      }
    }
  }

  public Rejection wrong(String name, String what) {
    return Rejection.invalid("%s: '%s' %s".formatted(where, name, what));
  }

  private Rejection missing(String name) {
    return Rejection.invalid("%s: field '%s' is missing".formatted(where, name));
  }
}
