package dev.memdi.cli.backup;

import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.Subcommand;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ArchiveStores;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi restore}: writes the keys of a backup into a running cluster. */
@Command(
    name = "restore",
    description = {
      "Writes the keys of a backup into a running cluster. The cluster can have any number of nodes"
          + " and shards. It needs the keyspaces of the backup; --create-keyspaces creates those that"
          + " are missing.",
      "",
      "The whole backup is checked before the first key is written. Each key gets the TTL that it had"
          + " left when the backup was made, unless you add --keep-deadlines. A key that the cluster"
          + " refuses is named, and all others are written. An interrupted restore can be retried"
          + " with --into-existing.",
      "",
      BackupCommand.S3_HELP,
      "",
      NodeAuthentication.HELP
          + " A restore takes the roles writer and monitor, and operator to create keyspaces.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 all keys were written, 1 some or all were not, 2 the command line is wrong.",
      "",
      "  memdi restore --at http://127.0.0.1:3001 monday.backup",
      "  memdi restore s3://backups/archive --time 14:03 --keyspace default --into-existing",
      "  memdi restore --check s3://backups/shop/monday.backup",
      "  memdi restore --keyspace default --as old --create-keyspaces monday.backup"
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class RestoreCommand extends Subcommand {
  /** A restore by time loses at most the writes of these last seconds: see docs/recovery.md. */
  private static final Duration MAX_COPY_AGE = Duration.ofSeconds(15);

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
      names = "--keep-deadlines",
      description =
          "Keys and fields expire at their original times, by this machine's clock. Those that have"
              + " expired since stay expired, as tokens and locks must.")
  private boolean keepDeadlines;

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

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      split = ",",
      description = "Restore only these keyspaces (default: all of the backup).")
  private List<String> keyspaces = new ArrayList<>();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description =
          "With one --keyspace: the keyspace that gets its keys, so that old data lies beside the present data.")
  private Optional<String> as = Optional.empty();

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description =
          "SOURCE is an archive: take each keyspace's last point before this time. Give latest, or a time like "
              + TimeText.EXAMPLES
              + ". Without a zone, it is this machine's.")
  private Optional<String> time = Optional.empty();

  @Option(
      names = "--to-file",
      paramLabel = "FILE",
      description = "With --time: write the point into a new backup file, and not into a cluster.")
  private Optional<Path> toFile = Optional.empty();

  @Option(names = "--check", description = "Check the file and list what is in it. Write nothing.")
  private boolean check;

  @Parameters(
      paramLabel = "SOURCE",
      converter = NotEmpty.class,
      description =
          "What memdi backup wrote: a file, s3://BUCKET/PATH, or - for standard input. With --time, the target of memdi archive.")
  private String source = "";

  @Override
  public Integer call() throws InterruptedException {
    require(
        !check || (to.isEmpty() && at.given().isEmpty()),
        "--check reads only the file: give either a node or --check");
    require(
        engine.isEmpty() || createKeyspaces,
        "--engine needs --create-keyspaces: existing keyspaces keep theirs");
    require(as.isEmpty() || keyspaces.size() == 1, "--as needs exactly one --keyspace");
    require(
        toFile.isEmpty() || time.isPresent(), "--to-file needs --time: a backup is a file already");
    require(
        toFile.isEmpty()
            || (to.isEmpty()
                && at.given().isEmpty()
                && as.isEmpty()
                && !intoExisting
                && !createKeyspaces),
        "--to-file writes into no cluster: leave out --at, --as, --into-existing and --create-keyspaces");
    require(
        toFile.isEmpty() || !keepDeadlines,
        "the file of --to-file has the original deadlines: add --keep-deadlines when you restore it");
    Optional<Long> until = time.map(this::until);
    ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
    try (ScratchFile scratch = new ScratchFile(environment().variables())) {
      Optional<NodeClient> node =
          check || toFile.isPresent()
              ? Optional.empty()
              : Optional.of(at.nodes("--to", to).client());
      Path file =
          until.isPresent()
              ? replay(until.get(), scratch, progress)
              : BackupSource.fetch(source, environment(), scratch, progress);
      CheckedBackup backup = CheckedBackup.check(file, source, progress);
      describe(backup.summary());
      Map<String, String> names = names(backup.summary().header());
      if (intoExisting && keyspaces.isEmpty()) {
        long millis =
            until
                .map(it -> Math.min(it, System.currentTimeMillis()))
                .orElse(backup.summary().header().madeAtMillis());
        names.keySet().removeAll(outdatedCopies(backup, millis, progress));
      }
      if (node.isPresent()) {
        restore(node.get(), backup, names, progress);
      }
      return ExitCode.OK;
    } catch (IOException e) {
      progress.print("memdi: " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  /** A time in the future would restore what the user wants to undo. Its zone is often wrong. */
  private long until(String text) {
    if (List.of("latest", "now").contains(text.strip().toLowerCase(Locale.ROOT))) {
      return Long.MAX_VALUE;
    }
    ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
    try {
      long millis = TimeText.parse(text, now).toInstant().toEpochMilli();
      require(
          millis <= now.plusMinutes(1).toInstant().toEpochMilli(),
          "--time: %s is in the future. Check the zone, or give latest"
              .formatted(TimeText.format(millis, now.getZone())));
      return millis;
    } catch (DateTimeException e) {
      throw usageError("--time '%s': %s".formatted(text, e.getMessage()));
    }
  }

  /** Returns a backup file with the archive's last point before that time. */
  private Path replay(long until, ScratchFile scratch, ProgressPrinter progress)
      throws IOException {
    if (toFile.filter(Files::exists).isPresent()) {
      throw new IOException(toFile.get() + " exists: choose another name");
    }
    Path file = toFile.isPresent() ? toFile.get() : scratch.path();
    var transfer = new TransferProgress(source, "received", progress);
    try (ArchiveStore store =
        ArchiveStores.open(source, environment().variables(), transfer::retrying)) {
      new ArchiveRestore(store, until, ZoneId.systemDefault(), scratch.directory(), progress)
          .toFile(file, keyspaces);
    }
    return file;
  }

  /** The chosen keyspaces, from their names in the backup to those in the cluster. */
  private Map<String, String> names(Part.Header header) throws IOException {
    Map<String, String> names = new LinkedHashMap<>();
    for (String name : keyspaces.isEmpty() ? header.names() : keyspaces) {
      if (!header.names().contains(name)) {
        throw new IOException(
            "%s has no keyspace %s, only %s"
                .formatted(source, name, String.join(", ", header.names())));
      }
      names.put(name, as.orElse(name));
    }
    names.remove(Keyspace.REFEREE); // a salvage of release 0.3 has it, and no client can write it
    return names;
  }

  /**
   * The leaderless keyspaces that would go back further than the restore's time. An archive has
   * only a daily copy of them, which must not overwrite a keyspace that nobody has asked for.
   */
  private static Set<String> outdatedCopies(
      CheckedBackup backup, long millis, ProgressPrinter progress) {
    Set<String> outdated = new HashSet<>();
    for (Part.Keyspace keyspace : backup.summary().header().keyspaces()) {
      long copied = backup.shardsOf(keyspace.name()).getFirst().shard().madeAtMillis();
      if (keyspace.isLeaderless() && millis - copied > MAX_COPY_AGE.toMillis()) {
        outdated.add(keyspace.name());
        progress.print(
            "memdi: warning: keyspace %1$s is left out: its copy of %2$s would undo later writes. --keyspace %1$s restores it"
                .formatted(keyspace.name(), TimeText.format(copied, ZoneId.systemDefault())));
      }
    }
    return outdated;
  }

  private void restore(
      NodeClient node, CheckedBackup backup, Map<String, String> names, ProgressPrinter progress)
      throws IOException, InterruptedException {
    if (intoExisting && keyspaces.isEmpty() && names.size() > 1) {
      progress.print(
          "memdi: warning: overwriting keys in the keyspaces %s. --keyspace restores only some"
              .formatted(String.join(", ", names.keySet())));
    }
    node.useAllDatabases();
    var plan = new ClusterRestore.Plan(names, intoExisting, createKeyspaces, keepDeadlines, engine);
    long written = new ClusterRestore(node, backup, plan, progress).run();
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%s were written to %s%n", ProgressPrinter.keys(written), node.reached());
    as.ifPresent(name ->
        out.printf(
            "They are in keyspace %s. A Redis client gets there with CLIENT KEYSPACE %s%n",
            name, name));
    out.flush();
  }

  private void describe(BackupReader.Summary summary) {
    long madeAt = summary.header().madeAtMillis();
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s: complete; %s of %s, %s%n",
        toFile.map(Path::toString).orElse(source),
        ProgressPrinter.keys(summary.keys()),
        BackupText.contents(summary.header().keyspaces()),
        time.isPresent()
            ? "as of " + TimeText.format(madeAt, ZoneId.systemDefault())
            : "started at %s by the node's clock".formatted(Instant.ofEpochMilli(madeAt)));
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
