package dev.memdi.cli.server;

import dev.memdi.cli.client.CommandGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi log}: inspects the data of a node on disk. */
@Command(name = "log", description = "Inspects the data that a node keeps on disk.")
public final class LogCommand extends CommandGroup {
  /** Reads a data directory, and prints its contents and any damage. */
  public interface Inspect {
    /**
     * Inspects one directory.
     *
     * @param records whether to print each record
     * @return whether nothing is wrong
     */
    boolean inspect(Path directory, boolean records, PrintWriter out) throws IOException;
  }

  private final Inspect inspect;

  public LogCommand(Inspect inspect) {
    this.inspect = inspect;
  }

  @Command(
      name = "inspect",
      description = {
        "Lists what a node has on disk, and checks it for damage.",
        "",
        "Reads the journal and the snapshots in a directory (memdi.node.data) and verifies all"
            + " checksums. For each error it prints the file and the byte offset. It changes"
            + " nothing, and can be used while a node runs on the directory.",
        "",
        "Exit codes: 0 nothing is wrong, 1 there is damage, or nothing to read."
      },
      mixinStandardHelpOptions = true)
  int inspect(
      @Parameters(paramLabel = "DIR", description = "The node's data directory.") Path directory,
      @Option(names = "--records", description = "Print every record and its contents.")
          boolean records) {
    PrintWriter out = spec.commandLine().getOut();
    try {
      boolean sound = inspect.inspect(directory, records, out);
      out.flush();
      return sound ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (IOException e) {
      out.flush();
      spec.commandLine().getErr().println("memdi: " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }
}
