package dev.memdi.cli.salvage;

import dev.memdi.cli.client.Subcommand;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.engine.EngineException;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.replay.ScratchDirectory;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.recovery.salvage.Salvage;
import dev.memdi.recovery.salvage.SalvageReport;
import dev.memdi.recovery.salvage.SalvageRules;
import dev.memdi.recovery.salvage.Survivors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi salvage}: makes a backup from the data directories of stopped nodes. */
@Command(
    name = "salvage",
    description = {
      "Makes a backup from the data directories that are left of a cluster.",
      "",
      "Use it when a majority of the disks is lost for good. Stop the remaining nodes, and give all"
          + " their directories (memdi.node.data). It changes no file in them.",
      "",
      "The backup may lack the last acknowledged writes, and may have writes that were never"
          + " acknowledged. The command prints what may be missing."
    },
    footer = {
      "",
      "Exit codes: 0 the backup is written, 1 there is none, 2 the command line is wrong.",
      "",
      "  memdi salvage /var/lib/memdi rescued.backup",
      "  memdi restore --create-keyspaces rescued.backup"
    })
public final class SalvageCommand extends Subcommand {
  private final Survivors.Opener opener;

  @Option(
      names = "--accept-loss",
      description =
          "Write the backup although shards are missing or damaged, or transactions are incomplete.")
  private boolean acceptLoss;

  @Option(
      names = "--scratch",
      paramLabel = "DIR",
      description =
          "Where to rebuild a shard that has a storage engine or exceeds the heap. Default: beside FILE.")
  private Optional<Path> scratchParent = Optional.empty();

  @Option(names = "--overwrite", description = "Replace FILE if it exists.")
  private boolean overwrite;

  @Parameters(
      paramLabel = "DIR... FILE",
      arity = "1..*",
      hideParamSyntax = true,
      description = "The data directories, and then the backup. It appears when it is complete.")
  private List<Path> paths = List.of();

  public SalvageCommand(Survivors.Opener opener) {
    this.opener = opener;
  }

  @Override
  public Integer call() {
    if (paths.size() < 2 || Files.isDirectory(paths.getLast())) {
      throw usageError("give the data directories, and then the name of the backup file");
    }
    if (paths.getLast().toString().matches("-|s3:/.*")) {
      throw usageError("salvage writes only a file: copy that to a bucket or a pipe afterwards");
    }
    try {
      return salvage(paths.subList(0, paths.size() - 1), paths.getLast());
    } catch (AccessDeniedException e) {
      return fail("no permission for " + e.getFile());
    } catch (IOException e) {
      return fail(String.valueOf(e.getMessage()));
    } catch (OutOfMemoryError _) {
      return fail("a shard exceeds the heap. Give it more, as in MEMDI_JAVA_OPTS=-Xmx8g");
    }
  }

  private int salvage(List<Path> directories, Path file) throws IOException {
    Path target = BackupWriter.target(file);
    Path beside = Objects.requireNonNull(target.getParent());
    if (!Files.isDirectory(beside)) {
      throw new IOException(file + " is in a directory that does not exist");
    }
    if (Files.exists(target) && !overwrite) {
      throw new IOException(file + " exists; choose another name, or add --overwrite");
    }
    Path parent = scratchParent.orElse(beside);
    if (!Files.isDirectory(parent)) {
      throw new IOException("there is no directory %s for --scratch".formatted(parent));
    }
    requireOutside(file, beside, directories);
    requireOutside(parent, parent, directories);
    try (ScratchDirectory scratch = ScratchDirectory.below(parent)) {
      var _ = Zstandard.load(scratch.path());
      try (Survivors survivors = opener.open(directories, scratch.path())) {
        return write(survivors, file, scratch.path());
      } catch (EngineException e) {
        return fail(
            ("%s. The scratch directory in %s needs space for one shard's store, and for two of a"
                    + " leaderless partition. Choose another with --scratch")
                .formatted(e.getMessage(), parent));
      }
    }
  }

  private static void requireOutside(Path named, Path folder, List<Path> directories)
      throws IOException {
    for (Path directory : directories) {
      if (Files.exists(directory) && folder.toRealPath().startsWith(directory.toRealPath())) {
        throw new IOException(
            "%s is inside %s, which must stay as it is: choose another place"
                .formatted(named, directory));
      }
    }
  }

  private int write(Survivors survivors, Path file, Path scratch) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    ProgressPrinter err = new ProgressPrinter(spec.commandLine().getErr());
    try (SalvagedBackup backup = new SalvagedBackup(file, survivors, err)) {
      var spill = new ShardReplay.Spill(scratch, Runtime.getRuntime().maxMemory());
      Salvage salvage = new Salvage(survivors, SalvageRules.SOUND, spill, backup);
      if (!acceptLoss && !salvage.losses().isEmpty()) {
        return refuse(survivors, salvage.losses(), err);
      }
      long now = System.currentTimeMillis();
      SalvageReport report;
      String summary;
      try {
        backup.begin(
            salvage.keyspaces(), salvage.shardTime() == 0 ? now : salvage.shardTime(), now);
        report = salvage.run(now);
        if (!acceptLoss && !report.losses().isEmpty()) {
          return refuse(survivors, report.losses(), err);
        }
        summary = backup.finish();
      } catch (IOException e) {
        throw new IOException("can't write %s: %s".formatted(file, e.getMessage()), e);
      }
      report.found().forEach(out::println);
      out.println(summary);
      out.flush();
      report.warnings().forEach(warning -> err.print("memdi: warning: " + warning));
      report.losses().forEach(loss -> err.print("memdi: accepted loss: " + loss));
      if (salvage.hasMajorities() && report.losses().isEmpty()) {
        out.println(
            "If no directory is an older copy, the shards on disk have every write that a quorum"
                + " has acknowledged.");
      }
      out.println("The backup may have writes that were never acknowledged.");
      out.println("To restore it into a new cluster: memdi restore --create-keyspaces " + file);
      out.flush();
      return ExitCode.OK;
    }
  }

  private int refuse(Survivors survivors, List<String> losses, ProgressPrinter err) {
    survivors.warnings().forEach(warning -> err.print("memdi: warning: " + warning));
    losses.forEach(loss -> err.print("memdi: " + loss));
    return fail("add the directories of more nodes, or take what is left with --accept-loss");
  }

  private int fail(String why) {
    spec.commandLine().getErr().println("memdi: no backup was made: " + why);
    return ExitCode.SOFTWARE;
  }
}
