package dev.memdi.recovery.archive;

import dev.memdi.api.codec.CopyStream;
import dev.memdi.recovery.replay.ShardReplay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Proves that a keyspace's points can be restored, by rebuilding each. Where entries lead from one
 * base to the next, it compares the result with that base, which the cluster has computed.
 */
public final class ArchiveCheck {
  /** The keys of one shard at the point of a segment. */
  private record Place(long segment, int shard) {}

  private final KeyspaceArchive archive;
  private final PointReplay.Workspace workspace;
  private final Map<Place, Long> checksums = new HashMap<>();
  private final List<String> differences = new ArrayList<>();

  private ArchiveCheck(KeyspaceArchive archive, PointReplay.Workspace workspace) {
    this.archive = archive;
    this.workspace = workspace;
  }

  /**
   * Returns all faults. Afterwards the archive's {@link KeyspaceArchive#spans} have only points
   * that were rebuilt.
   */
  public static List<String> run(KeyspaceArchive archive, PointReplay.Workspace workspace)
      throws IOException {
    ArchiveCheck check = new ArchiveCheck(archive, workspace);
    for (long proven = 0; proven < Long.MAX_VALUE; ) {
      try {
        proven = check.proveAfter(proven);
      } catch (DamagedObjectException e) {
        archive.exclude(e);
      }
    }
    List<String> faults = new ArrayList<>(archive.faults());
    faults.addAll(check.differences.stream().distinct().toList());
    return faults;
  }

  /**
   * Rebuilds the points from one base up to the next. Returns the last segment that needs no
   * further proof. That of the next base does, since its parts are still unread.
   */
  private long proveAfter(long proven) throws IOException {
    for (KeyspaceArchive.Span span : archive.spans()) {
      long end = span.last().segment();
      if (end > proven) {
        StoredBase base = archive.baseFor(span, Math.max(proven + 1, span.first().segment()));
        long from = base.id().segment();
        for (long next : archive.baseSegments(from, end).tailSet(from, false)) {
          if (archive.baseAt(next).isPresent()) {
            replay(base, next);
            return next - 1;
          }
        }
        replay(base, end);
        return end;
      }
    }
    return Long.MAX_VALUE;
  }

  private void replay(StoredBase base, long last) throws IOException {
    PointReplay.Visitor atEnds =
        (shard, point, state) -> {
          if (point.segment() == base.id().segment() || point.segment() == last) {
            long shardTime = point.state().shardTimes().get(shard);
            compare(new Place(point.segment(), shard), checksum(state, shardTime));
          }
        };
    var _ = PointReplay.run(archive, base, last, workspace, _ -> true, atEnds);
  }

  private void compare(Place place, long checksum) {
    if (checksums.computeIfAbsent(place, _ -> checksum) != checksum) {
      differences.add(
          "the entries up to %s lead to other keys in shard %d than the cluster had: restore with the release that wrote them"
              .formatted(
                  archive.store().locate(ObjectNames.segment(archive.keyspace(), place.segment)),
                  place.shard));
    }
  }

  private static long checksum(ShardReplay state, long shardTime) throws IOException {
    CRC32C sum = new CRC32C();
    state.export(shardTime, page -> sum.update(CopyStream.pageBytes(page.entries()).array()));
    return sum.getValue();
  }
}
