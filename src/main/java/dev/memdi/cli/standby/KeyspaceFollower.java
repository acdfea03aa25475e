package dev.memdi.cli.standby;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.cli.archive.ArchiverLog;
import dev.memdi.cli.backup.KeyspaceList;
import dev.memdi.cli.client.KeyspaceGrowth;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.migration.ImportWriter;
import dev.memdi.cli.migration.RemoteKeyspace;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import dev.memdi.recovery.archive.PointFollower;
import dev.memdi.recovery.archive.PointReplay;
import dev.memdi.recovery.archive.SegmentHead;
import dev.memdi.recovery.backup.Part;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.recovery.standby.Comparison;
import dev.memdi.recovery.standby.KeyspaceView;
import dev.memdi.recovery.standby.StandbyWrites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps one keyspace with leaders at the last point of its archive. One thread may use it. */
final class KeyspaceFollower implements AutoCloseable {
  private static final long RELIST_MILLIS = 1_000;

  private final StandbyContext context;
  private final String name;
  private @Nullable KeyspaceArchive listing; // that is not used yet
  private @Nullable PointFollower source;
  private @Nullable KeyspaceView written; // what the standby has, if that is known
  private @Nullable ImportWriter writer;
  private Marker marker = Marker.NONE;
  private boolean hasClaimed;
  private boolean isWriting;
  private boolean evicts;
  private long listedAt;
  private volatile long caughtUpAt = KeyspaceArchiver.NEVER;

  KeyspaceFollower(StandbyContext context, String name) {
    this.context = context;
    this.name = name;
  }

  /** The standby has all that the archive had at this time. */
  long caughtUpAt() {
    return caughtUpAt;
  }

  /** A listing shows points that lie behind a lost segment too. The settings may be new. */
  void listed(KeyspaceArchive archive, boolean evictsNow) {
    listing = archive;
    evicts = evictsNow;
  }

  /** Writes the newest point. Returns whether the archive has more. */
  boolean follow() throws IOException, InterruptedException {
    long askedAt = System.currentTimeMillis();
    PointFollower.Stop stop = advance();
    PointFollower reached = source;
    if (reached == null) {
      return false;
    }
    SegmentHead.Point point = reached.point();
    if (written == null
        || marker.state() != Marker.State.AT_POINT
        || marker.segment() != point.segment()) {
      write(reached);
      double lag = (System.currentTimeMillis() - point.millis()) / 1e3;
      String time = ArchiverLog.time(point.millis());
      String line = "%s: at the point of %s, %.1f s after it".formatted(name, time, lag);
      context.log().printEachMinute(name, line);
    }
    caughtUpAt = stop == PointFollower.Stop.END ? askedAt : Math.max(caughtUpAt, point.millis());
    return stop == PointFollower.Stop.MORE;
  }

  private PointFollower.Stop advance() throws IOException {
    PointFollower.Stop stop = source == null ? PointFollower.Stop.GAP : source.advance();
    if (stop == PointFollower.Stop.GAP
        && listing == null
        && System.currentTimeMillis() > listedAt + RELIST_MILLIS) {
      listing = KeyspaceArchive.list(context.store(), name, ArchiveRules.SOUND);
      listedAt = System.currentTimeMillis();
    }
    KeyspaceArchive archive = listing;
    listing = null;
    if (archive == null || stop == PointFollower.Stop.MORE) {
      return stop;
    }
    long listed = archive.lastPointUntil(Long.MAX_VALUE).map(it -> it.point().segment()).orElse(0L);
    if (listed > (source == null ? 0 : source.point().segment())) {
      close();
      var workspace = PointReplay.Workspace.of(context.scratch(), name, context.progress()::update);
      source = PointFollower.open(archive, workspace).orElse(null);
      return source == null ? stop : source.advance();
    }
    return stop;
  }

  /** Takes the keyspace from any earlier command, and notes that it may differ from its point. */
  ImportWriter claim() throws IOException {
    isWriting = true;
    ImportWriter own = writer;
    if (own == null) {
      own = Marker.writer(RemoteKeyspace.find(context.node(), name));
      Marker found = Marker.of(own);
      boolean isOfSource = found.cluster().equals(context.cluster());
      if (isOfSource && found.state() == Marker.State.PROMOTED) {
        throw context.promoted();
      } else if (hasClaimed && !found.run().isEmpty() && !found.run().equals(context.run())) {
        throw new StandbyContext.EndedException(
            false, "another memdi standby has taken over. Run only one");
      }
      Marker known = isOfSource ? found : Marker.NONE;
      marker = atPoint(known.segment(), known.millis(), known.revision(), false);
      writer = own;
    }
    if (marker.state() != Marker.State.CHANGING) {
      marker = marker.in(Marker.State.CHANGING);
      marker.write(own);
      hasClaimed = true;
    }
    return own;
  }

