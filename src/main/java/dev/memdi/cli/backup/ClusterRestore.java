package dev.memdi.cli.backup;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.cli.client.KeyspaceGrowth;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.Part;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prepares the keyspaces of a cluster for a checked backup, and writes its keys. */
final class ClusterRestore {
  /** The shards that are written at a time. The JDK keeps five idle connections to a node. */
  private static final int LANES = 4;

  /** A backup with a larger page gets one lane, since each holds a page in memory. */
  private static final long LARGE_PAGE = 16 << 20;

  /**
   * What the user has asked for.
   *
   * @param names the keyspaces to restore, from their names in the backup to those in the cluster
   */
  record Plan(
      Map<String, String> names,
      boolean intoExisting,
      boolean createKeyspaces,
      boolean keepDeadlines,
      Optional<String> engine) {}

  private final NodeClient node;
  private final CheckedBackup backup;
  private final Plan plan;
  private final ProgressPrinter progress;
  private final Retry retry;
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /** One copy of each definition of a search index, by its keyspace and name. */
  private final Map<Map.Entry<String, Bytes>, Definition> indexes = new ConcurrentHashMap<>();

  private record Definition(RestoredKeys target, Result.Entry entry) {}

  private long sent; // keys that are written or refused; guarded by this
  private long refused; // guarded by this

  ClusterRestore(NodeClient node, CheckedBackup backup, Plan plan, ProgressPrinter progress) {
    this.node = node;
    this.backup = backup;
    this.plan = plan;
    this.progress = progress;
    this.retry = new Retry(Duration.ofMinutes(1), progress::print);
  }

