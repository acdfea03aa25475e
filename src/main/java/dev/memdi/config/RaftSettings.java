package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;

/** The settings in {@code memdi.raft}: timeouts of leadership, and sizes of messages and logs. */
public record RaftSettings(
    Duration beatInterval,
    Duration lease,
    SuspectAfter suspectAfter,
    Duration electionRetry,
    double clockDrift,
    boolean leaseReads,
    Duration deferFor,
    Duration linger,
    int batchBytes,
    int windowBytes,
    long pendingBytes,
    Snapshot snapshot,
    Flush flush,
    long caughtUpEntries) {
  private static final String LINGER = "memdi.raft.linger";
  private static final String EARLIER_LINGER = "memdi.node.resp.linger";
  private static final Duration MAX_LINGER = Duration.ofMillis(100);
  private static final String MAX_FRAME = "pekko.remote.artery.advanced.maximum-frame-size";

  /**
   * Space in a message for everything but the payload: terms, indices, addresses, the serializer's
   * manifest.
   */
  private static final int ENVELOPE = 4 * 1024;

  /** The range of the election timeout, from which each follower draws a random value each time. */
  public record SuspectAfter(Duration min, Duration max) {}

  /**
   * The log sizes at which it is compacted, on disk ({@code logBytes}) and in memory ({@code
   * memoryLogBytes}), and the size of the chunks of a snapshot.
   */
  public record Snapshot(long logBytes, long memoryLogBytes, long logEntries, int chunkBytes) {}

  /**
   * How far the disk may lag behind acknowledged entries, in time and in bytes. For durability
   * {@code async}.
   */
  public record Flush(Duration after, long bytes) {}

  /**
   * Returns settings whose log sizes are reduced so that the logs of all shards fit into memory.
   * The newest part of each log is always in memory, and a restart reads all entries since the last
   * snapshot.
   */
  public RaftSettings within(Limits limits, int shards) {
    long onDisk = limits.beside(snapshot.logBytes, shards, 4);
    long inMemory = limits.beside(snapshot.memoryLogBytes, shards, 8);
    // with less than the replication window, a follower would need a snapshot again and again
    Snapshot smaller =
        new Snapshot(
            Math.clamp(windowBytes, onDisk, snapshot.logBytes),
            Math.clamp(windowBytes, inMemory, snapshot.memoryLogBytes),
            snapshot.logEntries,
            snapshot.chunkBytes);
    return new RaftSettings(
        beatInterval,
        lease,
        suspectAfter,
        electionRetry,
        clockDrift,
        leaseReads,
        deferFor,
        linger,
        batchBytes,
        windowBytes,
        pendingBytes,
        smaller,
        flush,
        caughtUpEntries);
  }

  static RaftSettings read(ConfigReader reader) {
    Duration linger = reader.duration(LINGER);
    Duration byEarlierName = reader.duration(EARLIER_LINGER);
    return new RaftSettings(
        reader.duration("memdi.raft.beat-interval", SettingRange.POSITIVE),
        reader.duration("memdi.raft.lease"),
        new SuspectAfter(
            reader.duration("memdi.raft.suspect-after.min"),
            reader.duration("memdi.raft.suspect-after.max")),
        reader.duration("memdi.raft.canvass-retry", SettingRange.POSITIVE),
        reader.fraction(
            "memdi.raft.clock-drift",
            new SettingRange<>(n -> n >= 0 && n <= 0.2, "must be from 0 to 0.2")),
        reader.flag("memdi.raft.lease-reads"),
        reader.duration("memdi.raft.defer-for", SettingRange.ZERO_OR_POSITIVE),
        reader.isSet(LINGER) ? linger : byEarlierName,
        reader.arrayBytes("memdi.raft.batch-bytes", SettingRange.SIZE),
        reader.arrayBytes("memdi.raft.window-bytes"),
        reader.bytes("memdi.raft.pending-bytes"),
        new Snapshot(
            reader.bytes("memdi.raft.snapshot.log-bytes", SettingRange.SIZE),
            reader.bytes("memdi.raft.snapshot.memory-log-bytes", SettingRange.SIZE),
            reader.count("memdi.raft.snapshot.log-entries", SettingRange.COUNT),
            reader.arrayBytes("memdi.raft.snapshot.chunk-bytes", SettingRange.SIZE)),
        new Flush(
            reader.duration("memdi.raft.flush.after", SettingRange.POSITIVE),
            reader.bytes("memdi.raft.flush.bytes")),
        reader.count("memdi.raft.caught-up-entries", SettingRange.NOT_NEGATIVE));
  }

  void check(Problems problems, Limits limits) {
    problems.expect(
        beatInterval.multipliedBy(2).compareTo(lease) < 0,
        "memdi.raft.beat-interval",
        "must be less than half of memdi.raft.lease ("
            + text(lease)
            + "), or a single lost heartbeat ends a lease",
        "memdi.raft.lease");
    problems.expect(
        lease.compareTo(suspectAfter.min) < 0,
        "memdi.raft.lease",
        "must be less than memdi.raft.suspect-after.min ("
            + text(suspectAfter.min)
            + "), or a follower starts an election while it must still refuse votes",
        "memdi.raft.suspect-after.min");
    problems.expect(
        suspectAfter.min.compareTo(suspectAfter.max) < 0,
        "memdi.raft.suspect-after.min",
        "must be less than memdi.raft.suspect-after.max ("
            + text(suspectAfter.max)
            + "), or all followers start an election at once",
        "memdi.raft.suspect-after.max");
    problems.expect(
        !linger.isNegative() && linger.compareTo(MAX_LINGER) <= 0,
        problems.isSet(LINGER) ? LINGER : EARLIER_LINGER,
        "must be from 0 to 100ms");
    problems.expect(
        windowBytes >= batchBytes,
        "memdi.raft.window-bytes",
        "must hold at least one batch (memdi.raft.batch-bytes = " + batchBytes + ")",
        "memdi.raft.batch-bytes");
    problems.expect(
        pendingBytes >= limits.usualLargestWrite(),
        "memdi.raft.pending-bytes",
        Limits.TOO_SMALL_FOR_WRITE,
        "memdi.limits.key",
        "memdi.limits.value");
  }

  /**
   * Checks that messages fit into the transport's frame. A larger message is dropped, which would
   * block its shard.
   */
  void checkFrames(Problems problems, Config whole) {
    long frame;
    try {
      frame = whole.getBytes(MAX_FRAME);
    } catch (ConfigException e) {
      return; // there is no remoting, or it reports this itself
    }
    String message =
        "plus 4KiB of overhead does not fit into a frame of "
            + frame
            + " bytes ("
            + MAX_FRAME
            + ")";
    problems.expect(batchBytes <= frame - ENVELOPE, "memdi.raft.batch-bytes", message);
    problems.expect(
        snapshot.chunkBytes <= frame - ENVELOPE, "memdi.raft.snapshot.chunk-bytes", message);
  }

  private static String text(Duration duration) {
    return duration.toMillis() + "ms";
  }
}
