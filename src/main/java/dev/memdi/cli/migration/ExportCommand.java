package dev.memdi.cli.migration;

import dev.memdi.api.ByteSize;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.types.DataTypes;
import dev.memdi.config.DurableFile;
import dev.memdi.rdb.RdbWriter;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi export}: writes a keyspace into an RDB file. */
@Command(
    name = "export",
    description = {
      "Writes the keys and functions of a keyspace into an RDB file, which Redis loads. The cluster keeps serving. The file holds a keyspace with leaders at one point in time.",
      "",
      NodeAuthentication.HELP + " An export takes the role operator.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 the file is complete, 1 there is none, 2 the command line is wrong.",
      "",
      "  memdi export dump.rdb"
    })
public final class ExportCommand extends RemoteCommand {
  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace to export (default: default).")
  private String keyspace = Keyspace.DEFAULT;

  @Option(names = "--overwrite", description = "Replace FILE if it exists.")
  private boolean overwrite;

  @Option(names = "--valkey", description = "Write TTLs of fields for Valkey 9, not for Redis 7.4.")
  private boolean valkey;

  @Option(
      names = UnsupportedKeys.OPTION,
      description = "Leave out the keys of types that Redis cannot read.")
  private boolean skipUnsupported;

  @Parameters(paramLabel = "FILE", description = "The RDB file. It appears when it is complete.")
  private Path file = Path.of("");

  private long keys;
  private int version;
  private boolean isReading; // else an error is one of the file

  @Override
  public Integer call() {
    NodesOption.Nodes nodes = at.nodes();
    ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
    try {
      Path whole = BackupWriter.target(file);
      if (Files.exists(whole) && !overwrite) {
        throw new IOException(file + " exists; choose another name, or add --overwrite");
      }
      Path directory = whole.resolveSibling("");
      if (!Files.isDirectory(directory)) {
        throw new IOException(file + " is in a directory that does not exist");
      }
      RemoteKeyspace source = RemoteKeyspace.find(nodes.client(), keyspace);
      Path partial = Files.createTempFile(directory, "." + whole.getFileName() + ".", ".partial");
      partial.toFile().deleteOnExit(); // if the process is stopped
      try {
        source.retry(() -> write(source.current(), partial, progress));
        Files.move(partial, whole, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(partial);
      }
      DurableFile.forceName(whole);
      String server =
          switch (version) {
            case 9 -> "Redis 6";
            case 10, 11 -> version == 10 ? "Redis 7.0" : "Redis 7.2";
            default -> valkey ? "Valkey 9" : "Redis 7.4";
          };
      spec.commandLine()
          .getOut()
          .printf(
              "%s: %s, %s, for %s or later%n",
              file, ProgressPrinter.keys(keys), ByteSize.text(Files.size(whole)), server)
          .flush();
      return ExitCode.OK;
    } catch (IOException | ImportException e) {
      progress.print("memdi: nothing was exported from " + nodes + ": " + NodeUrl.reason(e));
      return ExitCode.SOFTWARE;
    }
  }

  private void write(RemoteKeyspace source, Path partial, ProgressPrinter progress)
      throws IOException {
    keys = 0;
    Set<Bytes> indexes = new TreeSet<>();
    Set<String> types = new TreeSet<>();
    UnsupportedKeys unsupported = new UnsupportedKeys(skipUnsupported, progress);
    isReading = false;
    try (RdbWriter out = new RdbWriter(partial, valkey)) {
      CopyTranslator translator = new CopyTranslator(out);
      isReading = true;
      source.read((_, millis, entry, part) -> {
        isReading = false;
        Optional<String> type =
            part == null ? Optional.empty() : DataTypes.of(part.type()).unexportableName();
        if (part != null && type.isPresent()) {
          if (part.first()) {
            types.add(type.get());
            unsupported.add(ImportProblems.key(entry.key()));
          }
        } else if (StoredIndex.isKey(entry.key().bytes())) {
          indexes.add(StoredIndex.nameOf(entry.key().bytes()));
        } else if (translator.add(millis, entry, part) && ++keys % 1024 == 0) {
          progress.update("exporting: " + ProgressPrinter.keys(keys));
        }
        isReading = true;
      });
      isReading = false;
      translator.endKey();
      unsupported.report("Redis cannot read memdi's " + String.join(" and ", types));
      if (!indexes.isEmpty()) {
        progress.print(
            "memdi: warning: the file lacks these search indexes, so create them in Redis: "
                + indexes);
      }
      version = out.finish();
    } catch (IOException e) {
      if (isReading) {
        throw e;
      }
      throw new ImportException("cannot write %s: %s".formatted(file, e.getMessage()));
    }
  }
}
