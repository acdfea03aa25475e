package dev.memdi.command.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A mutable JSON tree. Jackson parses it, so it shares no code with memdi's documents. */
final class PlainJson {
  private static final JsonFactory JACKSON = new JsonFactory();

  /** The name that {@code JSON.TYPE} returns. */
  String type;

  /** The decoded string, or the text of another scalar. */
  String scalar;

  /** The member's name, if the parent is an object. */
  String name = "";

  List<PlainJson> children = new ArrayList<>();

  private PlainJson(String type, String scalar) {
    this.type = type;
    this.scalar = scalar;
  }

  /** Throws {@link UncheckedIOException} unless the text is exactly one value. */
  static PlainJson parse(String text) {
    try (JsonParser parser = JACKSON.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new IOException("no value");
      }
      PlainJson value = read(parser);
      if (parser.nextToken() != null) {
        throw new IOException("a second value");
      }
      return value;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static PlainJson read(JsonParser parser) throws IOException {
    String type =
        switch (parser.currentToken()) {
          case START_OBJECT -> "object";
          case START_ARRAY -> "array";
          case VALUE_STRING -> "string";
          case VALUE_NUMBER_INT -> "integer";
          case VALUE_NUMBER_FLOAT -> "number";
          case VALUE_NULL -> "null";
          default -> "boolean";
        };
    PlainJson value = new PlainJson(type, parser.getText());
    while (value.is("array") && parser.nextToken() != JsonToken.END_ARRAY) {
      value.children.add(read(parser));
    }
    while (value.is("object") && parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      parser.nextToken();
      value.memberOrNew(name).become(read(parser));
    }
    return value;
  }

  boolean is(String other) {
    return type.equals(other);
  }

  boolean isNumeric() {
    return is("integer") || is("number");
  }

  Optional<PlainJson> member(String wanted) {
    return children.stream().filter(child -> is("object") && child.name.equals(wanted)).findAny();
  }

  PlainJson memberOrNew(String wanted) {
    if (member(wanted).isEmpty()) {
      children.add(new PlainJson("null", "null"));
      children.getLast().name = wanted;
    }
    return member(wanted).orElseThrow();
  }

  void become(PlainJson other) {
    type = other.type;
    scalar = other.scalar;
    children = other.children;
  }

  /** Applies a merge patch of RFC 7396. */
  void merge(PlainJson patch) {
    if (!patch.is("object")) {
      become(patch);
      return;
    }
    if (!is("object")) {
      become(parse("{}"));
    }
    for (PlainJson change : patch.children) {
      if (change.is("null")) {
        member(change.name).ifPresent(children::remove);
      } else {
        memberOrNew(change.name).merge(change);
      }
    }
  }

  /** Removes descendants. One within another removed value does not count. */
  int removeAll(List<PlainJson> values) {
    int before = children.size();
    children.removeAll(values);
    return before - children.size() + children.stream().mapToInt(c -> c.removeAll(values)).sum();
  }

  /** This value and its descendants, in the order of the text. */
  Stream<PlainJson> descent() {
    return Stream.concat(Stream.of(this), children.stream().flatMap(PlainJson::descent));
  }

  static String quoted(String string) {
    StringBuilder text = new StringBuilder("\"");
    for (int i = 0; i < string.length(); i++) {
      char next = string.charAt(i);
      int escape = "\"\\\b\f\n\r\t".indexOf(next);
      if (escape >= 0) {
        text.append('\\').append("\"\\bfnrt".charAt(escape));
      } else if (next < ' ') {
        text.append("\\u%04x".formatted((int) next));
      } else {
        text.append(next);
      }
    }
    return text.append('"').toString();
  }

  /** The compact text. */
  @Override
  public String toString() {
    if (!is("object") && !is("array")) {
      return is("string") ? quoted(scalar) : scalar;
    }
    StringJoiner text = new StringJoiner(",", scalar, is("object") ? "}" : "]");
    children.forEach(child -> text.add((is("object") ? quoted(child.name) + ":" : "") + child));
    return text.toString();
  }
}
