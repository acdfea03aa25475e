package dev.memdi.cli.backup;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.client.ClusterCa;
import dev.memdi.cli.client.ClusterCommand;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
  /** The number of attempts to download the snapshots of a keyspace, or of one shard. */
  private static final int ATTEMPTS = 5;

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
    private final List<String> copiedInTurn = new ArrayList<>(); // names of keyspaces
    private int copied;
    private Instant begun = Instant.EPOCH;
    private long keysOfShard;

    Run(NodeClient node, ProgressPrinter progress) {
      this.node = node;
      this.progress = progress;
    }

    void all() throws IOException, InterruptedException {
      SortedMap<Integer, Part.Keyspace> found = KeyspaceList.read(node);
      keyspaces = List.copyOf(found.values());
      for (Map.Entry<Integer, Part.Keyspace> keyspace : found.entrySet()) {
        copyKeyspace(keyspace.getKey(), keyspace.getValue(), expectedShards(keyspace, found));
      }
      BackupWriter writer = written.orElseThrow();
      long bytes = writer.bytes();
      writer.finish();
      PrintWriter out = spec.commandLine().getOut();
      out.printf(
          "%s: %s of %s, %s, started at %s by the node's clock%n",
          file,
          ProgressPrinter.keys(writer.keys()),
          BackupText.contents(keyspaces),
          ProgressPrinter.bytes(bytes),
          begun);
      out.flush();
      for (String name : copiedInTurn) {
        progress.print(
            "memdi: warning: keyspace "
                + name
                + " is not from one point in time. Its shards are from different moments, so the"
                + " backup may have a part of a transaction");
      }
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

    private void copyKeyspace(int first, Part.Keyspace keyspace, int expected)
        throws IOException, InterruptedException {
      if (first < Keyspaces.FIRST_LEADERLESS && keyspace.shards() > 1) {
        String route =
            "/cluster/copy?timeout=5s&keyspace=" + ClusterCommand.escape(keyspace.name());
        try {
          copy("keyspace " + keyspace.name(), route, first, keyspace.shards(), expected);
          return;
        } catch (IOException | MalformedBytesException e) {
          String why = NodeUrl.reason(e);
          if (e instanceof NodeClient.RefusedException refused) {
            if (refused.is("denied")) {
              throw e;
            } else if (refused.is("no-such-route") || refused.is("impossible")) {
              why = "the cluster has a node of an earlier version";
            }
          }
          // A single shard can be read without a commit, and so with a full disk.
          progress.print(
              "memdi: copying the shards of keyspace %s in turn: %s"
                  .formatted(keyspace.name(), why));
          copiedInTurn.add(keyspace.name());
        }
      }
      for (int shard = first; shard < first + keyspace.shards(); shard++) {
        String route = "/cluster/shards/" + shard + "/copy?timeout=15s";
        copy(BackupText.part(keyspaces, copied), route, shard, 1, expected);
      }
    }

    /** Copies the shards that one route streams. If one of them is lost, all begin again. */
    private void copy(String what, String route, int first, int count, int expected)
        throws IOException, InterruptedException {
      for (int attempt = 1; ; attempt++) {
        try {
          copyOnce(route, first, count, expected);
          return;
        } catch (IOException | MalformedBytesException e) {
          boolean isPermanent =
              e instanceof NodeClient.RefusedException refused
                  ? !refused.isTransient()
                  : written.isEmpty(); // no node there, or one without this feature
          if (isPermanent || attempt == ATTEMPTS) {
            throw e;
          }
          progress.print("memdi: copying %s again: %s".formatted(what, NodeUrl.reason(e)));
        }
        Thread.sleep(pause);
      }
    }

    private void copyOnce(String route, int first, int count, int expected) throws IOException {
      int before = copied;
      Optional<BackupWriter.Mark> start = Optional.empty();
      try (InputStream in = node.stream(route)) {
        for (int shard = first; shard < first + count; shard++) {
          CopyStream.Decoder parts = new CopyStream.Decoder(in);
          if (!(parts.next() instanceof CopyStream.Head head) || head.shard() != shard) {
            throw new MalformedBytesException("the answer is not a snapshot of shard " + shard);
          }
          BackupWriter writer = writer(head, expected);
          start = start.isPresent() ? start : Optional.of(writer.mark());
          writer.beginShard(new Part.Shard(copied, head.revision(), head.madeAtMillis()));
          keysOfShard = 0;
          copyKeys(parts, writer);
          writer.endShard();
          progress.update(where(writer));
          copied++;
        }
      } catch (IOException | MalformedBytesException e) {
        copied = before;
        if (start.isPresent()) {
          written.orElseThrow().rewind(start.get());
        }
        throw e;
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
