package dev.memdi.cli.archive;

import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.backup.KeyspaceList;
import dev.memdi.cli.backup.SetupChanges;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.recovery.archive.ArchiveRetention;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.ArchivedSetups;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import dev.memdi.recovery.archive.ObjectNames;
import dev.memdi.recovery.archive.SegmentHead;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a worker for each keyspace of a cluster, and deletes what retention no longer needs. */
final class Archiver {
  private static final long REVIEW_MILLIS = 5_000;
  private static final long RETRY_MILLIS = 500;
  private static final long RETENTION_MILLIS = 3_600_000;

  private final ArchiverContext context;
  private final LeaderlessCopies copies;
  private final Map<String, KeyspaceWorker> workers = new ConcurrentHashMap<>();
  private volatile Set<String> present = Set.of(Keyspace.DEFAULT); // the keyspaces with leaders
  private final Set<String> undropped = new HashSet<>(); // keyspaces, by the archive
  private SetupJson storedSetup = SetupJson.unknown(false); // in this run

  /** Finds where each keyspace's archive ends. */
  Archiver(ArchiverContext context) throws IOException {
    this.context = context;

    SortedMap<String, KeyspaceArchive> all = KeyspaceArchive.listAll(context.store);
    for (KeyspaceArchive archive : all.values()) {
      archive.cluster().ifPresent(context::requireCluster);
      if (archive.droppedSince(archive.lastMillis()).isEmpty()) {
        undropped.add(archive.keyspace());
      }
      if (!archive.segments().isEmpty()) {
        workers.put(archive.keyspace(), new KeyspaceWorker(context, archive.end()));
      }
    }
    this.copies = new LeaderlessCopies(context, all.values());
  }

  void start() {
    var _ = context.start(this::reviewKeyspaces);
    var _ = context.start(copies::run);
    var _ = context.start(this::retain);
  }

  /** For each keyspace with leaders, the time up to which all writes are archived. */
  private SortedMap<String, Long> coveredAt() {
    SortedMap<String, Long> times = new TreeMap<>();
    for (String name : present) {
      KeyspaceWorker worker = workers.get(name);
      times.put(name, worker == null ? KeyspaceArchiver.NEVER : worker.coveredAt());
    }
    return times;
  }

  String metrics() {
    String name = "memdi_archive_age_seconds";
    return ArchiveMetrics.head(
            name, "Writes that are older than this can be restored from the archive.")
        + ArchiveMetrics.ages(name, coveredAt(), ",mode=\"leader\"", context.now())
        + ArchiveMetrics.ages(name, copies.coveredAt(), ",mode=\"leaderless\"", context.now());
  }