  /** Returns the number of keys. Throws unless all are written, and says how many were. */
  long run() throws IOException, InterruptedException {
    try {
      for (Part.Keyspace missing : check()) {
        KeyspaceList.create(
            node,
            plan.engine.map(it -> KeyspaceList.withEngine(missing, it)).orElse(missing),
            retry);
      }
      for (String name : plan.names.values()) {
        KeyspaceGrowth.await(node, name, progress::print);
      }
      SortedMap<Integer, Part.Keyspace> there = KeyspaceList.read(node);
      raiseRevisions(there);
      write(there);
    } catch (UnfitException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "%d of %s were written to %s, then: %s%s"
              .formatted(
                  written(),
                  ProgressPrinter.keys(keys()),
                  node.reached(),
                  NodeUrl.reason(e),
                  written() > 0
                      ? "%nmemdi: run it again with --into-existing %s to write all of them"
                          .formatted(keyspaceOptions())
                      : ""),
          e);
    }
    if (written() < keys()) {
      throw new IOException(
          "%d of %s were written to %s. The others are named above"
              .formatted(written(), ProgressPrinter.keys(keys()), node.reached()));
    }
    return written();
  }

  /**
   * The options that choose the same keyspaces. Without its --as, a copy would hit the original.
   */
  private String keyspaceOptions() {
    return "--keyspace "
        + plan.names.entrySet().stream()
            .map(it ->
                it.getKey().equals(it.getValue())
                    ? it.getKey()
                    : it.getKey() + " --as " + it.getValue())
            .collect(Collectors.joining(","));
  }

  /** The cluster can't take the backup. Nothing was changed. */
  private static final class UnfitException extends IOException {
    private static final long serialVersionUID = 1L;

    UnfitException(String what, String advice) {
      super(what + ": nothing was written. " + advice);
    }
  }

  /** Returns the keyspaces to create. */
  private List<Part.Keyspace> check() throws IOException {
    SortedMap<Integer, Part.Keyspace> there = KeyspaceList.read(node);
    List<Part.Keyspace> missing = new ArrayList<>();
    List<String> occupied = new ArrayList<>();
    long present = 0;
    for (Part.Keyspace old : backup.summary().header().keyspaces()) {
      String name = plan.names.get(old.name());
      if (name == null) {
        continue;
      }
      Optional<Integer> first = firstShard(there, name);
      if (first.isEmpty()) {
        missing.add(KeyspaceList.copyOf(node, old, name));
      } else if (first.get() >= Keyspaces.FIRST_LEADERLESS
          && !old.isLeaderless() // a reserved key of an earlier release must not stop the others
          && backup.needLeaders().contains(old.name())) {
        throw new UnfitException(
            ("the leaderless keyspace %s can't hold the backup's lists, sorted sets, streams, TTLs of"
                    + " fields, search indexes, scripts or databases 1 to 15")
                .formatted(name),
            "Give it leaders");
      } else if (!plan.intoExisting) {
        long keys = KeyspaceList.count(node, name, first.get());
        present += keys;
        if (keys > 0) {
          occupied.add(name);
        }
      }
    }
    boolean known = missing.stream().noneMatch(keyspace -> keyspace.settings().isEmpty());
    if (!missing.isEmpty() && !(plan.createKeyspaces && known)) {
      throw new UnfitException(
          node.reached()
              + " has no keyspace "
              + missing.stream().map(Part.Keyspace::name).collect(Collectors.joining(", ")),
          "Create it with memdi keyspace create"
              + (known
                  ? ", or add --create-keyspaces"
                  : "; the backup does not have its settings"));
    } else if (present > 0) {
      throw new UnfitException(
          "%s has %s already, in %s"
              .formatted(
                  node.reached(), ProgressPrinter.keys(present), String.join(", ", occupied)),
          "To overwrite those that are in the backup, add --into-existing, and name the keyspaces"
              + " to set back with --keyspace. To put the backup"
              + " beside them, add --keyspace NAME --as OTHER --create-keyspaces. Functions count"
              + " as keys, and stay after FLUSHALL: FUNCTION FLUSH deletes them");
    }
    return missing;
  }

  private static Optional<Integer> firstShard(Map<Integer, Part.Keyspace> all, String name) {
    return all.entrySet().stream()
        .filter(it -> it.getValue().name().equals(name))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Raises the cluster's revisions above those of the backup, so that fences keep growing. Only
   * warns if the cluster refuses, since it may still take the keys.
   */
  private void raiseRevisions(SortedMap<Integer, Part.Keyspace> there)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> names : plan.names.entrySet()) {
      String name = names.getValue();
      if (firstShard(there.headMap(Keyspaces.FIRST_LEADERLESS), name).isEmpty()) {
        continue;
      }
      String query = "?timeout=15s&keyspace=" + name + "&above=" + floor(names.getKey());
      try {
        retry.run(() -> node.send(Endpoint.RAISE_REVISIONS.with(query)));
      } catch (NodeClient.RefusedException e) {
        if (e.isTransient()) {
          throw e;
        }
        progress.print(
            "memdi: warning: revisions and fences of keyspace %s may be lower than before the backup: %s"
                .formatted(name, e.getMessage()));
      }
    }
  }

  /**
   * The highest revision of all shards, since keys may belong to other shards now. The time of the
   * backup also covers the writes that followed it under the same leaders.
   */
  private long floor(String keyspace) {
    return backup.shardsOf(keyspace).stream()
        .map(BackupReader.ShardSummary::shard)
        .mapToLong(
            shard -> Math.max(shard.revision(), Revision.floorAt(shard.madeAtMillis()).index()))
        .max()
        .orElse(0);
  }

  /** Each lane reads the file for its own shards, so several leaders work at a time. */
  private void write(SortedMap<Integer, Part.Keyspace> there)
      throws IOException, InterruptedException {
    Map<Integer, RestoredKeys> targets = new HashMap<>(); // by the backup's shards
    for (Map.Entry<String, String> names : plan.names.entrySet()) {
      int first =
          firstShard(there, names.getValue())
              .orElseThrow(() -> new IOException("keyspace " + names.getValue() + " was dropped"));
      for (BackupReader.ShardSummary source : backup.shardsOf(names.getKey())) {
        targets.put(
            source.shard().number(),
            new RestoredKeys(
                node,
                retry,
                Objects.requireNonNull(there.get(first)),
                first < Keyspaces.FIRST_LEADERLESS,
                plan.keepDeadlines
                    ? RestoredTtls.since(source.shard().madeAtMillis())
                    : RestoredTtls.RESTARTED,
                (key, reason) -> report(names.getValue(), key, reason)));
      }
    }
    Part.Header header = backup.summary().header();
    int lanes = backup.largestPage() > LARGE_PAGE ? 1 : Math.min(LANES, header.shards());
    try (ExecutorService threads = Executors.newFixedThreadPool(lanes)) {
      for (int i = 0; i < lanes; i++) {
        int lane = i;
        IntPredicate shards = it -> it % lanes == lane && targets.containsKey(it);
        threads.execute(() -> writeShards(targets, shards));
      }
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    IOException first = failure.get();
    if (first != null) {
      throw first;
    }
    for (Definition index : indexes.values()) {
      index.target.writeStrings(List.of(index.entry));
      count(index.target, 1);
    }
  }

  /** Indexes are created last. Otherwise one that does not fit would take the memory of keys. */
  private Part.Page withoutIndexes(RestoredKeys target, Part.Page page) {
    List<Result.Entry> others = new ArrayList<>();
    for (Result.Entry entry : page.entries()) {
      Bytes key = entry.key().bytes();
      if (page.collections() || !StoredIndex.isKey(key)) {
        others.add(entry);
      } else if (indexes.put(
              Map.entry(target.name(), StoredIndex.nameOf(key)), new Definition(target, entry))
          != null) {
        count(target, 1);
      }
    }
    return new Part.Page(others, page.collections());
  }

  private void writeShards(Map<Integer, RestoredKeys> targets, IntPredicate shards) {
    try (RestoreBatches batches = new RestoreBatches(this::count)) {
      backup.read(
          shards,
          (_, shard, page) -> {
            if (failure.get() != null) {
              throw new IOException("another lane has failed");
            }
            RestoredKeys target = Objects.requireNonNull(targets.get(shard));
            batches.add(target, withoutIndexes(target, page));
          });
      batches.finish();
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    } catch (RuntimeException | Error e) { // a lane must not end unnoticed
      failure.compareAndSet(null, new IOException(e.toString(), e));
    }
  }

  private synchronized void count(RestoredKeys target, int more) {
    sent += more;
    progress.update(
        "%s: %d of %s written".formatted(target.name(), written(), ProgressPrinter.keys(keys())));
  }

  private synchronized void report(String keyspace, Key key, String reason) {
    refused++;
    int database = Database.of(key);
    progress.print(
        "memdi: key '%s' of keyspace %s%s was not restored: %s"
            .formatted(key, keyspace, database == 0 ? "" : ", database " + database + ",", reason));
  }

  private synchronized long written() {
    return Math.max(0, sent - refused);
  }

  private long keys() {
    return plan.names.keySet().stream()
        .flatMap(name -> backup.shardsOf(name).stream())
        .mapToLong(BackupReader.ShardSummary::keys)
        .sum();
  }
}
