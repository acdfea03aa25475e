package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.raft.LogPage;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what to archive of a keyspace with leaders, and when. It does no I/O. Its caller follows
 * the logs, opens the points and bases that are {@link #due}, and stores the segments in order.
 * Times are milliseconds since 1970 of a clock that never jumps. Not thread-safe.
 *
 * <p>Segments continue while a base is read, since a leader keeps too little log to read it
 * afterwards.
 */
public final class KeyspaceArchiver {
  /** The time of {@link #coveredAt} while no point can be restored. */
  public static final long NEVER = 0;

  /** Clocks that differ by more are not drifting: one of them is wrong. */
  public static final long MAX_SKEW_MILLIS = 60_000;

  private static final long FIRST_PAUSE = 500;
  private static final long MAX_PAUSE = 10_000;
  private static final long MAX_PAUSE_OF_BASES = 300_000;

  /** With more segments waiting, the target is down or slow, and a base would fail. */
  private static final int MAX_WAITING = 2;

  /** A segment may grow to this many times its size while it waits for the point of a base. */
  private static final int MAX_GROWTH = 8;

  /** What the caller should ask the cluster for. */
  public enum Task {
    NONE,
    POINT,
    BASE
  }

  /**
   * A base that is stored, or in progress.
   *
   * @param logBytes the size of all segments before its point, counted from any origin
   */
  record Base(BaseId id, long chain, RestorePoint point, long logBytes, long bytes) {}

  /** A point that waits for its entries. */
  private record Opened(RestorePoint point, OptionalLong base, long askedAt) {}

  private record Sealed(long segment, long chain, LogCursor cursor, long askedAt) {}

  private final String keyspace;
  private final ArchivePolicy policy;
  private final ArchiveRules rules;
  private final Deque<Bytes> uploads = new ArrayDeque<>();
  private final Deque<Sealed> unstored = new ArrayDeque<>(); // points
  private SortedMap<String, String> settings = new TreeMap<>();
  private @Nullable SegmentChain chain; // null after a gap
  private @Nullable Opened opened;
  private @Nullable Base base;
  private @Nullable Base nextBase;
  private @Nullable Sealed stored; // the last point in the target
  private long number; // of the next segment
  private long storedUpTo;
  private long logBytes;
  private long lastMillis; // of a point
  private boolean sawClockAhead; // of the caller's own, at a point
  private long pointAt;
  private long baseAt;
  private int pointFailures;
  private int baseFailures;
  private long coveredAt;
  private boolean needsPoint; // also without writes
  private boolean awaitsBase; // since it was asked for, until its point is in a segment

  /** Resumes after the last segment of an archive. */
  public KeyspaceArchiver(
      KeyspaceArchive.End end, ArchivePolicy policy, ArchiveRules rules, long now) {
    this.keyspace = end.keyspace();
    this.policy = policy;
    this.rules = rules;
    this.storedUpTo = end.number();
    this.number = storedUpTo + 1;
    this.base = end.base().orElse(null);
    this.coveredAt = Math.min(now, end.usableMillis().orElse(NEVER));
    end.head()
        .ifPresent(head -> {
          settings = head.settings();
          lastMillis = head.latest().millis();
          chain = SegmentChain.after(head);
          stored =
              new Sealed(
                  head.latest().segment(), head.chain(), head.latest().state().cursor(), coveredAt);
        });
  }

  /** The parameters to create the keyspace with, for all further segments. */
  public void useSettings(SortedMap<String, String> present) {
    settings = present;
  }

  // ---- following the logs -----------------------------------------------------------------------

  /** The position after which entries are needed; empty after a gap, until a base is opened. */
  public Optional<LogCursor> cursor() {
    return Optional.ofNullable(chain).map(SegmentChain::end);
  }

  /** Takes one page for each shard. Returns false if they show a gap. */
  public boolean received(LogCursor after, List<LogPage> pages, long askedAt) {
    SegmentChain present = chain;
    if (present == null || !present.end().equals(after)) {
      return true;
    }
    if (pages.size() != after.shards()
        || pages.stream().anyMatch(page -> page.status() == LogPage.Status.GAP)) {
      chain = null;
      opened = null;
      return false;
    }
    for (int shard = 0; shard < pages.size(); shard++) {
      present.append(shard, pages.get(shard), rules);
    }
    if (pages.stream().allMatch(page -> page.status() == LogPage.Status.COMPLETE)
        && usable()
            .filter(
                point -> point.chain == present.first() && !present.hasWritesAfter(point.cursor))
            .isPresent()) {
      coveredAt = Math.max(coveredAt, askedAt);
    }
    sealIfDue(present);
    return true;
  }

  // ---- points and bases -------------------------------------------------------------------------

  public Task due(long now) {
    if (opened != null || now < pointAt) {
      return Task.NONE;
    }
    if (nextBase == null && now >= baseAt && number - storedUpTo <= MAX_WAITING && needsBase()) {
      return Task.BASE;
    }
    return chain != null && (needsPoint || chain.hasWritesAfter(chain.latest().state().cursor()))
        ? Task.POINT
        : Task.NONE;
  }

  /** Makes one point due at once, even if it equals the last one. */
  public void askForPoint(long now) {
    needsPoint = true;
    pointAt = Math.min(pointAt, now);
  }

  private boolean needsBase() {
    if (chain == null || base == null || base.chain != chain.first()) {
      return true;
    }
    // a later release may replay an entry differently
    return !base.point.release().equals(chain.latest().state().release())
        || logBytes - base.logBytes > Math.max(base.bytes, policy.minLogBytes())
        || chain.latest().millis() - base.point.millis() > policy.baseEvery().toMillis();
  }

  /**
   * Call it before asking for a base. A replay begins with the segment of the base's point, so no
   * earlier one may get entries after that point.
   */
  public void askingForBase() {
    awaitsBase = true;
  }

  /**
   * The cluster has taken a point. It {@link #awaitsEntries} until the logs have been followed up
   * to it.
   *
   * @param baseId a random number, if the caller can read the base at this point
   */
  public void opened(RestorePoint point, OptionalLong baseId, long askedAt) {
    pointAt = askedAt + policy.every().toMillis();
    needsPoint = false;
    awaitsBase = baseId.isPresent();
    sawClockAhead |= point.millis() > askedAt + MAX_SKEW_MILLIS;
    if (sawClockAhead && lastMillis > Math.max(point.millis(), askedAt) + MAX_SKEW_MILLIS) {
      // The clock is right again. A new chain may have earlier times: a search prefers the newest.
      // The archiver must have seen the clock ahead itself. After a restart, it can't tell a point
      // from the future from a machine that has booted in 1970, where retention would take the new
      // chain for an old one and delete all chains before it.
      chain = null;
      lastMillis = 0;
    }
    if (chain != null && !chain.isOfSameShards(point.cursor())) {
      // The keyspace was resharded. The node that serves the logs may not know that yet.
      chain = null;
      pointAt = baseId.isPresent() ? pointAt : askedAt;
    }
    // a search by time needs times that rise, also if the next node's clock is behind
    RestorePoint later = point.at(Math.max(point.millis(), lastMillis + 1));
    if (chain == null && baseId.isPresent()) {
      chain = SegmentChain.startingAt(keyspace, number, later);
    }
    if (chain != null) {
      opened = new Opened(later, baseId, askedAt);
      sealIfDue(chain);
    }
  }

  /** The time of the last point. */
  public long lastMillis() {
    return lastMillis;
  }

  public boolean awaitsEntries() {
    return opened != null;
  }

  /** The cluster gave no point. Each attempt may pause it, so the next ones wait longer. */
  public void refused(long now) {
    awaitsBase = false;
    pointAt = now + pause(pointFailures++, MAX_PAUSE);
  }

  private static long pause(int failures, long longest) {
    return Math.min(longest, FIRST_PAUSE << Math.min(failures, 20));
  }

  private void sealIfDue(SegmentChain present) {
    Opened point = opened;
    if (point != null && present.hasReached(point.point.cursor(), rules)) {
      opened = null;
      awaitsBase = false;
      if (present.includes(point.point.cursor())) {
        sealPoint(present, point);
      } else {
        refused(point.askedAt); // a leader has changed while the point was taken
      }
    }
    if (present.bytes() >= (long) policy.objectBytes() * (awaitsBase ? MAX_GROWTH : 1)) {
      seal(present, OptionalLong.empty());
    }
  }

  private void sealPoint(SegmentChain present, Opened point) {
    long segment = number;
    pointFailures = 0;
    lastMillis = point.point.millis();
    present.addPoint(segment, point.point);
    unstored.add(new Sealed(segment, present.first(), point.point.cursor(), point.askedAt));
    OptionalLong baseId =
        present.hasSealedAfter(point.point.cursor()) ? OptionalLong.empty() : point.base;
    seal(present, baseId);
    baseId.ifPresent(id ->
        nextBase = new Base(new BaseId(segment, id), present.first(), point.point, logBytes, 0));
  }

  private void seal(SegmentChain present, OptionalLong baseId) {
    Bytes segment = present.seal(number, settings, baseId);
    uploads.add(segment);
    number++;
    logBytes += segment.length();
  }

  /**
   * The base that the caller should store now. The point of an opened one may have been given up.
   */
  public Optional<BaseId> baseToStore() {
    return Optional.ofNullable(nextBase).map(Base::id);
  }

  public void baseStored(long bytes) {
    if (nextBase != null) {
      base = new Base(nextBase.id, nextBase.chain, nextBase.point, nextBase.logBytes, bytes);
    }
    nextBase = null;
    baseFailures = 0;
    noteCover();
  }

  public void baseFailed(long now) {
    nextBase = null;
    baseAt = now + pause(baseFailures++, MAX_PAUSE_OF_BASES);
  }

  /**
   * Others have deleted or damaged an object that later points would need.
   *
   * @param usableMillis the time of the last point that is left, or {@link #NEVER}
   */
  public void baseIsLost(long usableMillis) {
    base = null;
    coveredAt = Math.min(coveredAt, usableMillis);
  }

  // ---- the target -------------------------------------------------------------------------------

  /** The segments that the caller has yet to take, in order. */
  public Deque<Bytes> uploads() {
    return uploads;
  }

  /** The number of the first segment that is not in the target yet. */
  public long nextToStore() {
    return storedUpTo + 1;
  }

  /** The target has got the segment {@link #nextToStore}. */
  public void segmentStored() {
    storedUpTo++;
    if (!unstored.isEmpty() && unstored.getFirst().segment == storedUpTo) {
      stored = unstored.removeFirst();
      noteCover();
    }
  }

  private void noteCover() {
    usable().ifPresent(point -> coveredAt = Math.max(coveredAt, point.askedAt));
  }

  private Optional<Sealed> usable() {
    Base from = base;
    return Optional.ofNullable(stored)
        .filter(point ->
            from != null && point.chain == from.chain && point.segment >= from.id.segment());
  }

  /** The segment of the last point, if that point can be restored. */
  public Optional<Long> usablePoint() {
    return usable().map(Sealed::segment);
  }

  /** Each write that was committed before this time is in a point that can be restored. */
  public long coveredAt() {
    return coveredAt;
  }
}
