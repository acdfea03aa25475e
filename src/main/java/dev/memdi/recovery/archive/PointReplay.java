package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.replay.ShardReplay;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the points from a base up to a later segment. It reads each object once, and holds one
 * shard at a time. So it first sorts the entries by shard, into scratch files.
 */
public final class PointReplay implements Closeable {
  private static final long SPOOLED_IN_HEAP = 64 << 20;
  private static final long READ_AHEAD_BYTES = 64 << 20;

  /** The spools may take an eighth of the heap, and so may the segments that are read ahead. */
  private static final int BUFFER_SHARE = 8;

  /** Gets each shard at each point: all points of shard 0 first. */
  public interface Visitor {
    void reached(int shard, SegmentHead.Point point, ShardReplay state) throws IOException;
  }

  /** Gets the entries before each point, and may apply them. */
  interface Driver {
    /** Returns whether the replay applies the rest, and continues with that shard. */
    boolean drive(PointEntries entries) throws IOException;
  }

  /**
   * What a replay may use.
   *
   * @param heapBytes the size of the heap. A shard that outgrows it moves to the scratch directory
   */
  public record Workspace(Path scratch, long heapBytes, Consumer<String> progress) {
    /** Has the whole heap of this process. Each line of progress begins with the keyspace. */
    public static Workspace of(Path scratch, String keyspace, Consumer<String> progress) {
      long heap = Runtime.getRuntime().maxMemory();
      return new Workspace(scratch, heap, doing -> progress.accept(keyspace + ": " + doing));
    }
  }

  private final KeyspaceArchive archive;
  private final Workspace workspace;
  private final SegmentHead first;
  private final Iterator<String> parts;
  private final List<Spool> spools = new ArrayList<>();
  private final List<SegmentHead.Point> points = new ArrayList<>();
  private @Nullable ArchiveObject part;

  private PointReplay(KeyspaceArchive archive, StoredBase base, Workspace workspace)
      throws IOException {
    this.archive = archive;
    this.workspace = workspace;
    this.first = archive.head(base.id().segment()).orElseThrow();
    this.parts = base.names().iterator();
    int shards = first.to().shards();
    while (spools.size() < shards) {
      spools.add(new Spool(workspace.scratch, buffer(SPOOLED_IN_HEAP) / shards));
    }
  }

  private long buffer(long maxBytes) {
    return Math.min(maxBytes, workspace.heapBytes / BUFFER_SHARE);
  }

  /**
   * Passes each shard of one point to the visitor. Returns the point of the base that it has used.
   *
   * @throws DamagedObjectException also after some shards were visited
   */
  public static SegmentHead.Point restore(
      KeyspaceArchive archive, KeyspaceArchive.Found found, Workspace workspace, Visitor visitor)
      throws IOException {
    long segment = found.point().segment();
    Visitor atEnd =
        (shard, point, state) -> {
          if (point.segment() == segment) {
            visitor.reached(shard, point, state);
          }
        };
    StoredBase base = archive.baseFor(found.span(), segment);
    return run(archive, base, segment, workspace, _ -> true, atEnd);
  }

  static SegmentHead.Point run(
      KeyspaceArchive archive,
      StoredBase base,
      long lastSegment,
      Workspace workspace,
      Driver driver,
      Visitor visitor)
      throws IOException {
    try (PointReplay replay = new PointReplay(archive, base, workspace)) {
      replay.spoolUpTo(lastSegment);
      for (int shard = 0; shard < replay.spools.size(); shard++) {
        try (ShardReplay state = replay.newState(shard, 1)) {
          replay.replay(shard, state, new ArrayDeque<>(), driver, visitor);
        }
        replay.spools.get(shard).close();
      }
      replay.endPart();
      return replay.first.latest();
    }
  }

  /**
   * Rebuilds all shards of a point, and passes each on before it is filled, with a queue that gets
   * the entries after the point. The receiver closes them, also after an exception.
   */
  static void keep(
      KeyspaceArchive archive,
      KeyspaceArchive.Found found,
      Workspace workspace,
      BiConsumer<ShardReplay, Deque<Entry>> receiver)
      throws IOException {
    long segment = found.point().segment();
    try (var replay = new PointReplay(archive, archive.baseFor(found.span(), segment), workspace)) {
      replay.spoolUpTo(segment);
      for (int shard = 0; shard < replay.spools.size(); shard++) {
        ShardReplay state = replay.newState(shard, replay.spools.size());
        Deque<Entry> later = new ArrayDeque<>();
        receiver.accept(state, later);
        Deque<Entry> read = new ArrayDeque<>();
        replay.replay(shard, state, read, _ -> true, (_, _, _) -> {});
        for (; PointEntries.refill(read, replay.spools.get(shard)); read.clear()) {
          later.addAll(read);
        }
      }
      replay.endPart();
    }
  }

