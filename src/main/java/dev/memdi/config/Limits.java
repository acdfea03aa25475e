package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.memdi.api.ClusterView;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.MessageCopies;

/**
 * The limits for client requests and for the memory of a node's data. {@code batchOperations} and
 * {@code scan} are in entries, all others in bytes.
 *
 * @param sessionPendingBytes from here on, a connection waits for its pending requests and answers
 * @param message the largest request or reply, and the maximum that one transaction may write
 * @param commandMemory the heap that one command, script or transaction may use while it runs
 */
public record Limits(
    int key,
    int value,
    int batchOperations,
    int scan,
    long sessionPendingBytes,
    long memory,
    long message,
    long commandMemory,
    boolean valueIsAuto,
    boolean messageIsAuto) {
  public static final String VALUE = "memdi.limits.value";
  public static final String MESSAGE = "memdi.limits.message";
  public static final String COMMAND_MEMORY = "memdi.limits.command-memory";

  static final String TOO_SMALL_FOR_WRITE =
      "is less than the largest write (memdi.limits.value, and up to 1KiB for the key), which would"
          + " always be refused";

  private static final int DEFAULT_PAGE = 100;
  private static final int USUAL_KEY = 1024;
  private static final String MAX_FRAME = "pekko.remote.artery.advanced.maximum-large-frame-size";

  /** Space in a message for everything but the values, such as keys and revisions. */
  private static final int ALONG = 4 * 1024 * 1024;

  public static final int MAX_VALUE_BYTES = 512 * 1024 * 1024;

  /** The heap that a node needs without any data. */
  private static final long OWN_NEEDS = 32 << 20;

  private static final long MAX_MESSAGE = 1 << 30;
  private static final long MIB = 1 << 20;

  // The defaults of memdi 0.2. No heap gets less, so the data of that release stay in reach.
  private static final int MIN_AUTO_VALUE = 16 << 20;
  private static final long MIN_AUTO_MESSAGE = 32 << 20;

  static Limits read(ConfigReader reader, long heap) {
    long usable = Math.max(1, heap - OWN_NEEDS);
    long memory = reader.bytesOrShare("memdi.limits.memory", "the heap").of(usable);
    long commandMemory =
        reader.isAuto(COMMAND_MEMORY)
            ? Math.max(MIN_AUTO_MESSAGE, Math.min(usable, 2 * (usable - memory)) / 3 / MIB * MIB)
            : reader.bytesOrShare(COMMAND_MEMORY, "the heap").of(usable);
    boolean valueIsAuto = reader.isAuto(VALUE);
    boolean messageIsAuto = reader.isAuto(MESSAGE);
    SettingRange<Long> values = SettingRange.from(1L, (long) MAX_VALUE_BYTES, "1 byte to 512MiB");
    SettingRange<Long> messages =
        new SettingRange<>(bytes -> bytes <= MAX_MESSAGE, "must be at most 1GiB");
    return new Limits(
            reader.arrayBytes(
                "memdi.limits.key", SettingRange.from(1L, 64L << 10, "1 byte to 64KiB")),
            valueIsAuto ? 0 : reader.arrayBytes(VALUE, values),
            reader.integer("memdi.limits.batch-operations", SettingRange.COUNT),
            reader.integer("memdi.limits.scan", SettingRange.COUNT),
            reader.bytes("memdi.limits.session-pending-bytes", SettingRange.SIZE),
            memory,
            messageIsAuto ? 0 : reader.bytes(MESSAGE, messages),
            commandMemory,
            valueIsAuto,
            messageIsAuto)
        .within(commandMemory);
  }

  /** The limits in force in that cluster. Its smallest heap with data decides. */
  public Limits in(ClusterView view) {
    return view.nodes().isEmpty()
        ? beforeJoining()
        : within(
            view.holders().nodes().stream()
                .map(ClusterView.Node::commandMemory)
                .min(Long::compare)
                .orElse(commandMemory));
  }

  /** Those that are {@code auto} follow that memory for a command, and this node's own. */
  private Limits within(long memoryOfCommand) {
    long min = Math.min(commandMemory, memoryOfCommand);
    long largest = message;
    if (messageIsAuto) {
      // memdi 0.2 had session-pending-bytes in this role, so a lowered one still has it.
      largest =
          sessionPendingBytes < MIN_AUTO_MESSAGE
              ? sessionPendingBytes
              : Math.max(sessionPendingBytes, Math.min(MAX_MESSAGE, min / 3 / MIB * MIB));
    }
    // A restore must be able to write each value again, however much data it has written before.
    long share = Math.min(largest / 2, min / MessageCopies.COUNT) / MIB * MIB;
    long longest =
        Math.min(
            Math.clamp(share, MIN_AUTO_VALUE, MAX_VALUE_BYTES), largest - Math.min(key, USUAL_KEY));
    return new Limits(
        key,
        valueIsAuto ? Math.clamp(longest, 1, MAX_VALUE_BYTES) : value,
        batchOperations,
        scan,
        sessionPendingBytes,
        memory,
        largest,
        memoryOfCommand,
        valueIsAuto,
        messageIsAuto);
  }

  /** The limits that every heap allows, for a node that does not know the smallest one yet. */
  private Limits beforeJoining() {
    long largest = Math.min(message, sessionPendingBytes);
    return new Limits(
        key,
        (int) Math.min(largest, valueIsAuto ? Math.min(value, MIN_AUTO_VALUE) : value),
        batchOperations,
        scan,
        sessionPendingBytes,
        memory,
        largest,
        commandMemory,
        false,
        false);
  }

  public WriteBounds bounds() {
    return new WriteBounds(Math.min(value, message), message, commandMemory, WriteBounds.Room.FREE);
  }

  /**
   * Checks that the largest message of a client fits into the transport's largest frame. Otherwise
   * the transport drops the message, and the request times out. Pekko's own default is not checked,
   * because memdi's servers never use it.
   */
  void checkFrames(Problems problems, Config whole) {
    if (!problems.isSet(MAX_FRAME)) {
      return;
    }
    long frame;
    try {
      frame = whole.getBytes(MAX_FRAME);
    } catch (ConfigException e) {
      return; // the transport reports this itself
    }
    problems.expect(
        sessionPendingBytes <= frame - ALONG,
        "memdi.limits.session-pending-bytes",
        "plus 4MiB of overhead does not fit into a frame of "
            + frame
            + " bytes ("
            + MAX_FRAME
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

  /** The maximum number of entries in a page whose request has no limit. */
  public int defaultPage() {
    return Math.min(DEFAULT_PAGE, scan);
  }

  /** The size of a large value with a key of usual length. Every queue must hold that. */
  long usualLargestWrite() {
    return (long) Math.min(value, MIN_AUTO_VALUE) + Math.min(key, USUAL_KEY);
  }

  void check(Problems problems) {
    problems.expect(
        message >= (long) value + Math.min(key, USUAL_KEY),
        messageIsAuto && message < MIN_AUTO_MESSAGE
            ? "memdi.limits.session-pending-bytes"
            : MESSAGE,
        TOO_SMALL_FOR_WRITE,
        "memdi.limits.key",
        "memdi.limits.session-pending-bytes",
        VALUE);
    problems.expect(commandMemory >= MIB, COMMAND_MEMORY, "must be at least 1MiB");
    problems.expect(memory >= 1, "memdi.limits.memory", SettingRange.SIZE.rule());
  }
}
