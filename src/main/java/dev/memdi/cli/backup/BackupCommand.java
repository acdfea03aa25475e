package dev.memdi.cli.backup;

import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.ByteSize;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.CommandEnvironment;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ArchiveStores;
import dev.memdi.recovery.archive.store.S3File;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.recovery.backup.ScratchCipher;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi backup}: copies the keys of a running cluster into a file. */
@Command(
    name = "backup",
    description = {
      "Copies all keys of a running cluster into a file, a bucket or a pipe, with their values and TTLs, and"
          + " its settings, quotas and users. The cluster keeps serving.",
      "",
      "The file holds each keyspace with leaders at one point in time. Its requests pause for a"
          + " moment when its snapshot begins.",
      "",
      BackupCommand.S3_HELP,
      "",
      NodeAuthentication.HELP
          + " A backup takes the role operator. It has the users only for an admin.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 the backup is complete, 1 there is none, 2 the command line is wrong.",
      "",
      "  memdi backup --at http://127.0.0.1:3001 monday.backup",
      "  memdi backup s3://backups/shop/monday.backup",
      "  memdi backup - | gpg --encrypt --recipient ops > monday.backup.gpg"
    })
public final class BackupCommand extends RemoteCommand {
  static final String S3_HELP =
      "For S3, set AWS_REGION and the usual credentials, such as AWS_ACCESS_KEY_ID and"
          + " AWS_SECRET_ACCESS_KEY. AWS_ENDPOINT_URL names a compatible store. With S3 or a pipe,"
          + " the backup passes through a temporary file in TMPDIR.";

  private final Duration pause;

  @Option(names = "--from", paramLabel = "URL", description = "The same as --at.")
  private Optional<String> from = Optional.empty();

  @Option(
      names = "--overwrite",
      description = "Replace TARGET if it exists. For a symbolic link, replace its target.")
  private boolean overwrite;

  @Option(
      names = "--accept-loss",
      description =
          "Copy shards in turn if they can't pause together, as with a full disk. The backup may then have a part of a transaction.")
  private boolean acceptLoss;

  @Parameters(
      paramLabel = "TARGET",
      converter = NotEmpty.class,
      description =
          "A file, s3://BUCKET/PATH, or - for standard output. The backup appears when it is complete.")
  private String target = "";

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
    CommandEnvironment environment = environment();
    ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
    try (ScratchFile scratch = new ScratchFile(environment.variables())) {
      if (target.equals(BackupSource.PIPE)) {
        toPipe(nodes.client(), scratch, environment.streams(), progress);
      } else if (ArchiveStores.isUrl(target)) {
        try (S3File object = S3File.open(target, environment.variables())) {
          object.checkUpload(overwrite);
          BackupDownload.Downloaded backup =
              download(nodes.client(), scratch, Optional.empty(), progress);
          object.upload(
              scratch.path(), overwrite, new TransferProgress(target, "uploaded", progress));
          report(backup, spec.commandLine().getOut(), progress);
        }
      } else {
        Path file = Path.of(target);
        if (Files.exists(BackupWriter.target(file)) && !overwrite) {
          throw new ArchiveStore.ExistsException(target);
        }
        var backup = download(nodes.client(), file, Optional.empty(), progress);
        report(backup, spec.commandLine().getOut(), progress);
      }
      return ExitCode.OK;
    } catch (IOException e) {
      String advice =
          e instanceof ArchiveStore.ExistsException
              ? "; choose another name, or add --overwrite"
              : "";
      progress.print("memdi: no backup was made of " + nodes + ": " + NodeUrl.reason(e) + advice);
      return ExitCode.SOFTWARE;
    }
  }

  /** A shard that is copied again cuts the file back. So only a complete one is passed on. */
  private BackupDownload.Downloaded download(
      NodeClient node,
      ScratchFile scratch,
      Optional<ScratchCipher> cipher,
      ProgressPrinter progress)
      throws IOException, InterruptedException {
    try {
      return download(node, scratch.path(), cipher, progress);
    } catch (BackupWriter.WriteException e) {
      throw scratch.failure(Objects.requireNonNull(e.getCause()));
    }
  }

  private BackupDownload.Downloaded download(
      NodeClient node, Path file, Optional<ScratchCipher> cipher, ProgressPrinter progress)
      throws IOException, InterruptedException {
    SetupJson setup = SetupChanges.read(node);
    if (setup.closed() && setup.users().isEmpty()) {
      progress.print("memdi: the backup has no users, since only an admin may read them");
    }
    var options =
        new BackupDownload.Options(_ -> true, (_, _) -> true, setup, acceptLoss, cipher, pause);
    return BackupDownload.run(node, options, file, progress);
  }

  private void toPipe(
      NodeClient node, ScratchFile scratch, StandardStreams streams, ProgressPrinter progress)
      throws IOException, InterruptedException {
    if (streams.isTerminal().getAsBoolean()) {
      throw new IOException("standard output is a terminal: redirect it, or name a file");
    }
    ScratchCipher cipher = new ScratchCipher(); // the reader may be the one that encrypts
    BackupDownload.Downloaded backup = download(node, scratch, Optional.of(cipher), progress);
    TransferProgress transfer = new TransferProgress(target, "written", progress);
    long total = Files.size(scratch.path());
    try (InputStream in = cipher.read(scratch.path())) {
      byte[] buffer = new byte[1 << 16];
      long done = 0;
      for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
        streams.out().write(buffer, 0, count);
        if (streams.out().checkError()) { // flushes too
          throw new IOException(
              "can't write to standard output: its reader has ended, or its disk is full");
        }
        done += count;
        transfer.transferred(done, total);
      }
    }
    report(backup, spec.commandLine().getErr(), progress);
  }

  private void report(BackupDownload.Downloaded backup, PrintWriter out, ProgressPrinter progress) {
    out.printf(
        "%s: %s of %s, %s, started at %s by the node's clock%n",
        target,
        ProgressPrinter.keys(backup.keys()),
        BackupText.contents(backup.keyspaces()),
        ByteSize.text(backup.bytes()),
        backup.begun());
    out.flush();
    for (String name : backup.copiedInTurn()) {
      progress.print(
          "memdi: warning: keyspace "
              + name
              + " is not from one point in time. Its shards are from different moments, so the"
              + " backup may have a part of a transaction");
    }
    for (Part.Keyspace keyspace : backup.keyspaces()) {
      if (keyspace.keepsSiblings()) {
        progress.print(
            "memdi: keyspace %s may have siblings: the backup has only the latest sibling of each key"
                .formatted(keyspace.name()));
      }
    }
  }
}
