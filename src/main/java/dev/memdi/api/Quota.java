package dev.memdi.api;

/**
 * The limits for a keyspace's data and writes. 0 is no limit.
 *
 * @param bytes of all keys and values, counted once
 * @param keys the number of keys
 * @param writesPerSecond the number of writes that its leaders accept in a second
 */
@Internal
public record Quota(long bytes, long keys, long writesPerSecond) {
  public static final Quota NONE = new Quota(0, 0, 0);

  public Quota {
    if (bytes < 0 || keys < 0 || writesPerSecond < 0) {
      throw new IllegalArgumentException("a quota can't be negative");
    }
  }

  /** Whether it limits what the keyspace holds. */
  public boolean limitsData() {
    return bytes > 0 || keys > 0;
  }
}
