package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;

/**
 * The limits for client requests and for the memory of a node's data. {@code key} and {@code value}
 * are in bytes, {@code batchOperations} and {@code scan} in entries. {@code sessionPendingBytes}
 * limits the pending requests and answers of one connection.
 */
public record Limits(
    int key, int value, int batchOperations, int scan, long sessionPendingBytes, long memory) {
  static final String TOO_SMALL_FOR_WRITE =
      "is less than the largest write (memdi.limits.value, and up to 1KiB for the key), which would"
          + " always be refused";

  private static final int DEFAULT_PAGE = 100;
  private static final int USUAL_KEY = 1024;
  private static final int LARGEST_KEY = 64 * 1024;
  private static final String LARGEST_FRAME =
      "pekko.remote.artery.advanced.maximum-large-frame-size";

  /** Space in a message for everything but the values, such as keys and revisions. */
  private static final int ALONG = 4 * 1024 * 1024;

  private static final int LARGEST_VALUE = 512 * 1024 * 1024;

  /** The heap that a node needs without any data. */
  private static final long OWN_NEEDS = 32 << 20;

  private static long heap() {
    return Runtime.getRuntime().maxMemory();
  }

  static Limits read(ConfigReader reader) {
    return new Limits(
        reader.arrayBytes("memdi.limits.key"),
        reader.arrayBytes("memdi.limits.value"),
        reader.integer("memdi.limits.batch-operations"),
        reader.integer("memdi.limits.scan"),
        reader.bytes("memdi.limits.session-pending-bytes"),
        reader.bytesOrShare("memdi.limits.memory", "the heap").of(Math.max(1, heap() - OWN_NEEDS)));
  }

  /**
   * Checks that the largest message of a client fits into the transport's largest frame. Otherwise
   * the transport drops the message, and the request times out. Pekko's own default is not checked,
   * because memdi's servers never use it.
   */
  void checkFrames(Problems problems, Config whole) {
    if (!whole.hasPath(LARGEST_FRAME)
        || "reference.conf".equals(whole.getValue(LARGEST_FRAME).origin().resource())) {
      return;
    }
    long frame;
    try {
      frame = whole.getBytes(LARGEST_FRAME);
    } catch (ConfigException e) {
      return; // the transport reports this itself
    }
    problems.expect(
        sessionPendingBytes <= frame - ALONG,
        "memdi.limits.session-pending-bytes",
        sessionPendingBytes,
        "plus 4MiB of overhead does not fit into a frame of "
            + frame
            + " bytes ("
            + LARGEST_FRAME
            + "): requests or answers of that size would never arrive");
  }

  /**
   * Limits the bytes that each shard keeps in addition to its data, such as its log.
   *
   * @param part all shards together get one {@code part}th of {@code memory}
   */
  public long beside(long configured, int shards, int part) {
    return Math.min(configured, memory / part / shards);
  }

  /** The most entries in a page whose request has no limit. */
  public int defaultPage() {
    return Math.min(DEFAULT_PAGE, scan);
  }

  /** The size of the largest value with a key of usual length. Every queue must hold that. */
  long usualLargestWrite() {
    return (long) value + Math.min(key, USUAL_KEY);
  }

  void check(Problems problems) {
    problems.expect(
        key >= 1 && key <= LARGEST_KEY, "memdi.limits.key", key, "must be from 1 byte to 64KiB");
    problems.expect(
        value >= 1 && value <= LARGEST_VALUE,
        "memdi.limits.value",
        value,
        "must be from 1 byte to 512MiB");
    problems.expectCount("memdi.limits.batch-operations", batchOperations);
    problems.expectCount("memdi.limits.scan", scan);
    problems.expect(
        sessionPendingBytes >= usualLargestWrite(),
        "memdi.limits.session-pending-bytes",
        sessionPendingBytes,
        TOO_SMALL_FOR_WRITE,
        "memdi.limits.key",
        "memdi.limits.value");
    problems.expectSize("memdi.limits.memory", memory);
  }
}
