package dev.memdi.cli.standby;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.feature.Feature;
import dev.memdi.cli.archive.ArchiveMetrics;
import dev.memdi.cli.archive.ArchiverLog;
import dev.memdi.cli.backup.ArchiveRestore;
import dev.memdi.cli.backup.BackupDownload;
import dev.memdi.cli.backup.ClusterRestore;
import dev.memdi.cli.backup.KeyspaceList;
import dev.memdi.cli.backup.RestoredKeys;
import dev.memdi.cli.backup.RestoredTtls;
import dev.memdi.cli.backup.SetupChanges;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.migration.ImportException;
import dev.memdi.cli.migration.ImportWriter;
import dev.memdi.cli.migration.RemoteKeyspace;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.engine.EngineException;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.ArchivedSetups;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.SegmentHead;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/** Keeps all keyspaces, the users and the settings of a cluster as its archive has them. */
final class Standby implements AutoCloseable {
  private static final long REVIEW_MILLIS = 2_000;

  /** The archiver notes a dropped keyspace some seconds after the setup that lacks it. */
  private static final long SECOND_LISTING_MILLIS = 15_000;

  private static final long LISTING_MILLIS = 600_000;

  private final StandbyContext context;
  private final Map<String, KeyspaceFollower> followers = new ConcurrentSkipListMap<>();
  private final Map<String, Long> copied = new HashMap<>(); // the times of leaderless copies
  private final KeyspaceFollower ofDefault;
  private long setupMillis = -1;
  private long reviewAt;
  private long listAt;

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  Standby(StandbyContext context) {
    this.context = context;
    this.ofDefault = followerOf(Keyspace.DEFAULT);
  }

  /**
   * Makes the cluster a standby of this archive, unless it is one.
   *
   * @param saved gets the keys that would be lost. Without it, the cluster must have none
   */
  void begin(Optional<Path> saved) throws IOException, InterruptedException {
    NodeClient node = context.node();
    SetupJson present = SetupChanges.read(node);
    if (!Feature.STANDBY.isIn(node.get(Endpoint.IMPORT_LIMITS).level())) {
      throw new IOException(
          "a node has not joined, or has an earlier version: upgrade all nodes of the standby first");
    }
    context.requireClosed(context.wanted(), present);
    Optional<Boolean> isStandby = StandbyContext.isStandby(present);
    var keyspaces = context.keyspaces().values();
    boolean isFrozen = keyspaces.stream().allMatch(it -> it.isLeaderless() || it.isFrozen());
    if (isStandby.equals(Optional.of(false)) && !(saved.isPresent() && isFrozen)) {
      throw context.promoted();
    } else if (!isStandby.orElse(false)) {
      if (present.cluster().equals(context.cluster())) {
        throw new IOException(
            "%s is the archive's own cluster: name another with --at".formatted(node.reached()));
      } else if (isFrozen ? saved.isEmpty() : hasKeys(keyspaces)) {
        throw inUse();
      }
      requireNew(saved);
      context.setStandby(true);
    }
    for (KeyspacesJson.Entry keyspace : keyspaces) {
      if (keyspace.state().endsWith("frozen")) {
        node.send(Endpoint.THAW.at(keyspace.keyspace()).with("?timeout=15s"));
      }
    }
    if (!isStandby.orElse(false)) {
      context.unmark();
    }
    ImportWriter writer = Marker.writer(RemoteKeyspace.find(node, Keyspace.DEFAULT));
    if (!Marker.of(writer).cluster().equals(context.cluster())) {
      if (hasKeys(keyspaces)) {
        requireNew(saved);
        save(saved.orElseThrow(this::inUse));
      }
      ofDefault.claim();
    }
  }

  private static void requireNew(Optional<Path> file) throws IOException {
    if (file.isPresent() && Files.exists(BackupWriter.target(file.get()))) {
      throw new IOException(file.get() + " exists: choose another name for --replace");
    }
  }

