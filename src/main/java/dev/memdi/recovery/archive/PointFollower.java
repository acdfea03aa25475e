package dev.memdi.recovery.archive;

import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.replay.ShardReplay;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds all shards of a keyspace at a point, and moves them on as its archive grows. It asks for
 * each segment by its number, since a listing takes long. Not thread-safe.
 */
public final class PointFollower implements AutoCloseable {
  /** A follower that is far behind still shows progress after this many. */
  private static final int MAX_SEGMENTS = 32;

  /** What has ended an {@link #advance}. */
  public enum Stop {
    /** The archive has no further segment. */
    END,
    MORE,
    /** Only a new follower can reach later points. */
    GAP
  }

  private final KeyspaceArchive archive;
  private final List<ShardReplay> shards = new ArrayList<>();
  private final List<Deque<Entry>> later = new ArrayList<>(); // than the point, for each shard
  private SegmentHead last;

  private PointFollower(KeyspaceArchive archive, SegmentHead last) {
    this.archive = archive;
    this.last = last;
  }

  /** Rebuilds the last point that is not damaged; empty if there is none. */
  public static Optional<PointFollower> open(
      KeyspaceArchive archive, PointReplay.Workspace workspace) throws IOException {
    while (true) {
      Optional<KeyspaceArchive.Found> found = archive.lastPointUntil(Long.MAX_VALUE);
      if (found.isEmpty()) {
        return Optional.empty();
      }
      PointFollower follower = new PointFollower(archive, found.get().head());
      try {
        PointReplay.keep(
            archive,
            found.get(),
            workspace,
            (state, entries) -> {
              follower.shards.add(state);
              follower.later.add(entries);
            });
        return Optional.of(follower);
      } catch (DamagedObjectException e) {
        follower.close();
        archive.exclude(e);
        workspace.progress().accept(String.valueOf(e.getMessage()));
      } catch (IOException | RuntimeException e) {
        follower.close();
        throw e;
      }
    }
  }

  /** Whether a segment has that point, and the segments that directly follow it have none. */
  public static boolean isLast(ArchiveStore store, String keyspace, long segment, long millis)
      throws IOException {
    for (long number = segment; ; number++) {
      try (ArchiveObject object = find(store, keyspace, number)) {
        if (object == null || SegmentHead.of(object.head()).latest().millis() != millis) {
          return object == null && number > segment;
        }
      } catch (DamagedObjectException | MalformedBytesException _) {
        return false;
      }
    }
  }

  /** The last segment, counted on from one that exists. It asks for a few, in growing steps. */
  public static long lastSegment(ArchiveStore store, String keyspace, long from)
      throws IOException {
    long last = from;
    for (long step = 1; step > 0; ) {
      try {
        store.read(ObjectNames.segment(keyspace, last + step)).close();
        last += step;
        step *= 2;
      } catch (ArchiveStore.MissingException _) {
        step /= 2;
      }
    }
    return last;
  }

  private static @Nullable ArchiveObject find(ArchiveStore store, String keyspace, long segment)
      throws IOException {
    String name = ObjectNames.segment(keyspace, segment);
    try {
      InputStream in = store.read(name);
      return ArchiveObject.open(store, name, ArchiveObject.Kind.SEGMENT, () -> in);
    } catch (ArchiveStore.MissingException _) {
      return null;
    }
  }

  public SegmentHead.Point point() {
    return last.latest();
  }

  /** The parameters to create the keyspace with. */
  public SortedMap<String, String> settings() {
    return last.settings();
  }

  /** At the point. The caller must not change them. */
  public List<ShardReplay> shards() {
    return shards;
  }

  /** Reads further segments. After an {@link IOException}, the shards are still at a point. */
  public Stop advance() throws IOException {
    for (int count = 0; count < MAX_SEGMENTS; count++) {
      List<ArchiveObject.Block> blocks = new ArrayList<>();
      try (ArchiveObject segment = find(archive.store(), archive.keyspace(), last.number() + 1)) {
        if (segment == null) {
          return Stop.END;
        }
        SegmentHead head = archive.head(last.number() + 1, segment);
        if (head.chain() != last.chain() || !head.from().equals(last.to())) {
          return Stop.GAP;
        }
        for (var block = segment.next(); block.isPresent(); block = segment.next()) {
          blocks.add(block.get());
        }
        last = head;
      } catch (DamagedObjectException _) {
        return Stop.GAP;
      }
      blocks.forEach(
          it -> later.get(it.shard()).addAll(FeedCodec.readPage(it.content()).entries()));
      for (int shard = 0; last.hasPoint() && shard < shards.size(); shard++) {
        while (shards.get(shard).appliedIndex() < point().state().cursor().index(shard)) {
          shards.get(shard).apply(later.get(shard).removeFirst());
        }
      }
    }
    return Stop.MORE;
  }

  @Override
  public void close() {
    shards.forEach(ShardReplay::close);
  }
}
