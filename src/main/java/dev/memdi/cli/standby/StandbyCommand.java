package dev.memdi.cli.standby;

import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.archive.ArchiveMetrics;
import dev.memdi.cli.archive.ArchiverLog;
import dev.memdi.cli.backup.ScratchFile;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.migration.ImportException;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.ArchivedSetups;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ArchiveStores;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code memdi standby}: keeps a second cluster at the last point of an archive, or promotes it.
 */
@Command(
    name = "standby",
    description = {
      "Keeps a cluster at the last point of another one's archive, until it is stopped or the cluster is"
          + " promoted. Meanwhile the cluster serves reads, and refuses writes.",
      "",
      "It follows keys, functions, indexes, users and settings. This command holds a copy of all keys,"
          + " in its heap or in TMPDIR.",
      "",
      NodeAuthentication.HELP
          + " The command takes the role admin, and never changes its own user.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 the cluster is promoted, 1 the command can't continue, 2 the command line is wrong.",
      "",
      "  memdi standby s3://bucket/shop --at http://far:3001",
      "  memdi standby s3://bucket/shop --at http://far:3001 --promote --accept-loss"
    },
    abbreviateSynopsis = true)
public final class StandbyCommand extends RemoteCommand {
  private static final long POLL_MILLIS = 200;
  private static final long RETRY_MILLIS = 1_000;

  @Option(
      names = "--promote",
      description =
          "Write the last point, and let clients write. The source must be frozen at that point.")
  private boolean promote;

  @Option(
      names = "--accept-loss",
      description = "With --promote: the source is lost, with the writes after its last point.")
  private boolean acceptLoss;

  @Option(
      names = "--replace",
      paramLabel = "FILE",
      description =
          "Make a frozen cluster with keys a standby. Its keys that the archive lacks, or has with other contents, are first saved in this new backup.")
  private Optional<Path> replace = Optional.empty();

  @Option(
      names = "--open",
      description = "Let a cluster that needs no password follow one that needs them.")
  private boolean open;

  @Option(
      names = "--metrics",
      paramLabel = "ADDRESS",
      description = "Serve the lag at /metrics, on a port of 127.0.0.1 or on HOST:PORT.")
  private Optional<String> metrics = Optional.empty();

  @Parameters(
      paramLabel = "ARCHIVE",
      converter = NotEmpty.class,
      description = "A directory, or s3://BUCKET/PREFIX.")
  private String archive = "";

  @Override
  public Integer call() throws InterruptedException {
    require(promote || !acceptLoss, "--accept-loss needs --promote");
    require(
        !promote || (replace.isEmpty() && metrics.isEmpty()),
        "with --promote, leave out --replace and --metrics");
    Optional<InetSocketAddress> address =
        metrics.map(it -> ArchiveMetrics.address(it, this::usageError));
    Map<String, String> environment = environment().variables();
    ArchiverLog log = new ArchiverLog(spec.commandLine().getOut());
    ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
    try (ArchiveStore store =
            ArchiveStores.open(
                archive,
                environment,
                e -> progress.print("memdi: trying again: " + e.getMessage()));
        ScratchFile scratch = new ScratchFile(environment)) {
      Zstandard.loadBeside(scratch.parent().resolve("archive"));
      Zstandard.require("an archive");
      NodeClient node = at.nodes().client();
      node.useAllDatabases();
      node.writeAsStandby(true);
      String run = UUID.randomUUID().toString();
      var context =
          new StandbyContext(
              store, node, run, clusterOf(store), open, scratch.directory(), log, progress);
      if (promote) {
        new Promotion(context, acceptLoss).run();
      } else {
        follow(context, address);
      }
      return ExitCode.OK;
    } catch (StandbyContext.EndedException e) {
      progress.print("memdi: " + e.getMessage());
      return e.isPromoted ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (IOException | ImportException e) {
      progress.print("memdi: " + NodeUrl.reason(e));
      return ExitCode.SOFTWARE;
    }
  }

  private static String clusterOf(ArchiveStore store) throws IOException {
    String known = SetupJson.parse(new ArchivedSetups(store).at(Long.MAX_VALUE)).cluster();
    return !known.isEmpty()
        ? known
        : KeyspaceArchive.list(store, Keyspace.DEFAULT, ArchiveRules.SOUND)
            .cluster()
            .orElseThrow(() ->
                new IOException(
                    store.locate("") + " has no archive: start memdi archive at the source"));
  }

  private void follow(StandbyContext context, Optional<InetSocketAddress> address)
      throws IOException, InterruptedException {
    try (Standby standby = new Standby(context);
        var _ = address.isEmpty() ? null : ArchiveMetrics.serve(address.get(), standby::metrics)) {
      standby.begin(replace);
      context.print(
          "%s is a standby of %s".formatted(context.node().reached(), context.store().locate("")));
      while (true) {
        Thread.sleep(standby.follow(_ -> true) ? POLL_MILLIS : RETRY_MILLIS);
      }
    }
  }
}