  private void reviewKeyspaces() throws IOException, InterruptedException {
    String task = "listing the keyspaces at " + context.nodes;
    NodeClient node = context.nodes.client();
    FeedClient feed = new FeedClient(node, Keyspace.DEFAULT, FeedCodec.LogRequest.NO_READER);
    Set<String> missing = Set.of();
    while (true) {
      try {
        // a keyspace counts as dropped only if the right cluster lacks it
        context.requireCluster(feed.log(LogCursor.NONE).cluster());
        // first, so that no point seems to be of an open cluster
        storeSetup(SetupChanges.read(node));
        List<KeyspacesJson.Entry> listed = KeyspaceList.entries(node);
        missing = review(KeyspaceList.byFirstShard(listed), missing);
        listed.stream()
            .filter(KeyspacesJson.Entry::isFrozen)
            .flatMap(it -> Stream.ofNullable(workers.get(it.keyspace())))
            .forEach(KeyspaceWorker::frozen);
        context.log.succeeded(task);
        Thread.sleep(REVIEW_MILLIS);
      } catch (IOException | MalformedBytesException e) {
        context.failed(task, e);
        feed.failed();
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  /** Times rise, also if this machine's clock is behind that of an earlier archiver. */
  private void storeSetup(SetupJson setup) throws IOException {
    if (!setup.equals(storedSetup) && !setup.cluster().isEmpty()) {
      context.requireCluster(setup.cluster());
      ArchivedSetups setups = new ArchivedSetups(context.store);
      setups.add(Math.max(context.now(), setups.lastMillis() + 1), setup.text());
      if (setup.closed() && setup.users().isEmpty() && !storedSetup.known()) {
        context.log.print("the archive gets no users, since only an admin may read them");
      }
      storedSetup = setup;
    }
  }

  /**
   * Returns the keyspaces that the list lacks. A node that has just started may not know all yet,
   * so two lists must lack one.
   */
  private Set<String> review(SortedMap<Integer, Part.Keyspace> listed, Set<String> missedBefore)
      throws IOException {
    Set<String> names = new HashSet<>();
    for (Part.Keyspace keyspace : listed.headMap(Keyspaces.FIRST_LEADERLESS).values()) {
      String name = keyspace.name();
      KeyspaceWorker worker = workers.get(name);
      if (worker == null) {
        var end = KeyspaceArchive.list(context.store, name, ArchiveRules.SOUND).end();
        worker = new KeyspaceWorker(context, end);
        workers.put(name, worker);
      }
      worker.present(keyspace.settings());
      names.add(name);
    }
    present = names;
    copies.keyspacesAre(listed.tailMap(Keyspaces.FIRST_LEADERLESS).values());
    Set<String> all = listed.values().stream().map(Part.Keyspace::name).collect(Collectors.toSet());
    undropped.addAll(all);
    Set<String> missing = new HashSet<>(undropped);
    missing.removeAll(all);
    for (String name : missing) {
      Optional.ofNullable(workers.get(name)).ifPresent(KeyspaceWorker::dropped);
      if (missedBefore.contains(name)) {
        context.store.create(ObjectNames.drop(name, context.now()), Bytes.EMPTY);
        context.log.print(name + ": the keyspace is gone; its last point stays");
        undropped.remove(name);
      }
    }
    return missing;
  }

  private void retain() throws InterruptedException {
    String task = "deleting old objects";
    long keep = context.policy.keep().toMillis();
    long pause = Math.clamp(keep / 4, RETRY_MILLIS, RETENTION_MILLIS);
    // soon after the start, or an archiver that often restarts would never delete
    for (long next = Math.min(pause, 12 * REVIEW_MILLIS); ; next = pause) {
      Thread.sleep(next);
      try {
        for (Map.Entry<String, KeyspaceWorker> worker : workers.entrySet()) {
          check(worker.getKey(), worker.getValue());
        }
        for (KeyspaceArchive archive : KeyspaceArchive.listAll(context.store).values()) {
          // by two clocks, so that one that is ahead deletes nothing early
          long limit = Math.min(context.now(), archive.lastMillis()) - keep;
          delete(archive.keyspace(), ArchiveRetention.expired(archive, limit, ArchiveRules.SOUND));
          if (archive.keyspace().equals(Keyspace.DEFAULT)) {
            delete("setups", new ArchivedSetups(context.store).expired(limit));
          }
        }
        context.log.succeeded(task);
      } catch (IOException e) {
        context.failed(task, e);
      }
    }
  }

  /** Points would continue without a base if others have deleted objects. */
  private void check(String keyspace, KeyspaceWorker worker) throws IOException {
    long usable = worker.usablePoint().orElse(0L);
    KeyspaceArchive archive = KeyspaceArchive.list(context.store, keyspace, ArchiveRules.SOUND);
    var listed = archive.lastPointUntil(Long.MAX_VALUE).map(KeyspaceArchive.Found::point);
    if (usable > listed.map(SegmentHead.Point::segment).orElse(0L)) {
      String why =
          archive.faults().stream().reduce((_, last) -> last).orElse("objects are missing");
      context.log.print("%s: %s; points continue after a new base".formatted(keyspace, why));
      worker.baseIsLost(listed.map(SegmentHead.Point::millis).orElse(KeyspaceArchiver.NEVER));
    }
  }

  private void delete(String keyspace, List<String> objects) throws IOException {
    for (String name : objects) {
      context.store.delete(name);
    }
    if (!objects.isEmpty()) {
      context.log.print(
          "%s: deleted %d objects that no kept point needs".formatted(keyspace, objects.size()));
    }
  }
}
