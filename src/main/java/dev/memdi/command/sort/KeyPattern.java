package dev.memdi.command.sort;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.command.Arguments;
import dev.memdi.command.Keys;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of {@code BY} or {@code GET}. An element takes the place of the first star, which gives
 * the name of a string, or of a hash if {@code ->field} follows.
 *
 * @param prefix null if there is no star
 */
record KeyPattern(@Nullable Bytes prefix, Bytes suffix, @Nullable Bytes field) {
  private static final Bytes ELEMENT = Bytes.utf8("#");
  private static final int BYTES_PER_UNIT = 256;

  static KeyPattern of(Bytes argument) {
    String text = Arguments.latin1(argument);
    int star = text.indexOf('*');
    if (star < 0) {
      return new KeyPattern(null, argument, null);
    }
    int arrow = text.indexOf("->", star);
    boolean hasField = arrow >= 0 && arrow + 2 < text.length();
    return new KeyPattern(
        part(argument, 0, star),
        part(argument, star + 1, hasField ? arrow : argument.length()),
        hasField ? part(argument, arrow + 2, argument.length()) : null);
  }

  private static Bytes part(Bytes argument, int from, int to) {
    return Bytes.copyOf(argument.array(), from, to);
  }

  /** The value for an element; null if it is missing or its key has another type. */
  @Nullable Bytes lookUp(Bytes element, int database, Keys keys) {
    if (prefix == null) {
      return suffix.equals(ELEMENT) ? element : null;
    }
    long length = (long) prefix.length() + element.length() + suffix.length();
    keys.spend((length + (field == null ? 0 : field.length())) / BYTES_PER_UNIT);
    Key key = Database.key(database, prefix.concat(element).concat(suffix));
    if (Database.of(key) != database) {
      return null; // the element has supplied the prefix of another database
    }
    CollectionType type = keys.collectionType(key);
    if (field == null) {
      return type == null ? keys.string(key) : null;
    }
    return type == CollectionType.HASH ? keys.collection(key, type).part(0).get(field) : null;
  }
}