  /**
   * @param sharing the number of states that share the heap
   */
  private ShardReplay newState(int shard, int sharing) {
    var spill = new ShardReplay.Spill(workspace.scratch, workspace.heapBytes / sharing);
    return ShardReplay.inHeap(first.to().firstShard() + shard, spill);
  }

  /** Starts with the base's own segment, which may have entries after its point. */
  private void spoolUpTo(long lastSegment) throws IOException {
    if (lastSegment < first.number()) {
      throw new IllegalArgumentException(
          "the base at segment %d is newer than its point".formatted(first.number()));
    }
    try (var ahead = archive.readAhead(first.number(), lastSegment, buffer(READ_AHEAD_BYTES))) {
      LogCursor reached = first.from();
      for (long number = first.number(); number <= lastSegment; number++) {
        workspace.progress.accept(
            "reading segment %d of %d"
                .formatted(number - first.number() + 1, lastSegment - first.number() + 1));
        try (ArchiveObject segment = archive.open(number, ahead)) {
          SegmentHead head = archive.head(number, segment);
          if (head.chain() != first.chain() || !head.from().equals(reached)) {
            throw segment.damaged("it does not continue the segment before it");
          }
          reached = head.to();
          if (head.hasPoint()) {
            points.add(head.latest());
          }
          for (var block = segment.next(); block.isPresent(); block = segment.next()) {
            spools.get(block.get().shard()).add(block.get().bytes());
          }
        }
      }
    }
  }

  private void replay(
      int shard, ShardReplay state, Deque<Entry> read, Driver driver, Visitor visitor)
      throws IOException {
    String doing = "rebuilding shard %d of %d".formatted(shard + 1, spools.size());
    SnapshotExporter.Chunk chunk = nextChunk(shard);
    state.addChunk(chunk.bytes());
    for (int next = 1; next < chunk.count(); next++) {
      workspace.progress.accept("%s: chunk %d of %d".formatted(doing, next + 1, chunk.count()));
      state.addChunk(nextChunk(shard).bytes());
    }
    SegmentHead.Point before = first.latest();
    for (SegmentHead.Point point : points) {
      workspace.progress.accept(
          "%s: point %d of %d"
              .formatted(doing, point.count() - first.latest().count() + 1, points.size()));
      var entries = new PointEntries(shard, before, point, state, spools.get(shard), read);
      if (!driver.drive(entries)) {
        return;
      }
      while (entries.hasNext()) {
        state.apply(entries.next());
      }
      requireAt(point, shard, state);
      visitor.reached(shard, point, state);
      before = point;
    }
  }

  private void requireAt(SegmentHead.Point point, int shard, ShardReplay state)
      throws DamagedObjectException {
    long index = point.state().cursor().index(shard);
    if (state.appliedIndex() != index) {
      String name = ObjectNames.segment(archive.keyspace(), point.segment());
      throw new DamagedObjectException(
          name,
          archive.store().locate(name),
          "is damaged: its point needs revision %d of shard %d, and the entries lead to %d"
              .formatted(index, shard, state.appliedIndex()));
    }
  }

  private SnapshotExporter.Chunk nextChunk(int shard) throws IOException {
    while (true) {
      ArchiveObject open = part == null ? openPart() : part;
      Optional<ArchiveObject.Block> block = open.next();
      if (block.isPresent() && block.get().shard() == shard) {
        return FeedCodec.readChunk(block.get().content());
      } else if (block.isPresent() || !parts.hasNext()) {
        throw open.damaged("it lacks a chunk of shard " + shard);
      }
      open.close();
      part = null;
    }
  }

  private ArchiveObject openPart() throws IOException {
    String name = parts.next();
    ArchiveObject open = ArchiveObject.open(archive.store(), name, ArchiveObject.Kind.PART);
    part = open;
    Bytes own = open.head();
    if (!own.equals(Bytes.utf8(name))) {
      throw open.damaged("it has the content of " + own.utf8());
    }
    return open;
  }

  private void endPart() throws IOException {
    if (part != null && part.next().isPresent()) {
      throw part.damaged("it has chunks after the last shard");
    }
  }

  @Override
  public void close() throws IOException {
    for (Spool spool : spools) {
      spool.close();
    }
    if (part != null) {
      part.close();
    }
  }
}
