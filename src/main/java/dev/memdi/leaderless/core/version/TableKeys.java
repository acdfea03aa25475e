package dev.memdi.leaderless.core.version;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The rows of a partition's table. Each element of a collection has a row of its own, after all
 * keys of clients, and next to the other elements of its collection.
 *
 * <pre>
 *   key of a client   as it is; FF at its start becomes FF 00
 *   element           FF FF | length of the key, varint | key | type of the collection | name
 *   secret            FF FF | 81 00 00 00 | its name, 8 bytes
 *   all elements      FF FF | length of the key, varint | key
 *   their deletion    FF FF | length of the key, varint | key | FF | the write that has deleted them
 * </pre>
 *
 * <p>The last two are in no table. They name what messages and open context are about. A secret
 * looks like an element, but no client can name its key: the length has a needless second byte.
 */
public final class TableKeys {
  private static final byte ESCAPE = (byte) 0xFF;

  /** The first row of all elements. */
  public static final Bytes ELEMENTS = Bytes.wrap(new byte[] {ESCAPE, ESCAPE});

  private static final int AFTER_TYPES = 0xFF;

  private static final Bytes ESCAPED = Bytes.wrap(new byte[] {ESCAPE, 0});

  private static final Bytes SECRETS =
      ELEMENTS.concat(Bytes.wrap(new byte[] {(byte) 0x81, 0, 0, 0}));

  private TableKeys() {}

  /** The row of a secret with which the partition encrypts its decisions in the sequencer. */
  public static Key secret(long name) {
    byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(name).array();
    return new Key(SECRETS.concat(Bytes.wrap(bytes)));
  }

  public static boolean isSecret(Key row) {
    return row.bytes().startsWith(SECRETS);
  }

  /** The row of a client's key. */
  public static Key of(Key key) {
    return isEscaped(key.bytes()) ? new Key(of(key.bytes())) : key;
  }

  /** The prefix of the rows of all keys with this prefix. */
  public static Bytes of(Bytes prefix) {
    return isEscaped(prefix) ? ESCAPED.concat(prefix.from(1)) : prefix;
  }

  private static boolean isEscaped(Bytes prefix) {
    return !prefix.isEmpty() && prefix.at(0) == ESCAPE;
  }

  public static boolean isElement(Key row) {
    return row.bytes().startsWith(ELEMENTS);
  }

  /** The row of an element. */
  public static Key element(Key key, CollectionType type, Bytes name) {
    return new Key(elements(key, type.code()).concat(name));
  }

  /**
   * The prefix of a key's elements of one type.
   *
   * @param part the code of a {@link CollectionType}
   */
  public static Bytes elements(Key key, int part) {
    return elements(key).concat(Bytes.wrap(new byte[] {(byte) part}));
  }

  /** The prefix of all elements of a key. */
  public static Bytes elements(Key key) {
    byte[] start = new byte[ELEMENTS.length() + 5];
    int at = ELEMENTS.length();
    Arrays.fill(start, 0, at, ESCAPE);
    int left = key.bytes().length();
    for (; left >= 0x80; left >>>= 7) {
      start[at++] = (byte) (left | 0x80);
    }
    start[at++] = (byte) left;
    return Bytes.copyOf(start, 0, at).concat(key.bytes());
  }

  /** Stands for all elements of the key to which an element belongs, and comes before them. */
  public static Key collection(Key element) {
    byte[] row = element.bytes().array();
    int end = ownerEnd(row);
    return end == row.length ? element : new Key(Bytes.copyOf(row, 0, end));
  }

  public static boolean isCollection(Key row) {
    return isElement(row) && ownerEnd(row.bytes().array()) == row.bytes().length();
  }

  /** A row after all elements of a collection. */
  public static Key endOf(Key collection) {
    return new Key(collection.bytes().concat(Bytes.wrap(new byte[] {(byte) AFTER_TYPES})));
  }

  /** Stands for a write that has deleted elements of a key, and comes after them. */
  public static Key deletion(Key key, Dot dot) {
    ByteBuffer write = ByteBuffer.allocate(2 * Long.BYTES).putLong(dot.writer());
    write.putLong(dot.count());
    return new Key(elements(key, AFTER_TYPES).concat(Bytes.wrap(write.array())));
  }

  public static boolean isDeletion(Key row) {
    if (!isElement(row)) {
      return false;
    }
    byte[] bytes = row.bytes().array();
    int end = ownerEnd(bytes);
    return end < bytes.length && bytes[end] == (byte) AFTER_TYPES;
  }

  /** The length of the client's key, or of the element's name. */
  public static int length(Key row) {
    int length = row.bytes().length();
    return isElement(row) ? length - ownerEnd(row.bytes().array()) - 1 : length;
  }

  /** The client's key to which a row belongs. */
  public static Key owner(Key row) {
    byte[] bytes = row.bytes().array();
    if (isElement(row)) {
      return new Key(Bytes.copyOf(bytes, ownerAt(bytes), ownerEnd(bytes)));
    }
    return row.bytes().startsWith(ESCAPED)
        ? new Key(Bytes.wrap(new byte[] {ESCAPE}).concat(row.bytes().from(2)))
        : row;
  }

  /** The offset of the client's key in the row of an element. */
  private static int ownerAt(byte[] row) {
    int at = ELEMENTS.length();
    while (row[at] < 0) {
      at++;
    }
    return at + 1;
  }

  private static int ownerEnd(byte[] row) {
    int begin = ownerAt(row);
    int length = 0;
    for (int at = begin - 1; at >= ELEMENTS.length(); at--) {
      length = (length << 7) | (row[at] & 0x7F);
    }
    return begin + length;
  }
}
