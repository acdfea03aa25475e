package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.store.ReadAhead;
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

  /**
   * What a replay may use.
   *
   * @param heapBytes the size of the heap. A shard that outgrows it moves to the scratch directory
   */
  public record Workspace(Path scratch, long heapBytes, Consumer<String> progress) {}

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
    return run(archive, archive.baseFor(found.span(), segment), segment, workspace, atEnd);
  }

  static SegmentHead.Point run(
      KeyspaceArchive archive,
      StoredBase base,
      long lastSegment,
      Workspace workspace,
      Visitor visitor)
      throws IOException {
    try (PointReplay replay = new PointReplay(archive, base, workspace)) {
      replay.spoolUpTo(lastSegment);
      for (int shard = 0; shard < replay.spools.size(); shard++) {
        replay.replay(shard, visitor);
      }
      replay.endPart();
      return replay.first.latest();
    }
  }

  /** Starts with the base's own segment, which may have entries after its point. */
  private void spoolUpTo(long lastSegment) throws IOException {
    if (lastSegment < first.number()) {
      throw new IllegalArgumentException(
          "the base at segment %d is newer than its point".formatted(first.number()));
    }
    try (var ahead = archive.readAhead(first.number(), lastSegment, buffer(READ_AHEAD_BYTES))) {
      spoolUpTo(lastSegment, ahead);
    }
  }

  private void spoolUpTo(long lastSegment, ReadAhead ahead) throws IOException {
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

  private void replay(int shard, Visitor visitor) throws IOException {
    String doing = "rebuilding shard %d of %d".formatted(shard + 1, spools.size());
    SnapshotExporter.Chunk chunk = nextChunk(shard);
    int number = first.to().firstShard() + shard;
    var spill = new ShardReplay.Spill(workspace.scratch, workspace.heapBytes);
    try (ShardReplay state = ShardReplay.inHeap(number, spill)) {
      state.addChunk(chunk.bytes());
      for (int next = 1; next < chunk.count(); next++) {
        workspace.progress.accept("%s: chunk %d of %d".formatted(doing, next + 1, chunk.count()));
        state.addChunk(nextChunk(shard).bytes());
      }
      Deque<Entry> entries = new ArrayDeque<>();
      for (SegmentHead.Point point : points) {
        workspace.progress.accept(
            "%s: point %d of %d"
                .formatted(doing, point.count() - first.latest().count() + 1, points.size()));
        long index = point.state().cursor().index(shard);
        while (state.appliedIndex() < index
            && refill(entries, spools.get(shard))
            && entries.getFirst().first() <= state.appliedIndex() + 1) {
          state.apply(entries.removeFirst());
        }
        if (state.appliedIndex() != index) {
          String name = ObjectNames.segment(archive.keyspace(), point.segment());
          throw new DamagedObjectException(
              name,
              archive.store().locate(name),
              "is damaged: its point needs revision %d of shard %d, and the entries lead to %d"
                  .formatted(index, shard, state.appliedIndex()));
        }
        visitor.reached(shard, point, state);
      }
    }
    spools.get(shard).close();
  }

  /** Returns whether there is a further entry. */
  private static boolean refill(Deque<Entry> entries, Spool spool) throws IOException {
    if (entries.isEmpty() && !spool.isEmpty()) {
      entries.addAll(
          FeedCodec.readPage(new ArchiveObject.Block(spool.first()).content()).entries());
      spool.removeFirst();
    }
    return !entries.isEmpty();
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
