package dev.memdi.api;

import java.util.List;

/**
 * The revision of a hash or a set in a leaderless keyspace. Removing an element does not change the
 * key's revision, so this one is also a hash of the elements.
 */
@Internal
public final class CollectionRevision {
  private static final long START = 0xcbf29ce484222325L; // FNV-1a
  private static final long PRIME = 0x100000001b3L;

  private CollectionRevision() {}

  /**
   * @param ofKey as {@link Operation.Contains} returns it
   * @param elements all of them, in the order of their names
   */
  public static Revision of(Revision ofKey, List<Element> elements) {
    long hash = add(START, ofKey.index());
    for (Element element : elements) {
      hash = add(add(hash, element.name()), element.value());
    }
    return new Revision(Math.max(1, hash & Long.MAX_VALUE));
  }

  private static long add(long hash, Bytes bytes) {
    long next = add(hash, bytes.length());
    for (byte each : bytes.array()) {
      next = (next ^ (each & 0xff)) * PRIME;
    }
    return next;
  }

  private static long add(long hash, long number) {
    long next = hash;
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      next = (next ^ (number >>> shift & 0xff)) * PRIME;
    }
    return next;
  }
}
