package dev.memdi.recovery.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the objects that no kept point needs. It keeps the last point before the limit, since a
 * restore to the limit needs that. So the newest point always stays.
 */
public final class ArchiveRetention {
  private ArchiveRetention() {}

  /**
   * Returns what to delete so that all times from {@code millis} on can still be restored. In this
   * order, a point is no longer listed once any of its objects is gone.
   */
  public static List<String> expired(KeyspaceArchive archive, long millis, ArchiveRules rules)
      throws IOException {
    long firstKept = rules.firstKept(baseUntil(archive, millis));
    // only the newest base can be in progress
    long abandonedBefore =
        archive.allBases().stream().mapToLong(it -> it.id().segment()).max().orElse(0);
    List<String> names = new ArrayList<>();
    for (StoredBase base : archive.allBases()) {
      long segment = base.id().segment();
      if (segment < firstKept || (!base.isComplete() && segment < abandonedBefore)) {
        names.addAll(base.names().reversed());
      }
    }
    for (long segment : archive.segments().headSet(firstKept)) {
      names.add(ObjectNames.segment(archive.keyspace(), segment));
    }
    Optional.ofNullable(archive.copies().floorKey(millis))
        .ifPresent(kept ->
            archive.copies().headMap(kept).values().forEach(copy -> names.add(copy.name())));
    return names;
  }

  private static long baseUntil(KeyspaceArchive archive, long millis) throws IOException {
    Optional<KeyspaceArchive.Found> found = archive.lastPointUntil(millis);
    return found.isEmpty()
        ? 0
        : archive.baseFor(found.get().span(), found.get().point().segment()).id().segment();
  }
}