  private void write(PointFollower reached) throws IOException, InterruptedException {
    SegmentHead.Point point = reached.point();
    if (writer == null) {
      SortedMap<String, String> settings = new TreeMap<>(reached.settings());
      settings.keySet().removeAll(List.of("bytes", "keys", "writes-per-second"));
      var keyspace = new Part.Keyspace(name, reached.shards().size(), settings);
      KeyspaceList.create(context.node(), keyspace, Retry.FOR_A_MINUTE);
      KeyspaceGrowth.await(context.node(), name, context::print);
      Marker found = Marker.of(Marker.writer(RemoteKeyspace.find(context.node(), name)));
      if (found.cluster().equals(context.cluster()) && found.millis() > point.millis()) {
        throw new IOException(
            "the standby has a later point than the archive: see memdi archive --verify");
      }
    }
    ImportWriter own = claim();
    try (KeyspaceView earlier = written) {
      boolean knowsChanges = earlier != null && earlier.knowsChanges();
      KeyspaceView view = view(reached);
      written = view;
      var writes = new StandbyWrites(view, new Writes(own), System::currentTimeMillis);
      if (earlier != null && knowsChanges) {
        writes.after(earlier, evicts);
      } else {
        writes.after(compare(view));
      }
    }
    long revision = reached.shards().stream().mapToLong(ShardReplay::appliedIndex).max().orElse(0);
    boolean isFrozen = reached.shards().stream().allMatch(ShardReplay::isFrozen);
    marker = atPoint(point.segment(), point.millis(), revision, isFrozen);
    marker.write(own);
    isWriting = false;
  }

  private Marker atPoint(long segment, long millis, long revision, boolean frozen) {
    return new Marker(
        Marker.State.AT_POINT, context.run(), context.cluster(), segment, millis, revision, frozen);
  }

  private static KeyspaceView view(PointFollower reached) {
    return new KeyspaceView(
        reached.shards(), reached.point().state(), Runtime.getRuntime().maxMemory() / 8);
  }

  /** The standby's keys that the last point lacks, or has with other contents. Changes nothing. */
  Predicate<Key> differing() throws IOException {
    var _ = advance();
    if (source == null) {
      return _ -> true;
    }
    try (KeyspaceView view = view(source)) {
      return compare(view).differing()::contains;
    }
  }

  private Comparison compare(KeyspaceView view) throws IOException {
    Comparison comparison = new Comparison(view);
    long[] count = {0};
    RemoteKeyspace.find(context.node(), name)
        .read((_, millis, entry, part) -> {
          comparison.add(millis, entry, part);
          if (++count[0] % 1024 == 0) {
            context.progress().update("%s: comparing; %d keys so far".formatted(name, count[0]));
          }
        });
    return comparison;
  }

  /** After a failed write, the standby's contents are unknown. The next one compares all keys. */
  void failed() {
    if (isWriting) {
      forget();
    }
  }

  private void forget() {
    isWriting = false;
    if (written != null) {
      written.close();
    }
    written = null;
    writer = null;
  }

  /** Forgets the source too. */
  @Override
  public void close() {
    forget();
    if (source != null) {
      source.close();
    }
    source = null;
  }

  private final class Writes implements StandbyWrites.Target {
    private final ImportWriter own;
    private long steps;

    Writes(ImportWriter own) {
      this.own = own;
    }

    @Override
    public void add(Step step) {
      own.add(step);
      if (++steps % 16_384 == 0) {
        context.progress().update("%s: %d writes so far".formatted(name, steps));
      }
    }

    /** An index that the standby refuses must not stop its keys. */
    @Override
    public void changeIndex(List<Bytes> command) {
      own.flush();
      if (own.runRepeatable(IndexCommand.step(command)) instanceof ReplyValue.Failure(String line)
          && !line.contains(IndexCommand.UNKNOWN_INDEX)) {
        context.print("warning: %s: a search index is left out: %s".formatted(name, line));
      }
    }

    @Override
    public void functionsChanged() {
      own.flush(); // or a call in between would copy a replaced library again
      try {
        int shards = RemoteKeyspace.find(context.node(), name).entry().shards();
        Database.hiddenInEachShard(ScriptCommand.COPIED_FUNCTIONS, shards)
            .forEach(key -> own.add(new Step.Make(Operation.Delete.of(key))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