  private IOException inUse() {
    return new IOException(
        ("%s has keys of its own. To replace them, run memdi keyspace freeze for each of its keyspaces, and add"
                + " --replace FILE, which saves those that the archive lacks")
            .formatted(context.node().reached()));
  }

  private boolean hasKeys(Collection<KeyspacesJson.Entry> keyspaces) throws IOException {
    for (KeyspacesJson.Entry it : keyspaces) {
      try {
        if (KeyspaceList.count(context.node(), it.keyspace(), it.firstShard()) > 0) {
          return true;
        }
      } catch (NodeClient.RefusedException e) {
        if (!e.is("frozen")) {
          throw e;
        }
        return true;
      }
    }
    return false;
  }

  private void save(Path file) throws IOException, InterruptedException {
    Map<String, Predicate<Key>> differing = new HashMap<>();
    for (KeyspacesJson.Entry keyspace : context.keyspaces().values()) {
      var archive = KeyspaceArchive.list(context.store(), keyspace.keyspace(), ArchiveRules.SOUND);
      if (!keyspace.isLeaderless() && isFollowed(archive)) {
        differing.put(keyspace.keyspace(), followerOf(keyspace.keyspace()).differing());
      }
    }
    var options =
        BackupDownload.Options.of(
            _ -> true, (name, key) -> differing.getOrDefault(name, _ -> true).test(key));
    long keys = BackupDownload.run(context.node(), options, file, context.progress()).keys();
    context.print(
        "%s has the %s that only this cluster had".formatted(file, ProgressPrinter.keys(keys)));
  }

  private static boolean isFollowed(KeyspaceArchive archive) throws IOException {
    long last = archive.lastMillis();
    return last > 0 && archive.droppedSince(last).isEmpty() && !archive.copies().containsKey(last);
  }

  private KeyspaceFollower followerOf(String name) {
    return followers.computeIfAbsent(name, _ -> new KeyspaceFollower(context, name));
  }

  /** Writes what the archive has of the wanted keyspaces. Returns whether nothing has failed. */
  boolean follow(Predicate<String> wanted) throws InterruptedException {
    boolean succeeds = attempt("reading the archive", this::review, ofDefault);
    for (var each : followers.entrySet()) {
      KeyspaceFollower follower = each.getValue();
      if (wanted.test(each.getKey())) {
        succeeds &= attempt(each.getKey() + ": following", () -> drain(follower), follower);
      }
    }
    return succeeds;
  }

