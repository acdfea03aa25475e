package dev.memdi.cli.backup;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import picocli.CommandLine.ExitCode;

/** Writes a checked backup file into a cluster. */
final class ClusterRestore {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The size of one request: small enough that other clients do not wait long behind it. */
  private static final int MAX_KEYS = 256;

  private static final long MAX_BYTES = 1 << 20;

  private final Path file;
  private final Set<String> needLeaders;
  private final boolean intoExisting;
  private final boolean createKeyspaces;
  private final Optional<String> engine;

  ClusterRestore(
      Path file,
      Set<String> needLeaders,
      boolean intoExisting,
      boolean createKeyspaces,
      Optional<String> engine) {
    this.file = file;
    this.needLeaders = needLeaders;
    this.intoExisting = intoExisting;
    this.createKeyspaces = createKeyspaces;
    this.engine = engine;
  }

  int restore(NodeClient node, BackupReader.Summary summary, PrintWriter out, PrintWriter err)
      throws InterruptedException {
    Run run = new Run(node, summary.keys(), new ProgressPrinter(err));
    try {
      SortedMap<Integer, Part.Keyspace> there = KeyspaceList.read(node);
      List<String> names = there.values().stream().map(Part.Keyspace::name).toList();
      List<Part.Keyspace> missing =
          summary.header().keyspaces().stream().filter(it -> !names.contains(it.name())).toList();
      boolean known = missing.stream().noneMatch(keyspace -> keyspace.settings().isEmpty());
      if (!missing.isEmpty() && !(createKeyspaces && known)) {
        err.printf(
            "memdi: %s has no keyspace %s: nothing was written. Create it with memdi keyspace"
                + " create%s%n",
            node.reached(),
            missing.stream().map(Part.Keyspace::name).collect(Collectors.joining(", ")),
            known ? ", or add --create-keyspaces" : "; the backup does not have its settings");
        return ExitCode.SOFTWARE;
      }
      for (Part.Keyspace keyspace : there.tailMap(Keyspaces.FIRST_LEADERLESS).values()) {
        if (needLeaders.contains(keyspace.name())) {
          err.printf(
              "memdi: the leaderless keyspace %s can't hold the backup's lists, sorted sets, streams or TTLs of fields: nothing was written. Give it leaders%n",
              keyspace.name());
          return ExitCode.SOFTWARE;
        }
      }
      long present = 0;
      for (Map.Entry<Integer, Part.Keyspace> keyspace : there.entrySet()) {
        String name = keyspace.getValue().name();
        if (summary.header().names().contains(name)) {
          present += KeyspaceList.count(node, name, keyspace.getKey());
        }
      }
      if (present > 0 && !intoExisting) {
        err.printf(
            "memdi: %s has %s already: nothing was written. To overwrite those that are in the"
                + " backup, add --into-existing%n",
            node.reached(), ProgressPrinter.keys(present));
        return ExitCode.SOFTWARE;
      }
      for (Part.Keyspace keyspace : missing) {
        Part.Keyspace wanted =
            engine.map(name -> KeyspaceList.withEngine(keyspace, name)).orElse(keyspace);
        KeyspaceList.create(node, wanted, new Retry(PATIENCE));
      }
      raiseRevisions(node, summary, new Retry(PATIENCE), err);
      run.all();
    } catch (IOException e) {
      err.printf(
          "memdi: %d of %s were written to %s, then: %s%n",
          run.written, ProgressPrinter.keys(summary.keys()), node.reached(), NodeUrl.reason(e));
      if (run.written > 0) {
        err.println("memdi: run it again with --into-existing to write all of them");
      }
      return ExitCode.SOFTWARE;
    }
    out.printf("%s were written to %s%n", ProgressPrinter.keys(run.written), node.reached());
    out.flush();
    return ExitCode.OK;
  }

  /** One restore. */
  private final class Run {
    private final NodeClient node;
    private final RestoredKeys restored;
    private final Set<String> withContexts = new HashSet<>(); // keyspaces
    private final long keys;
    private final ProgressPrinter progress;
    private final Retry retry = new Retry(PATIENCE);
    private long written;

    Run(NodeClient node, long keys, ProgressPrinter progress) {
      this.node = node;
      this.restored = new RestoredKeys(node);
      this.keys = keys;
      this.progress = progress;
    }

    void all() throws IOException {
      for (Part.Keyspace keyspace : KeyspaceList.read(node).values()) {
        if (KeyspaceList.wantsContexts(keyspace)) {
          withContexts.add(keyspace.name());
        }
      }
      BackupReader.read(file, this::write);
    }

    private void write(String keyspace, int shard, Part.Page page) throws IOException {
      List<Result.Entry> burst = new ArrayList<>();
      long bytes = 0;
      for (Result.Entry entry : page.entries()) {
        long size = SizeEstimate.of(entry);
        if (burst.size() == MAX_KEYS || (!burst.isEmpty() && bytes + size > MAX_BYTES)) {
          write(keyspace, burst, page.collections());
          burst.clear();
          bytes = 0;
        }
        burst.add(entry);
        bytes += size;
      }
      write(keyspace, burst, page.collections());
      progress.update(
          "%s: %d of %s written".formatted(keyspace, written, ProgressPrinter.keys(keys)));
    }

    private void write(String keyspace, List<Result.Entry> burst, boolean collections)
        throws IOException {
      try {
        retry.run(() -> {
          if (collections) {
            restored.setCollections(keyspace, burst);
          } else if (withContexts.contains(keyspace)) {
            restored.replace(keyspace, burst);
          } else {
            restored.set(keyspace, burst);
          }
        });
        written += new Part.Page(burst, collections).keys();
      } catch (NodeClient.RefusedException e) {
        if (!e.isSizeRelated() || burst.size() == 1) {
          throw new IOException(burst.getFirst().key() + ": " + e.getMessage(), e);
        }
        int half = burst.size() / 2; // this node has smaller limits
        write(keyspace, burst.subList(0, half), collections);
        write(keyspace, burst.subList(half, burst.size()), collections);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  /**
   * Raises the cluster's revisions above those of the backup, so that fences keep growing. Only
   * warns if the cluster refuses: earlier releases can't do it, and still take the keys.
   */
  private static void raiseRevisions(
      NodeClient node, BackupReader.Summary backup, Retry retry, PrintWriter err)
      throws IOException, InterruptedException {
    for (Part.Keyspace keyspace :
        KeyspaceList.read(node).headMap(Keyspaces.FIRST_LEADERLESS).values()) {
      String name = keyspace.name();
      if (!backup.header().names().contains(name)) {
        continue;
      }
      String target = "/revisions?timeout=15s&keyspace=" + name + "&above=" + floor(backup, name);
      try {
        retry.run(() -> node.send("POST", target, ""));
      } catch (NodeClient.RefusedException e) {
        if (e.isTransient()) {
          throw e;
        }
        err.printf(
            "memdi: warning: revisions and fences of keyspace %s may be lower than before the backup: %s%n",
            name, e.getMessage());
      }
    }
  }

  /**
   * The highest revision of all shards, since keys may belong to other shards now. The time of the
   * backup also covers the writes that followed it under the same leaders.
   */
  private static long floor(BackupReader.Summary backup, String keyspace) {
    return backup.shards().stream()
        .map(BackupReader.ShardSummary::shard)
        .filter(shard -> backup.header().keyspaceOf(shard.number()).equals(keyspace))
        .mapToLong(
            shard -> Math.max(shard.revision(), Revision.floorAt(shard.madeAtMillis()).index()))
        .max()
        .orElse(0);
  }
}
