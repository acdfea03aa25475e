package dev.memdi.engine;

import org.jspecify.annotations.Nullable;

/**
 * Reads keys, which are ordered as unsigned bytes. A key has at least one byte, and a value may be
 * empty. Neither the engine nor its caller changes an array after passing it on.
 *
 * <p>A read that fails must throw an {@link EngineException}. It must never report a key as missing
 * or end a scan early.
 */
public interface EngineReader {
  /** Visits one key after the other. It may read from the store, but not write to it. */
  interface Visitor {
    /** Returns whether to continue. */
    boolean visit(byte[] key, byte[] value);
  }

  /** The value of a key, or null if there is none. */
  byte @Nullable [] get(byte[] key);

  /**
   * Visits the keys from {@code from} on and before {@code to}, in order, until the visitor stops.
   * A key that is written meanwhile may appear in its old or its new state.
   */
  void scan(byte[] from, byte[] to, Visitor visitor);

  /** Like {@link #scan}, from the last key of the range to its first. */
  void scanBackward(byte[] from, byte[] to, Visitor visitor);
}
