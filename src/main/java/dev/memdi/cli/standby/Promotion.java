package dev.memdi.cli.standby;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Revision;
import dev.memdi.cli.archive.ArchiverLog;
import dev.memdi.cli.backup.SetupChanges;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.migration.ImportException;
import dev.memdi.cli.migration.ImportWriter;
import dev.memdi.cli.migration.RemoteKeyspace;
import dev.memdi.recovery.archive.PointFollower;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends a standby's following, and lets clients write. It waits for the running command to write the
 * last point, so its time does not grow with the data. If none runs, it writes that point itself.
 */
final class Promotion {
  private static final long POLL_MILLIS = 100;

  /** A marker that has not changed for this long has no running command. */
  private static final long SILENCE_MILLIS = 3_000;

  /** A running command that has reached no point for this long may never do so. */
  private static final long PATIENCE_MILLIS = 60_000;

  /** An archiver takes a point of a frozen keyspace every five seconds. */
  private static final long FREEZE_MILLIS = 20_000;

  private static final int MAX_FAILURES = 3;

  private final StandbyContext context;
  private final boolean acceptsLoss;
  private final long begun = System.currentTimeMillis();

  /** With the last markers. That of {@code default} guards leaderless copies, so it closes last. */
  private final SortedMap<String, ImportWriter> writers =
      new TreeMap<>(Comparator.comparing(Keyspace.DEFAULT::equals).thenComparing(String::valueOf));

  /** The keyspaces that this command has brought as far as the archive allows, with that time. */
  private final Map<String, Long> finished = new HashMap<>();

  /** For each keyspace, the last segment that the archive had when this command first looked. */
  private final Map<String, Long> earlierSegments = new HashMap<>();

  private long lookedAt = begun; // for the last of these

  Promotion(StandbyContext context, boolean acceptsLoss) {
    this.context = context;
    this.acceptsLoss = acceptsLoss;
  }

  void run() throws IOException, InterruptedException {
    Optional<Boolean> isStandby = StandbyContext.isStandby(SetupChanges.read(context.node()));
    if (!isStandby.orElseThrow(
        () -> new IOException(context.node().reached() + " is no standby"))) {
      context.node().writeAsStandby(false);
      context.unmark();
      throw context.promoted();
    }
    reopenMarkers();
    try (Standby standby = new Standby(context)) {
      do {
        awaitLastPoints(standby);
      } while (!closeMarkers());
    }
    context.applySetup(true);
    for (var each : writers.entrySet()) {
      Marker marker = Marker.of(each.getValue());
      long floor = Math.max(marker.revision(), Revision.floorAt(marker.millis()).index());
      String query =
          ClusterCommand.query(Map.of("keyspace", each.getKey(), "above", Long.toString(floor)));
      Retry.FOR_A_MINUTE.run(() -> context.node().send(Endpoint.RAISE_REVISIONS.with(query)));
      context.print(
          "%s: at the point of %s%s"
              .formatted(
                  each.getKey(),
                  ArchiverLog.time(marker.millis()),
                  marker.frozen() ? ", with every write" : "; any later writes are lost"));
    }
    for (String name : finished.keySet()) {
      if (!writers.containsKey(name)) {
        context.print("warning: the archive has no point of keyspace " + name);
      }
    }
    context.setStandby(false);
    context.node().writeAsStandby(false);
    context.unmark();
    context.print(
        context.node().reached()
            + " is promoted, and takes writes. Give it an archive with a new target");
  }

  /** The source may have taken writes since an earlier promotion was interrupted. */
  private void reopenMarkers() throws IOException {
    readMarkers();
    for (ImportWriter writer : writers.values()) {
      if (Marker.of(writer).state() == Marker.State.PROMOTED) {
        Marker.of(writer).in(Marker.State.AT_POINT).write(writer);
      }
    }
  }

