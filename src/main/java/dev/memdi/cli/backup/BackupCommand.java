package dev.memdi.cli.backup;

import dev.memdi.cli.client.ClusterCa;
import dev.memdi.cli.client.NodeSignIn;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code memdi backup}: copies the keys of a running cluster into a file. */
@Command(
    name = "backup",
    description = {
      "Copies all keys of a running cluster into a file, with their values and TTLs. The cluster"
          + " keeps serving.",
      "",
      "The file holds each keyspace with leaders at one point in time. Its requests pause for a"
          + " moment when its copy begins. If its shards can't pause together, they are copied in"
          + " turn, and the command warns.",
      "",
      NodeSignIn.HELP + " A backup takes the role operator.",
      "",
      ClusterCa.HELP
    },
    footer = {
      "",
      "Exit codes: 0 the backup is complete, 1 there is none, 2 the command line is wrong.",
      "",
      "  memdi backup --at http://127.0.0.1:3001 monday.backup"
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class BackupCommand implements Callable<Integer> {
  private final Duration pause;

  @Spec private CommandSpec spec;

  @Mixin private NodesOption at = new NodesOption();

  @Option(names = "--from", paramLabel = "URL", description = "The same as --at.")
  private Optional<String> from = Optional.empty();

  @Option(
      names = "--overwrite",
      description = "Replace FILE if it exists. For a symbolic link, replace its target.")
  private boolean overwrite;

  @Parameters(paramLabel = "FILE", description = "The backup. It appears when it is complete.")
  private Path file = Path.of("");

  public BackupCommand() {
    this(Duration.ofSeconds(1));
  }

  /**
   * @param pause between two attempts
   */
  BackupCommand(Duration pause) {
    this.pause = pause;
  }

  @Override
  public Integer call() throws InterruptedException {
    NodesOption.Nodes nodes = at.nodes("--from", from);
    PrintWriter err = spec.commandLine().getErr();
    try {
      if (Files.exists(BackupWriter.target(file)) && !overwrite) {
        throw new IOException(file + " exists; choose another name, or add --overwrite");
      }
      ProgressPrinter progress = new ProgressPrinter(err);
      report(BackupDownload.run(nodes.client(), _ -> true, file, progress, pause), progress);
      return ExitCode.OK;
    } catch (IOException e) {
      err.println("memdi: no backup was made of " + nodes + ": " + NodeUrl.reason(e));
      return ExitCode.SOFTWARE;
    }
  }

  private void report(BackupDownload.Downloaded backup, ProgressPrinter progress) {
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s: %s of %s, %s, started at %s by the node's clock%n",
        file,
        ProgressPrinter.keys(backup.keys()),
        BackupText.contents(backup.keyspaces()),
        ProgressPrinter.bytes(backup.bytes()),
        backup.begun());
    out.flush();
    for (String name : backup.copiedInTurn()) {
      progress.print(
          "memdi: warning: keyspace "
              + name
              + " is not from one point in time. Its shards are from different moments, so the"
              + " backup may have a part of a transaction");
    }
  }
}
