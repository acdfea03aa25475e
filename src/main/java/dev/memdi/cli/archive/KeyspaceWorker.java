package dev.memdi.cli.archive;

import dev.memdi.api.ByteSize;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.CheckedRecords;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.LogPage;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.BaseId;
import dev.memdi.recovery.archive.BaseWriter;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import dev.memdi.recovery.archive.ObjectNames;
import dev.memdi.recovery.archive.Spool;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.RestorePoint;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/**
 * Does the I/O that the {@link KeyspaceArchiver} of one keyspace asks for. Three threads follow the
 * logs, take points, and store segments. A fourth one reads a base. None waits for another's I/O.
 */
final class KeyspaceWorker {
  private static final long SPOOLED_IN_HEAP = 16 << 20;

  /** While the spool is this full, the logs are not followed. A new base then closes the gap. */
  private static final long MAX_SPOOLED = 1L << 30;

  private static final long BUSY_PAUSE_MILLIS = 250;
  private static final long IDLE_PAUSE_MILLIS = 1_000;
  private static final long POINT_PAUSE_MILLIS = 25;
  private static final long PROGRESS_MILLIS = 10_000;

  private final ArchiverContext context;
  private final String keyspace;
  private final KeyspaceArchiver archiver; // guarded by this, like the next fields
  private final Spool spool;
  private boolean isPresent; // in the cluster
  private boolean isStarted;

  KeyspaceWorker(ArchiverContext context, KeyspaceArchive.End end) {
    this.context = context;
    this.keyspace = end.keyspace();
    this.archiver = new KeyspaceArchiver(end, context.policy, ArchiveRules.SOUND, context.now());
    this.spool = new Spool(context.scratch, SPOOLED_IN_HEAP);
    var _ = context.start(this::storeSegments);
  }

  /** The cluster has the keyspace, with these settings. */
  synchronized void present(SortedMap<String, String> settings) {
    archiver.useSettings(settings);
    isPresent = true;
    if (!isStarted) {
      isStarted = true;
      var _ = context.start(this::followLogs);
      var _ = context.start(this::takePoints);
    }
    notifyAll();
  }

  /** A planned promotion needs a point which shows that the keyspace is still frozen. */
  synchronized void frozen() {
    archiver.askForPoint(context.now());
    notifyAll();
  }

  synchronized void dropped() {
    isPresent = false;
  }

  synchronized long coveredAt() {
    return archiver.coveredAt();
  }

  synchronized Optional<Long> usablePoint() {
    return archiver.usablePoint();
  }

  synchronized void baseIsLost(long usableMillis) {
    archiver.baseIsLost(usableMillis);
  }

  /** Spools new segments, and wakes the other threads. */
  private synchronized void changed() {
    String task = keyspace + ": spooling a segment";
    try {
      while (!archiver.uploads().isEmpty()) {
        spool.add(archiver.uploads().getFirst());
        archiver.uploads().removeFirst();
        context.log.succeeded(task);
      }
    } catch (IOException e) {
      context.failed(task, e);
    }
    notifyAll();
  }

  private synchronized boolean mayContinue() {
    return isPresent && archiver.uploads().isEmpty() && spool.bytes() < MAX_SPOOLED;
  }