  private void drain(KeyspaceFollower follower) throws IOException, InterruptedException {
    try {
      while (follower.follow()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    } catch (ImportException e) {
      boolean follows = StandbyContext.isStandby(SetupChanges.read(context.node())).orElse(false);
      throw follows ? e : context.promoted(); // a promotion may overtake a write
    }
  }

  private boolean attempt(String task, Task work, KeyspaceFollower concerned)
      throws InterruptedException {
    try {
      work.run();
      context.log().succeeded(task);
      return true;
    } catch (IOException | UncheckedIOException | ImportException e) {
      concerned.failed();
      context.log().failed(task, NodeUrl.reason(e).replace("another import", "another command"));
    } catch (MalformedBytesException | EngineException | IllegalStateException e) {
      concerned.close();
      context.log().failed(task, "the archive can't be replayed: " + e.getMessage());
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return false;
  }

  /** A listing of all objects takes long, so only a new setup calls for one at once. */
  private void review() throws IOException, InterruptedException {
    long now = System.currentTimeMillis();
    if (now < reviewAt) {
      return;
    }
    reviewAt = now + REVIEW_MILLIS;
    if (!StandbyContext.isStandby(SetupChanges.read(context.node())).orElse(false)) {
      throw context.promoted();
    }
    long latest = new ArchivedSetups(context.store()).lastMillis();
    if (latest != setupMillis || now >= listAt) {
      context.applySetup(false);
      Map<String, KeyspacesJson.Entry> present = context.keyspaces();
      context.wanted().quotas().keySet().forEach(this::followerOf);
      for (KeyspaceArchive archive : KeyspaceArchive.listAll(context.store()).values()) {
        review(archive, Optional.ofNullable(present.get(archive.keyspace())));
      }
      listAt = now + (latest == setupMillis ? LISTING_MILLIS : SECOND_LISTING_MILLIS);
      setupMillis = latest;
    }
  }

  private void review(KeyspaceArchive archive, Optional<KeyspacesJson.Entry> present)
      throws IOException, InterruptedException {
    String name = archive.keyspace();
    long last = archive.lastMillis();
    if (isFollowed(archive) || last == 0) {
      var archived = archive.lastHead(Long.MAX_VALUE).map(SegmentHead::settings);
      var settings = present.map(KeyspaceList::settings).or(() -> archived);
      followerOf(name).listed(archive, settings.filter(KeyspaceList::evicts).isPresent());
      return;
    }
    Optional.ofNullable(followers.remove(name)).ifPresent(KeyspaceFollower::close);
    if (archive.droppedSince(last).isPresent()) {
      if (present.isPresent()) {
        var drop = Endpoint.DROP_KEYSPACE.at(name).with("?timeout=15s");
        Retry.Attempt request = () -> context.node().send(drop);
        context.follow(
            new SetupChanges.Change("the drop of keyspace " + name, false, true, request));
      }
    } else if (copied.getOrDefault(name, 0L) != last) {
      ofDefault.claim(); // so that no promotion takes half of the copy
      var copy = archive.copies().lastEntry().getValue();
      if (attempt(name + ": copying", () -> copy(copy, name, present), ofDefault)) {
        copied.put(name, last);
      }
    }
  }

  /** Replaces the keys of a leaderless keyspace. */
  private void copy(KeyspaceArchive.Copy copy, String name, Optional<KeyspacesJson.Entry> present)
      throws IOException, InterruptedException {
    Path file = context.scratch().resolve("copy");
    ArchiveRestore.download(context.store(), copy, file);
    if (present.isPresent()) {
      Set<Key> gone = new HashSet<>();
      new RemoteKeyspace(context.node(), present.get())
          .read((_, _, entry, _) -> gone.add(entry.key()));
      BackupReader.read(file, (_, _, page) -> page.entries().forEach(it -> gone.remove(it.key())));
      var keys =
          new RestoredKeys(
              context.node(),
              Retry.FOR_A_MINUTE,
              new Part.Keyspace(name, present.get().shards(), KeyspaceList.settings(present.get())),
              false,
              RestoredTtls.RESTARTED,
              (key, why) ->
                  context.print("warning: %s: key '%s' stays: %s".formatted(name, key, why)));
      var ended =
          gone.stream()
              .map(key ->
                  new Result.Entry(key, Bytes.EMPTY, Revision.NONE, Optional.of(Duration.ZERO)));
      for (List<Result.Entry> page : ended.gather(Gatherers.windowFixed(1024)).toList()) {
        keys.writeStrings(page);
      }
    }
    ClusterRestore.overwrite(context.node(), file, name, context.progress());
    Files.delete(file);
    context.print("%s: at the copy of %s".formatted(name, ArchiverLog.time(copy.millis())));
  }

  String metrics() {
    String name = "memdi_standby_lag_seconds";
    SortedMap<String, Long> times = new TreeMap<>();
    followers.forEach((keyspace, follower) -> times.put(keyspace, follower.caughtUpAt()));
    return ArchiveMetrics.head(
            name, "The standby has all points that the archive had this long ago.")
        + ArchiveMetrics.ages(name, times, "", System.currentTimeMillis());
  }

  @Override
  public void close() {
    followers.values().forEach(KeyspaceFollower::close);
  }
}
