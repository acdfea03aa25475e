package dev.memdi.cli.backup;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.cli.backup.RestorePlan.Existing;
import dev.memdi.cli.client.KeyspaceGrowth;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.Part;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.nio.file.Path;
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
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prepares the keyspaces of a cluster for a checked backup, and writes its keys. */
public final class ClusterRestore {
  /** The shards that are written at a time. The JDK keeps five idle connections to a node. */
  private static final int LANES = 4;

  /** A backup with a larger page gets one lane, since each holds a page in memory. */
  private static final long LARGE_PAGE = 16 << 20;

  private NodeClient node; // of another user once the restore has closed the cluster
  private final CheckedBackup backup;
  private final RestorePlan plan;
  private final ProgressPrinter progress;
  private final Retry retry;
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /** One copy of each definition of a search index, by its keyspace and name. */
  private final Map<Map.Entry<String, Bytes>, Definition> indexes = new ConcurrentHashMap<>();

  private record Definition(RestoredKeys target, Result.Entry entry) {}

  private long sent; // keys that are written or refused; guarded by this
  private long refused; // guarded by this

  ClusterRestore(
      NodeClient node, CheckedBackup backup, RestorePlan plan, ProgressPrinter progress) {
    this.node = node;
    this.backup = backup;
    this.plan = plan;
    this.progress = progress;
    this.retry = new Retry(Duration.ofMinutes(1), progress::print);
  }

  /** Writes the backup of one keyspace over the keys that it has, and creates it if need be. */
  public static void overwrite(
      NodeClient node, Path file, String keyspace, ProgressPrinter progress)
      throws IOException, InterruptedException {
    var backup =
        CheckedBackup.check(file, keyspace, new CheckedBackup.Choice(List.of(), false), progress);
    var plan =
        new RestorePlan(
            Map.of(keyspace, keyspace), Existing.OVERWRITTEN, true, true, Optional.empty());
    var _ = new ClusterRestore(node, backup, plan, progress).run();
  }

  /** Returns the number of keys. Throws unless all are written, and says how many were. */
  long run() throws IOException, InterruptedException {
    try {
      var check = new RestoreCheck(node, backup, plan, progress);
      List<Part.Keyspace> missing = check.keyspaces();
      var wanted = SetupJson.parse(backup.summary().header().setup());
      try (var setup =
          new RestoredSetup(node, wanted, check::hasKeys, plan.mayBeOpen(), progress)) {
        check.space(missing);
        for (Part.Keyspace keyspace : missing) {
          KeyspaceList.create(node, keyspace, retry);
        }
        node = setup.beforeKeys();
        writeKeys();
        setup.afterKeys();
      }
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
                      ? "%nmemdi: run it again with %s %s to write all of them"
                          .formatted(
                              merges() ? "--only-missing" : "--into-existing", keyspaceOptions())
                      : ""),
          e);
    }
    if (hasRefusals()) {
      throw new IOException(
          "%d of %s were written to %s. The others are named above"
              .formatted(written(), ProgressPrinter.keys(keys()), node.reached()));
    }
    return merges() ? written() : written() - sum(tally -> tally.expired);
  }

  private boolean merges() {
    return plan.existing() == Existing.MERGED;
  }

  private void writeKeys() throws IOException, InterruptedException {
    for (String name : plan.names().values()) {
      KeyspaceGrowth.await(node, name, progress::print);
    }
    SortedMap<Integer, Part.Keyspace> there = KeyspaceList.read(node);
    raiseRevisions(there);
    if (!merges()) {
      write(there);
      return;
    }
    for (Map.Entry<String, String> names : plan.names().entrySet()) {
      String name = names.getValue();
      var missing =
          new MissingKeys(
              writes -> node.execute(name, writes),
              retry,
              backup.chosen(),
              (key, kind, reason) -> {
                if (kind == MissingKeys.Ending.KEPT) {
                  progress.print("memdi: %s was not merged: %s".formatted(text(name, key), reason));
                  return;
                }
                count(name, 1);
                if (kind == MissingKeys.Ending.REFUSED) {
                  report(name, key, reason);
                }
              });
      backup.readKeyspace(names.getKey(), (_, shard, page) -> missing.add(shard, page));
      missing.finish();
    }
  }

  /**
   * The options that choose the same keyspaces. Without its --as, a copy would hit the original.
   */
  private String keyspaceOptions() {
    return "--keyspace "
        + plan.names().entrySet().stream()
            .map(it ->
                it.getKey().equals(it.getValue())
                    ? it.getKey()
                    : it.getKey() + " --as " + it.getValue())
            .collect(Collectors.joining(","));
  }

  /**
   * Raises the cluster's revisions above those of the backup, so that fences keep growing. Only
   * warns if the cluster refuses, since it may still take the keys.
   */
  private void raiseRevisions(SortedMap<Integer, Part.Keyspace> there)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> names : plan.names().entrySet()) {
      String name = names.getValue();
      if (KeyspaceList.firstShard(there.headMap(Keyspaces.FIRST_LEADERLESS), name).isEmpty()) {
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
    for (Map.Entry<String, String> names : plan.names().entrySet()) {
      int first =
          KeyspaceList.firstShard(there, names.getValue())
              .orElseThrow(() -> new IOException("keyspace " + names.getValue() + " was dropped"));
      for (BackupReader.ShardSummary source : backup.shardsOf(names.getKey())) {
        targets.put(
            source.shard().number(),
            new RestoredKeys(
                node,
                retry,
                Objects.requireNonNull(there.get(first)),
                first < Keyspaces.FIRST_LEADERLESS,
                backup.chosen().ttls(source.shard()),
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
      count(index.target.name(), 1);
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
        count(target.name(), 1);
      }
    }
    return new Part.Page(others, page.collections());
  }

  private void writeShards(Map<Integer, RestoredKeys> targets, IntPredicate shards) {
    try (RestoreBatches batches =
        new RestoreBatches((target, keys) -> count(target.name(), keys))) {
      backup.read(
          shards,
          (_, shard, page) -> {
            if (failure.get() != null) {
              throw new IOException("another lane has failed");
            }
            RestoredKeys target = Objects.requireNonNull(targets.get(shard.number()));
            batches.add(target, withoutIndexes(target, page));
          });
      batches.finish();
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    } catch (RuntimeException | Error e) { // a lane must not end unnoticed
      failure.compareAndSet(null, new IOException(e.toString(), e));
    }
  }

  private synchronized void count(String keyspace, int more) {
    sent += more;
    progress.update(
        "%s: %d of %s written".formatted(keyspace, written(), ProgressPrinter.keys(keys())));
  }

  private synchronized void report(String keyspace, Key key, String reason) {
    refused++;
    progress.print("memdi: %s was not restored: %s".formatted(text(keyspace, key), reason));
  }

  private static String text(String keyspace, Key key) {
    if (StoredIndex.isKey(key.bytes())) {
      return "index '%s' of keyspace %s"
          .formatted(StoredIndex.nameOf(key.bytes()).utf8(), keyspace);
    }
    int database = Database.of(key);
    return "key '%s' of keyspace %s%s"
        .formatted(key, keyspace, database == 0 ? "" : ", database " + database + ",");
  }

  private synchronized boolean hasRefusals() {
    return refused > 0;
  }

  private synchronized long written() {
    return Math.max(0, sent - refused);
  }

  private long keys() {
    return sum(tally -> tally.keys);
  }

  private long sum(ToLongFunction<KeyTally> count) {
    return plan.names().keySet().stream().map(backup::tallyOf).mapToLong(count).sum();
  }
}
