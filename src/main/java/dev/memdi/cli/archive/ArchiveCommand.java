package dev.memdi.cli.archive;

import dev.memdi.api.Bytes;
import dev.memdi.cli.backup.ScratchFile;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.config.Durations;
import dev.memdi.durable.compression.Zstandard;
import dev.memdi.recovery.archive.ArchivePolicy;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ArchiveStores;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi archive}: keeps a continuous backup, or shows what it can restore. */
@Command(
    name = "archive",
    description = {
      "Keeps a continuous backup of a cluster in a directory or in S3, until it is stopped. memdi"
          + " restore --time brings back any moment of it.",
      "",
      "Each point has only whole transactions. Its keyspace pauses for a moment, as for a backup."
          + " Leaderless keyspaces get a daily copy.",
      "",
      NodeAuthentication.HELP
          + " The archiver takes the role operator. It stores the users only for an admin.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 nothing is wrong, 1 the archiver can't continue or the archive has a fault, 2"
          + " the command line is wrong.",
      "",
      "  memdi archive s3://bucket/shop --keep 7d",
      "  memdi archive --list s3://bucket/shop",
      "  memdi archive --changes s3://bucket/shop --key order:17"
    },
    abbreviateSynopsis = true)
public final class ArchiveCommand extends RemoteCommand {
  private static final Duration SHORTEST = Duration.ofMillis(100);

  /** Some backup tools read {@code 6m} as months. From this number on, minutes are more likely. */
  private static final Duration SHORTEST_BARE_MINUTES = Duration.ofMinutes(30);

  private static final Duration USUAL_KEEP = Duration.ofDays(1);

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description = "The time between two points, while there are writes (default: 10s).")
  private String every = "10s";

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      description =
          "How long points are kept, such as 12h, 2w or 6mo (default: 7d). The newest one always stays.")
  private String keep = "7d";

  @Option(
      names = "--metrics",
      paramLabel = "ADDRESS",
      description = "Serve the archive's age at /metrics, on a port of 127.0.0.1 or on HOST:PORT.")
  private Optional<String> metrics = Optional.empty();

  @Option(names = "--list", description = "Show the times that can be restored.")
  private boolean list;

  @Option(
      names = "--verify",
      description = "Read all objects and rebuild each point, to prove that they can be restored.")
  private boolean verify;

  @Option(names = "--points", description = "With --list or --verify: one line for each point.")
  private boolean points;

  @Option(
      names = "--changes",
      description =
          "List flushes and mass deletions, with the times for memdi restore --time that undo them.")
  private boolean changes;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "With --changes: list the changes of this key.")
  private Optional<String> key = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "With --changes: where to begin (default: 24h ago).")
  private String since = "24h ago";

  @Parameters(paramLabel = "TARGET", description = "A directory, or s3://BUCKET/PREFIX.")
  private String target = "";

  @Override
  public Integer call() throws InterruptedException {
    checkOptions();
    var policy = ArchivePolicy.of(duration("--every", every), keep());
    Optional<InetSocketAddress> address =
        metrics.map(it -> ArchiveMetrics.address(it, this::usageError));
    Map<String, String> environment = environment().variables();
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    ProgressPrinter progress = new ProgressPrinter(err);
    Consumer<IOException> onRetry = e -> progress.print("memdi: trying again: " + e.getMessage());
    try (ArchiveStore store = ArchiveStores.open(target, environment, onRetry);
        ScratchFile scratch = new ScratchFile(environment)) {
      ArchiveReport report = new ArchiveReport(store, points, out, err);
      if (list && !verify) {
        return report.list() ? ExitCode.OK : ExitCode.SOFTWARE;
      }
      Zstandard.loadBeside(scratch.parent().resolve("archive"));
      Zstandard.require("an archive");
      if (changes) {
        Optional<Bytes> name = key.map(it -> Bytes.wrap(TerminalText.encode(it)));
        report.changes(since(), name, scratch.directory());
        return ExitCode.OK;
      } else if (verify) {
        return report.verify(scratch.directory()) ? ExitCode.OK : ExitCode.SOFTWARE;
      }
      try (var context =
          new ArchiverContext(at.nodes(), store, policy, scratch.parent(), new ArchiverLog(out))) {
        throw run(context, address);
      }
    } catch (IOException | ArchiverContext.FatalException e) {
      err.println("memdi: " + e.getMessage());
      return ExitCode.SOFTWARE;
    } finally {
      out.flush();
    }
  }

  /** Archives until that is no longer possible, and returns why. */
  private IOException run(ArchiverContext context, Optional<InetSocketAddress> address)
      throws IOException, InterruptedException {
    Archiver archiver = new Archiver(context);
    try (var _ =
        address.isEmpty() ? null : ArchiveMetrics.serve(address.get(), archiver::metrics)) {
      context.log.print(
          "archiving %s to %s: a point every %s, kept for %s"
              .formatted(
                  context.nodes,
                  context.store.locate(""),
                  Durations.inWords(context.policy.every()),
                  Durations.inWords(context.policy.keep())));
      warning(context.policy).ifPresent(it -> context.log.print("warning: " + it));
      archiver.start();
      Throwable failure = context.failure.get();
      if (failure instanceof IOException || failure instanceof ArchiverContext.FatalException) {
        return new IOException(failure.getMessage(), failure);
      }
      throw new IllegalStateException(failure);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private void checkOptions() {
    if (target.isBlank() || target.equals("-")) {
      throw usageError("TARGET must be a directory, or s3://BUCKET/PREFIX");
    }
    require(!points || list || verify, "--points needs --list or --verify");
    for (String option : List.of("--every", "--keep", "--metrics")) {
      require(
          !(list || verify || changes) || !has(option),
          option + " is for the archiver: leave it out with --list, --verify or --changes");
    }
    require(changes || !(has("--key") || has("--since")), "--key and --since need --changes");
    require(!changes || !(list || verify), "give only one of --list, --verify and --changes");
  }

  private boolean has(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private Instant since() {
    try {
      return TimeText.parse(since, ZonedDateTime.now(ZoneId.systemDefault())).toInstant();
    } catch (DateTimeException e) {
      throw usageError("--since '%s': %s".formatted(since, e.getMessage()));
    }
  }

  static Optional<String> warning(ArchivePolicy policy) {
    String keep = Durations.inWords(policy.keep());
    if (policy.every().compareTo(policy.keep()) >= 0) {
      return Optional.of(
          "--every is not shorter than --keep (%s). Are they swapped?".formatted(keep));
    }
    return policy.keep().compareTo(USUAL_KEEP) < 0
        ? Optional.of("points that are older than %s will be deleted (--keep)".formatted(keep))
        : Optional.empty();
  }

  private Duration keep() {
    Duration duration = duration("--keep", keep);
    if (keep.matches("[\\d.]+ ?y(ears?)?[ ,]*[\\d.]+ ?m ?")
        || (keep.matches("[\\d.]+ ?m ?") && duration.compareTo(SHORTEST_BARE_MINUTES) < 0)) {
      throw usageError(
          "--keep: '%1$s' may mean minutes or months: write %2$smin or %2$smo"
              .formatted(keep, keep.replaceFirst(" ?m ?$", "")));
    }
    return duration;
  }

  private Duration duration(String option, String text) {
    return Durations.parse(text, ChronoUnit.YEARS)
        .filter(it -> it.compareTo(SHORTEST) >= 0)
        .orElseThrow(() ->
            usageError(
                "%s: '%s' is no duration of 100ms or more, such as 10s, 30min, 7d, 2w, 6mo or 1y"
                    .formatted(option, text)));
  }
}
