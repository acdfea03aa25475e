package dev.memdi.cli.backup;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.client.ClusterCa;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeSignIn;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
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
      "The file holds a consistent snapshot of each shard. Shards are copied one after the other,"
          + " so their snapshots are from different moments.",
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
  /** The number of attempts to download a shard's snapshot. */
  private static final int ATTEMPTS = 5;

  private static final long PAUSE_MILLIS = 1_000;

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

  @Override
  public Integer call() throws InterruptedException {
    NodesOption.Nodes nodes = at.nodes("--from", from);
    PrintWriter err = spec.commandLine().getErr();
    try {
      if (Files.exists(BackupWriter.target(file)) && !overwrite) {
        throw new IOException(file + " exists; choose another name, or add --overwrite");
      }
      try (Run run = new Run(nodes.client(), new ProgressPrinter(err))) {
        run.all();
      }
      return ExitCode.OK;
    } catch (IOException | MalformedBytesException e) {
      err.println("memdi: no backup was made of " + nodes + ": " + NodeUrl.reason(e));
      return ExitCode.SOFTWARE;
    }
  }

  /** One backup. */
  private final class Run implements AutoCloseable {
    private final NodeClient node;
    private final ProgressPrinter progress;
    private Optional<BackupWriter> written = Optional.empty(); // created when a node has answered
    private List<Part.Keyspace> keyspaces = List.of();
    private int copied;
    private Instant begun = Instant.EPOCH;
    private long keys;
    private long keysOfShard;

    Run(NodeClient node, ProgressPrinter progress) {
      this.node = node;
      this.progress = progress;
    }

    void all() throws IOException, InterruptedException {
      SortedMap<Integer, Part.Keyspace> found = KeyspaceList.read(node);
      keyspaces = List.copyOf(found.values());
      for (Map.Entry<Integer, Part.Keyspace> keyspace : found.entrySet()) {
        for (int i = 0; i < keyspace.getValue().shards(); i++) {
          copy(keyspace.getKey() + i, expectedShards(keyspace, found));
          copied++;
        }
      }
      BackupWriter writer = written.orElseThrow();
      long bytes = writer.bytes();
      writer.finish();
      PrintWriter out = spec.commandLine().getOut();
      out.printf(
          "%s: %s of %s, %s, started at %s by the node's clock%n",
          file,
          ProgressPrinter.keys(keys),
          BackupText.contents(keyspaces),
          ProgressPrinter.bytes(bytes),
          begun);
      out.flush();
    }

    /** The shard count in each snapshot's header. Another count means that keyspaces changed. */
    private static int expectedShards(
        Map.Entry<Integer, Part.Keyspace> keyspace, SortedMap<Integer, Part.Keyspace> all) {
      return keyspace.getKey() >= Keyspaces.FIRST_LEADERLESS
          ? keyspace.getValue().shards()
          : all.headMap(Keyspaces.FIRST_LEADERLESS).values().stream()
              .mapToInt(Part.Keyspace::shards)
              .sum();
    }

    @Override
    public void close() throws IOException {
      if (written.isPresent()) {
        written.get().close();
      }
    }

    private BackupWriter writer(CopyStream.Head head, int expected) throws IOException {
      if (head.shards() != expected) {
        throw new IOException(
            "the number of shards has changed from %d to %d".formatted(expected, head.shards()));
      }
      if (written.isEmpty()) {
        begun = Instant.ofEpochMilli(head.madeAtMillis());
        written =
            Optional.of(BackupWriter.create(file, new Part.Header(keyspaces, head.madeAtMillis())));
      }
      return written.get();
    }

    private void copy(int shard, int expected) throws IOException, InterruptedException {
      for (int attempt = 1; ; attempt++) {
        try {
          copyOnce(shard, expected);
          return;
        } catch (IOException | MalformedBytesException e) {
          boolean isPermanent =
              e instanceof NodeClient.RefusedException refused
                  ? !refused.isTransient()
                  : written.isEmpty(); // no node there, or one without this feature
          if (isPermanent || attempt == ATTEMPTS) {
            throw e;
          }
          progress.print(
              "memdi: copying %s again: %s"
                  .formatted(BackupText.part(keyspaces, copied), NodeUrl.reason(e)));
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }

    private void copyOnce(int shard, int expected) throws IOException {
      try (InputStream in = node.stream("/cluster/shards/" + shard + "/copy?timeout=15s")) {
        CopyStream.Decoder parts = new CopyStream.Decoder(in);
        if (!(parts.next() instanceof CopyStream.Head head) || head.shard() != shard) {
          throw new MalformedBytesException("the answer is not a snapshot of shard " + shard);
        }
        BackupWriter writer = writer(head, expected);
        writer.beginShard(new Part.Shard(copied, head.revision(), head.madeAtMillis()));
        keysOfShard = 0;
        try {
          copyKeys(parts, writer);
        } catch (IOException | MalformedBytesException e) {
          writer.abandonShard();
          throw e;
        }
        writer.endShard();
        keys += keysOfShard;
        progress.update(where(writer));
      }
    }

    private String where(BackupWriter writer) throws IOException {
      return "%s: %s; %s in total so far"
          .formatted(
              BackupText.part(keyspaces, copied),
              ProgressPrinter.keys(keysOfShard),
              ProgressPrinter.bytes(writer.bytes()));
    }

    private void copyKeys(CopyStream.Decoder parts, BackupWriter writer) throws IOException {
      while (true) {
        switch (parts.next()) {
          case CopyStream.Head again ->
              throw new MalformedBytesException("the snapshot has two headers");
          case CopyStream.Page page -> {
            writer.page(new Part.Page(page.entries(), page.collections()));
            keysOfShard += page.keys();
            progress.update(where(writer));
          }
          case CopyStream.End(long expected) -> {
            if (expected != keysOfShard) {
              throw new MalformedBytesException(
                  "received %s of %d".formatted(ProgressPrinter.keys(keysOfShard), expected));
            }
            return;
          }
        }
      }
    }
  }
}
