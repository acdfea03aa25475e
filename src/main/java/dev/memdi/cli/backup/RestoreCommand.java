package dev.memdi.cli.backup;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SizeEstimate;
import dev.memdi.cli.client.ClusterCa;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeSignIn;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code memdi restore}: writes the keys of a backup into a running cluster. */
@Command(
    name = "restore",
    description = {
      "Writes the keys of a backup into a running cluster. The cluster can have any number of nodes"
          + " and shards. It needs the keyspaces of the backup; --create-keyspaces creates those that"
          + " are missing.",
      "",
      "The whole file is checked before the first key is written. Each key gets the TTL that it had"
          + " left when the backup was made. An interrupted restore can be repeated with"
          + " --into-existing.",
      "",
      NodeSignIn.HELP
          + " A restore takes the roles writer and monitor, and operator to create keyspaces.",
      "",
      ClusterCa.HELP
    },
    footer = {
      "",
      "Exit codes: 0 all keys were written, 1 some or all were not, 2 the command line is wrong.",
      "",
      "  memdi restore --at http://127.0.0.1:3001 monday.backup",
      "  memdi restore --check monday.backup"
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class RestoreCommand implements Callable<Integer> {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The size of one request: small enough that other clients do not wait long behind it. */
  private static final int MAX_KEYS = 256;

  private static final long MAX_BYTES = 1 << 20;

  @Spec private CommandSpec spec;

  @Mixin private NodesOption at = new NodesOption();

  @Option(names = "--to", paramLabel = "URL", description = "The same as --at.")
  private Optional<String> to = Optional.empty();

  @Option(
      names = "--into-existing",
      description =
          "Restore even if the cluster has keys already. Keys that are in the backup are"
              + " overwritten, all others stay.")
  private boolean intoExisting;

  @Option(
      names = "--create-keyspaces",
      description = "Create the keyspaces that the cluster lacks, with the settings they had.")
  private boolean createKeyspaces;

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description =
          "With --create-keyspaces: the storage engine of those that are on disk, in place of the one they had: memory, rocksdb or the name of a class.")
  private Optional<String> engine = Optional.empty();

  @Option(names = "--check", description = "Check the file and list what is in it. Write nothing.")
  private boolean check;

  @Parameters(paramLabel = "FILE", description = "A file that memdi backup wrote.")
  private Path file = Path.of("");

  private final Set<String> needLeaders = new HashSet<>(); // keyspaces of the backup

  @Override
  public Integer call() throws InterruptedException {
    if (check && (to.isPresent() || at.given().isPresent())) {
      throw new ParameterException(
          spec.commandLine(), "--check reads only the file: give either a node or --check");
    }
    if (engine.isPresent() && !createKeyspaces) {
      throw new ParameterException(
          spec.commandLine(), "--engine needs --create-keyspaces: existing keyspaces keep theirs");
    }
    PrintWriter err = spec.commandLine().getErr();
    try {
      if (check) {
        read();
        return ExitCode.OK;
      }
      NodeClient node = at.nodes("--to", to).client();
      node.useAllDatabases();
      return restore(node, read(), err);
    } catch (IOException e) {
      err.println("memdi: " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /** Checks the whole file, and prints what is in it. */
  private BackupReader.Summary read() throws IOException {
    BackupReader.Summary summary =
        BackupReader.read(
            file,
            (keyspace, _, page) -> {
              if (page.needsCommands()) {
                needLeaders.add(keyspace);
              }
            });
    describe(summary);
    return summary;
  }

  private void describe(BackupReader.Summary summary) {
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s: complete; %s of %s, started at %s by the node's clock%n",
        file,
        ProgressPrinter.keys(summary.keys()),
        BackupText.contents(summary.header().keyspaces()),
        Instant.ofEpochMilli(summary.header().madeAtMillis()));
    if (check) {
      for (Part.Keyspace keyspace : summary.header().keyspaces()) {
        if (!keyspace.settings().isEmpty()) {
          out.printf(
              "  keyspace %s: %s%n",
              keyspace.name(),
              keyspace.settings().entrySet().stream()
                  .map(Object::toString)
                  .collect(Collectors.joining(" ")));
        }
      }
      for (BackupReader.ShardSummary shard : summary.shards()) {
        out.printf(
            "  %s: %s, revision %d%n",
            BackupText.part(summary.header().keyspaces(), shard.shard().number()),
            ProgressPrinter.keys(shard.keys()),
            shard.shard().revision());
      }
    }
    out.flush();
  }

  private int restore(NodeClient node, BackupReader.Summary summary, PrintWriter err)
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
    PrintWriter out = spec.commandLine().getOut();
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