  private void awaitLastPoints(Standby standby) throws IOException, InterruptedException {
    List<String> seen = List.of();
    long changedAt = System.currentTimeMillis();
    for (int failures = 0; failures < MAX_FAILURES; Thread.sleep(POLL_MILLIS)) {
      Set<String> behind = readMarkers();
      List<String> markers = writers.values().stream().map(ImportWriter::marker).toList();
      long now = System.currentTimeMillis();
      changedAt = markers.equals(seen) && !behind.isEmpty() ? changedAt : now;
      seen = markers;
      Set<String> open = new TreeSet<>(writers.keySet());
      open.addAll(finished.keySet());
      open.removeIf(this::isFinal);
      if (behind.isEmpty() && open.isEmpty()) {
        return;
      } else if (!open.isEmpty()
          && now > lookedAt + FREEZE_MILLIS
          && behind.stream().noneMatch(open::contains)) {
        throw new IOException(
            ("no new point shows that keyspace %s is frozen, so the archive may lack writes. Run memdi keyspace"
                    + " freeze at the source while its archiver runs, and check the clocks of both sites."
                    + " If the source is lost, add --accept-loss")
                .formatted(String.join(", ", open)));
      } else if (!behind.isEmpty()
          && now > Math.min(changedAt + SILENCE_MILLIS, begun + PATIENCE_MILLIS)) {
        context.print("no running memdi standby writes the last point, so this command does");
        if (standby.follow(behind::contains)) {
          readMarkers();
          behind.forEach(name -> finished.put(name, markerOf(name).millis()));
        }
        failures += readMarkers().stream().anyMatch(behind::contains) ? 1 : 0;
      }
      context
          .progress()
          .update(
              behind.isEmpty()
                  ? "waiting for a point that shows the freeze of " + String.join(", ", open)
                  : "waiting for the last point of " + String.join(", ", behind));
    }
    throw new IOException("the last point can't be written: see above, and memdi archive --verify");
  }

  private Marker markerOf(String keyspace) {
    return Optional.ofNullable(writers.get(keyspace)).map(Marker::of).orElse(Marker.NONE);
  }

  private boolean isFinal(String keyspace) {
    Marker marker = markerOf(keyspace);
    return acceptsLoss
        || marker.state() == Marker.State.PROMOTED
        || hasEveryWrite(keyspace, marker);
  }

  /**
   * The point must be newer than this command, or writes may have followed a thaw. Its time may
   * come from a clock that is ahead, and its upload may be late, so both must be new.
   */
  private boolean hasEveryWrite(String keyspace, Marker marker) {
    return marker.frozen()
        && (marker.state() == Marker.State.PROMOTED
            || (marker.millis() > begun
                && marker.segment() > earlierSegments.getOrDefault(keyspace, Long.MAX_VALUE)));
  }

  /** Returns the keyspaces that lack a point of the archive. */
  private Set<String> readMarkers() throws IOException {
    Map<String, KeyspacesJson.Entry> present = context.keyspaces();
    Set<String> archived = new TreeSet<>(context.wanted().quotas().keySet());
    archived.add(Keyspace.DEFAULT);
    Set<String> behind = new TreeSet<>(archived);
    behind.removeAll(finished.keySet());
    writers.clear();
    for (KeyspacesJson.Entry keyspace : present.values()) {
      String name = keyspace.keyspace();
      if (keyspace.isLeaderless()) {
        behind.remove(name);
        finished.remove(name);
        continue;
      }
      ImportWriter writer = Marker.writer(new RemoteKeyspace(context.node(), keyspace));
      Marker marker = Marker.of(writer);
      if (marker.cluster().equals(context.cluster())) {
        writers.put(name, writer);
        if (!acceptsLoss && marker.segment() > 0 && !earlierSegments.containsKey(name)) {
          earlierSegments.put(
              name, PointFollower.lastSegment(context.store(), name, marker.segment()));
          lookedAt = System.currentTimeMillis();
        }
        var _ = isAtLastPoint(name, marker) ? behind.remove(name) : behind.add(name);
      } else if (name.equals(Keyspace.DEFAULT)) {
        throw new IOException(
            "%s has not followed this archive: run memdi standby first"
                .formatted(context.node().reached()));
      }
    }
    return behind;
  }

  /** A source that still takes writes has no last point. */
  private boolean isAtLastPoint(String keyspace, Marker marker) throws IOException {
    return switch (marker.state()) {
      case PROMOTED -> true;
      case CHANGING -> false;
      case AT_POINT ->
          (marker.millis() > begun && !marker.frozen())
              || hasEveryWrite(keyspace, marker)
              || PointFollower.isLast(context.store(), keyspace, marker.segment(), marker.millis())
              || (acceptsLoss && finished.getOrDefault(keyspace, 0L) == marker.millis());
    };
  }

  /** Returns false if the running command has changed a marker since it was read. */
  private boolean closeMarkers() throws IOException {
    for (var each : writers.entrySet()) {
      Marker marker = Marker.of(each.getValue());
      String before = each.getValue().marker();
      try {
        marker.promoted(hasEveryWrite(each.getKey(), marker)).write(each.getValue());
      } catch (ImportException e) {
        if (Marker.writer(RemoteKeyspace.find(context.node(), each.getKey()))
            .marker()
            .equals(before)) {
          throw e;
        }
        return false;
      }
    }
    return true;
  }
}
