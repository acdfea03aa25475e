package dev.memdi.cli.backup;

import dev.memdi.cli.client.ClusterCa;
import dev.memdi.cli.client.CommandEnvironment;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeSignIn;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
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
  private String source = "";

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
    try (ScratchFile scratch = new ScratchFile(CommandEnvironment.of(spec).variables())) {
      if (check) {
        read(localFile(scratch));
        return ExitCode.OK;
      }
      NodeClient node = at.nodes("--to", to).client();
      node.useAllDatabases();
      Path file = localFile(scratch);
      return new ClusterRestore(file, needLeaders, intoExisting, createKeyspaces, engine)
          .restore(node, read(file), spec.commandLine().getOut(), err);
    } catch (IOException e) {
      err.println("memdi: " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /**
   * Returns the backup as a file of this machine. Any other source is copied to {@code scratch}.
   */
  private Path localFile(ScratchFile scratch) throws IOException, InterruptedException {
    return Path.of(source);
  }

  /** Checks the whole file, and prints what is in it. */
  private BackupReader.Summary read(Path file) throws IOException {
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
        source,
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
}