  /** Waits until the condition holds, or for that long. */
  private synchronized boolean await(BooleanSupplier condition, long millis)
      throws InterruptedException {
    for (long end = context.now() + millis; !condition.getAsBoolean(); ) {
      long left = end - context.now();
      if (left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }

  private synchronized void await(BooleanSupplier condition) throws InterruptedException {
    while (!await(condition, IDLE_PAUSE_MILLIS)) {
      if (!archiver.uploads().isEmpty()) {
        changed(); // the scratch directory may have free space again
      }
    }
  }

  // ---- following the logs -----------------------------------------------------------------------

  private void followLogs() throws IOException, InterruptedException {
    FeedClient feed = context.feed(keyspace);
    String task = keyspace + ": following the log";
    long pause = BUSY_PAUSE_MILLIS;
    while (true) {
      LogCursor after;
      synchronized (this) {
        await(() -> mayContinue() && archiver.cursor().isPresent());
        after = archiver.cursor().orElseThrow();
      }
      try {
        long askedAt = context.now();
        FeedCodec.LogAnswer answer = feed.log(after);
        received(after, answer, askedAt);
        if (answer.pages().stream().anyMatch(page -> page.status() == LogPage.Status.SILENT)) {
          throw new IOException("a shard has no leader that answers");
        }
        context.log.succeeded(task);
        var news = answer.pages().stream().filter(page -> !page.entries().isEmpty()).toList();
        if (news.stream().anyMatch(page -> page.status() == LogPage.Status.MORE)) {
          continue;
        }
        pause = news.isEmpty() ? Math.min(2 * pause, IDLE_PAUSE_MILLIS) : BUSY_PAUSE_MILLIS;
      } catch (IOException | MalformedBytesException e) {
        feed.failed();
        context.failed(task, e);
        Thread.sleep(BUSY_PAUSE_MILLIS);
      }
      Thread.sleep(POINT_PAUSE_MILLIS);
      var _ = await(archiver::awaitsEntries, pause);
    }
  }

  private synchronized void received(LogCursor after, FeedCodec.LogAnswer answer, long askedAt) {
    context.requireCluster(answer.cluster());
    if (!archiver.received(after, answer.pages(), askedAt)) {
      String why =
          answer.pages().size() == after.shards()
              ? "the cluster no longer has the next log entries"
              : "the number of shards has changed";
      context.log.print("%s: %s; points continue after a new base".formatted(keyspace, why));
    }
    changed();
  }

  // ---- points and bases -------------------------------------------------------------------------

  private void takePoints() throws IOException, InterruptedException {
    FeedClient feed = context.feed(keyspace);
    String task = keyspace + ": taking a point";
    while (true) {
      KeyspaceArchiver.Task due;
      synchronized (this) {
        await(() -> mayContinue() && archiver.due(context.now()) != KeyspaceArchiver.Task.NONE);
        due = archiver.due(context.now());
      }
      try {
        long askedAt = context.now();
        if (due == KeyspaceArchiver.Task.BASE) {
          openBase(feed, askedAt);
        } else {
          opened(
              feed.checked(feed.point(), context.log::warnOfClock), OptionalLong.empty(), askedAt);
        }
        context.log.succeeded(task);
      } catch (IOException | MalformedBytesException e) {
        feed.failed();
        context.failed(task, e);
        synchronized (this) {
          archiver.refused(context.now());
        }
      }
    }
  }

  private synchronized void opened(RestorePoint point, OptionalLong base, long askedAt) {
    context.requireCluster(point.cluster());
    if (isPresent) {
      archiver.opened(point, base, askedAt);
      if (archiver.lastMillis() > point.millis() + KeyspaceArchiver.MAX_SKEW_MILLIS) {
        context.log.warnOfClock(
            "%s: new points get wrong times, since the archive has one of %s. If the clocks are right now, use a new target"
                .formatted(keyspace, ArchiverLog.time(archiver.lastMillis())));
      }
      changed();
    }
  }

  private void openBase(FeedClient feed, long askedAt) throws IOException, InterruptedException {
    boolean isFollowing;
    synchronized (this) {
      archiver.askingForBase();
      isFollowing = archiver.cursor().isPresent();
    }
    if (!isFollowing) {
      var _ = feed.log(LogCursor.NONE); // from now on, the leaders keep entries for this archiver
    }
    InputStream stream = feed.base();
    boolean isHandedOn = false;
    try {
      var records = new CheckedRecords.Reader(stream);
      RestorePoint point = feed.checked(FeedCodec.readPoint(records), context.log::warnOfClock);
      Optional<BaseId> base;
      synchronized (this) {
        opened(point, OptionalLong.of(new SecureRandom().nextLong()), askedAt);
        await(() -> !archiver.awaitsEntries());
        base = archiver.baseToStore();
      }
      if (base.isPresent()) {
        var _ = context.start(() -> storeBase(base.get(), point, records, stream));
        isHandedOn = true;
      }
    } finally {
      if (!isHandedOn) {
        stream.close();
      }
    }
  }

  private void storeBase(
      BaseId base, RestorePoint point, CheckedRecords.Reader records, InputStream stream) {
    String task = keyspace + ": storing a base";
    int shards = point.cursor().shards();
    BaseWriter writer = new BaseWriter(context.store, keyspace, base, shards, context.policy);
    try (stream) {
      for (long printedAt = context.now(); !writer.isComplete(); ) {
        writer.add(FeedCodec.readChunk(records));
        if (context.now() - printedAt > PROGRESS_MILLIS && !writer.isComplete()) {
          printedAt = context.now();
          context.log.print(
              "%s: shard %d of %d, %s so far"
                  .formatted(
                      task, writer.shard() + 1, shards, ByteSize.text(writer.storedBytes())));
        }
      }
    } catch (IOException | MalformedBytesException e) {
      context.failed(task, e);
      abort(writer);
    }
    synchronized (this) {
      if (writer.isComplete()) {
        archiver.baseStored(writer.storedBytes());
        context.log.succeeded(task);
        context.log.print(
            "%s: stored a base of %s, as of %s"
                .formatted(
                    keyspace,
                    ByteSize.text(writer.storedBytes()),
                    ArchiverLog.time(point.millis())));
      } else {
        archiver.baseFailed(context.now());
      }
      changed();
    }
  }

  private static void abort(BaseWriter writer) {
    try {
      if (!writer.isComplete()) {
        writer.abort();
      }
    } catch (IOException e) {
      // Retention deletes the parts later.
    }
  }

  // ---- the target -------------------------------------------------------------------------------

  private void storeSegments() throws IOException, InterruptedException {
    String task = keyspace + ": storing a segment";
    while (true) {
      long number;
      Bytes segment;
      synchronized (this) {
        await(() -> !spool.isEmpty());
        number = archiver.nextToStore();
        segment = spool.first();
      }
      try {
        context.store.createOnce(ObjectNames.segment(keyspace, number), segment);
      } catch (ArchiveStore.ExistsException e) {
        throw new ArchiverContext.FatalException(
            e.getMessage() + ": another archiver writes to this target. Run only one");
      } catch (IOException e) {
        context.failed(task, e);
        Thread.sleep(IDLE_PAUSE_MILLIS);
        continue;
      }
      context.stored();
      context.log.succeeded(task);
      synchronized (this) {
        spool.removeFirst();
        archiver.segmentStored();
        changed();
      }
    }
  }
}
