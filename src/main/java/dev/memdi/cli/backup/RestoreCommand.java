package dev.memdi.cli.backup;

import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.backup.RestorePlan.Existing;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.TimeText;
import dev.memdi.command.scan.Glob;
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
      "Before the first key is written, the whole backup is checked, and whether its keys fit. Keys keep"
          + " their deadlines. An unused cluster also gets the settings, quotas and users. A key that"
          + " the cluster refuses is named, and all others are written. An interrupted restore can be"
          + " retried with --into-existing.",
      "",
      BackupCommand.S3_HELP,
      "",
      NodeAuthentication.HELP
          + " A restore takes the roles writer and monitor, operator for keyspaces and settings, and admin for users.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 all keys were written, 1 some or all were not, 2 the command line is wrong.",
      "",
      "  memdi restore --at http://127.0.0.1:3001 monday.backup",
      "  memdi restore archive --time 14:03 --keyspace default --into-existing",
      "  memdi restore archive --time 14:03 --match 'session:*' --only-missing",
      "  memdi restore --check s3://backups/shop/monday.backup",
      "  memdi restore --keyspace default --as old --create-keyspaces monday.backup"
    },
    abbreviateSynopsis = true)
public final class RestoreCommand extends RemoteCommand {
  /** A restore by time loses at most the writes of these last seconds: see docs/recovery.md. */
  private static final Duration MAX_COPY_AGE = Duration.ofSeconds(15);

  @Option(names = "--to", paramLabel = "URL", description = "The same as --at.")
  private Optional<String> to = Optional.empty();

  @Option(
      names = "--into-existing",
      description =
          "Restore even if the cluster has keys already. Keys that are in the backup are"
              + " overwritten, all others stay.")
  private boolean intoExisting;

  @Option(
      names = "--only-missing",
      description =
          "Add absent keys, and absent elements of hashes, sets and sorted sets. Overwrite nothing, and list the keys that can't be merged.")
  private boolean onlyMissing;

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Restore only the keys that match, as in KEYS. It may be repeated.")
  private List<String> patterns = new ArrayList<>();

  @Option(
      names = "--restart-ttls",
      description =
          "Give keys and fields the TTLs that they had left, so that expired ones return: tokens and locks too.")
  private boolean restartTtls;

  @Option(
      names = "--keep-deadlines",
      description = "The opposite of --restart-ttls, and the default.")
  private boolean keepDeadlines;

  @Option(
      names = "--open",
      description =
          "Restore the keys of a cluster with passwords into one that needs none, and leave it open.")
  private boolean open;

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
          "SOURCE is an archive: take the state just before this time. Give latest, or a time like "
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
    checkOptions();
    Optional<Instant> until = time.map(this::until);
    var choice =
        new CheckedBackup.Choice(
            patterns.stream().map(it -> Glob.of(Bytes.wrap(TerminalText.encode(it)))).toList(),
            restartTtls);
    ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
    try (ScratchFile scratch = new ScratchFile(environment().variables())) {
      Optional<NodeClient> node =
          check || toFile.isPresent()
              ? Optional.empty()
              : Optional.of(at.nodes("--to", to).client());
      Path file =
          until.isPresent()
              ? replay(until.get(), choice, scratch, progress)
              : BackupSource.fetch(source, environment(), scratch, progress);
      CheckedBackup backup = CheckedBackup.check(file, source, choice, progress);
      describe(backup.summary());
      Map<String, String> names = names(backup.summary().header());
      if (onlyMissing && keyspaces.isEmpty()) {
        names.keySet().removeAll(leaderless(backup.summary().header(), progress));
      } else if (intoExisting && keyspaces.isEmpty()) {
        long millis =
            until
                .map(it -> Math.min(it.toEpochMilli(), System.currentTimeMillis()))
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

  private void checkOptions() {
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
                && !onlyMissing
                && !createKeyspaces),
        "--to-file writes into no cluster: leave out --at, --as, --into-existing, --only-missing and --create-keyspaces");
    require(
        toFile.isEmpty() || !restartTtls,
        "the file of --to-file has the original deadlines: add --restart-ttls when you restore it");
    require(!restartTtls || !keepDeadlines, "give either --restart-ttls or --keep-deadlines");
    require(
        !onlyMissing || !intoExisting,
        "--into-existing overwrites, and --only-missing does not: give one");
  }

  /** A time in the future would restore what the user wants to undo. Its zone is often wrong. */
  private Instant until(String text) {
    if (List.of("latest", "now").contains(text.strip().toLowerCase(Locale.ROOT))) {
      return Instant.ofEpochMilli(Long.MAX_VALUE);
    }
    ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
    try {
      Instant moment = TimeText.parse(text, now).toInstant();
      require(
          !moment.isAfter(now.plusMinutes(1).toInstant()),
          "--time: %s is in the future. Check the zone, or give latest"
              .formatted(TimeText.format(moment, now.getZone())));
      return moment;
    } catch (DateTimeException e) {
      throw usageError("--time '%s': %s".formatted(text, e.getMessage()));
    }
  }

  /** Returns a backup file with the archive's state before that time. */
  private Path replay(
      Instant until, CheckedBackup.Choice choice, ScratchFile scratch, ProgressPrinter progress)
      throws IOException {
    if (toFile.filter(Files::exists).isPresent()) {
      throw new IOException(toFile.get() + " exists: choose another name");
    }
    Path file = toFile.isPresent() ? toFile.get() : scratch.path();
    var transfer = new TransferProgress(source, "received", progress);
    try (ArchiveStore store =
        ArchiveStores.open(source, environment().variables(), transfer::retrying)) {
      new ArchiveRestore(
              store, until, choice::of, ZoneId.systemDefault(), scratch.directory(), progress)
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

  private static List<String> leaderless(Part.Header header, ProgressPrinter progress) {
    List<String> names =
        header.keyspaces().stream()
            .filter(Part.Keyspace::isLeaderless)
            .map(Part.Keyspace::name)
            .toList();
    names.forEach(name ->
        progress.print(
            "memdi: warning: keyspace %s is left out: --only-missing needs leaders"
                .formatted(name)));
    return names;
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
    var existing =
        onlyMissing ? Existing.MERGED : intoExisting ? Existing.OVERWRITTEN : Existing.REFUSED;
    var plan = new RestorePlan(names, existing, createKeyspaces, open, engine);
    long expired = names.keySet().stream().mapToLong(it -> backup.tallyOf(it).expired).sum();
    if (expired > 0) {
      progress.print(
          "%s expired since then; --restart-ttls would bring them back"
              .formatted(ProgressPrinter.keys(expired)));
    }
    if (!patterns.isEmpty()
        && names.keySet().stream().allMatch(it -> backup.tallyOf(it).keys == 0)) {
      throw new IOException(
          "no key of %s matches %s".formatted(source, String.join(" or ", patterns)));
    }
    long written = new ClusterRestore(node, backup, plan, progress).run();
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s %s written to %s%n",
        ProgressPrinter.keys(written), written == 1 ? "was" : "were", node.reached());
    as.ifPresent(name ->
        out.printf(
            "They are in keyspace %s. A Redis client gets there with CLIENT KEYSPACE %s%n",
            name, name));
    out.flush();
  }

  private void describe(BackupReader.Summary summary) throws IOException {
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
      if (!summary.header().setup().isEmpty()) {
        SetupJson setup = SetupJson.parse(summary.header().setup());
        setup.settings().forEach((key, value) -> out.printf("  setting %s = %s%n", key, value));
        setup.users().ifPresent(users -> users.keySet().forEach(it -> out.println("  user " + it)));
      }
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
