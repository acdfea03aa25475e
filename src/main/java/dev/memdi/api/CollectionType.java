package dev.memdi.api;

import java.util.Optional;

/**
 * The kinds of keys that have elements instead of a value. The codes are in logs, snapshots and
 * messages, so they never change.
 */
public enum CollectionType {
  /** Fields with a value each. */
  HASH(1, "hash", "HGETALL"),
  /** Members without a value. */
  SET(2, "set", "SMEMBERS"),
  /** Values in an order that the client chooses. */
  LIST(3, "list", "LRANGE"),
  /** Members in the order of their scores. */
  SORTED_SET(4, "zset", "ZRANGE"),
  /** Entries in the order of their IDs, and consumer groups. */
  STREAM(5, "stream", "XRANGE"),
  /** A JSON document. */
  JSON(6, "ReJSON-RL", "JSON.GET"),
  /** A Bloom filter. */
  BLOOM(7, "MBbloom--", "BF.EXISTS");

  private static final CollectionType[] ALL = values();

  private final int code;
  private final String text;
  private final String reader;

  CollectionType(int code, String text, String reader) {
    this.code = code;
    this.text = text;
    this.reader = reader;
  }

  public int code() {
    return code;
  }

  /** Whether it has a layout that only its Redis commands understand, unlike hashes and sets. */
  public boolean needsCommands() {
    return this != HASH && this != SET;
  }

  /** The name that Redis gives to the type. */
  public String text() {
    return text;
  }

  /** The Redis command that reads such a collection. */
  public String reader() {
    return reader;
  }

  /** The type with that code; empty if there is none. */
  public static Optional<CollectionType> of(int code) {
    return code >= 1 && code <= ALL.length ? Optional.of(ALL[code - 1]) : Optional.empty();
  }
}
