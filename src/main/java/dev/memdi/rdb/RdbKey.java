package dev.memdi.rdb;

import dev.memdi.api.Bytes;

/**
 * A key without its value.
 *
 * @param type as {@code TYPE} names it
 * @param expiresAt a Unix time in milliseconds, or {@link #NEVER}
 */
public record RdbKey(long database, Bytes name, String type, long expiresAt) {
  public static final long NEVER = -1;
}
