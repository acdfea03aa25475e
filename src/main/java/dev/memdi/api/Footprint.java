package dev.memdi.api;

/**
 * Calculates the memory that a key takes in the table of each replica. That is one array, and for a
 * key with a TTL the packed entry by which it is found when it expires. The array's place in a node
 * of the table's tree, about 8 to 32 bytes, is not included.
 */
@Internal
public final class Footprint {
  /** The part of an array before the key: the revision and the key's length. */
  private static final int HEAD = Long.BYTES + Integer.BYTES;

  /** The bytes that a collection's key has in place of a value: the type and a number. */
  public static final int COLLECTION = 1 + Long.BYTES;

  private static final int DEADLINE = Long.BYTES;

  /** The most that a long key's entry among the deadlines takes for an array of its own. */
  private static final int UNPACKED = 48;

  /** The JVM's header of an array, with default settings. */
  private static final int ARRAY_HEAD = 16;

  private static final int ALIGNMENT = 8;

  private Footprint() {}

  /**
   * Calculates the bytes that one key takes.
   *
   * @param key the length of the key
   * @param value the length of its value
   * @param mortal whether it has a TTL
   */
  public static long of(int key, int value, boolean mortal) {
    long cell = onHeap((long) HEAD + key + value);
    // The entry shares about as much of its deadline as its header takes. Its leaf adds a sixth.
    return mortal ? cell + 2 * DEADLINE + key + Math.min(key / 6, UNPACKED) : cell;
  }

  /** The size of an array of {@code bytes} bytes. */
  private static long onHeap(long bytes) {
    return (ARRAY_HEAD + bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }
}
