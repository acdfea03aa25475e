package dev.memdi.cli.archive;

import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.backup.BackupDownload;
import dev.memdi.cli.backup.ScratchFile;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import dev.memdi.recovery.archive.ObjectNames;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores an ordinary backup of each leaderless keyspace, as often as other keyspaces get a base.
 */
final class LeaderlessCopies {
  private static final Duration CHECK = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final ArchiverContext context;

  private final Map<String, Long> copiedAt = new ConcurrentHashMap<>();
  private volatile List<String> keyspaces = List.of();

  LeaderlessCopies(ArchiverContext context, Collection<KeyspaceArchive> archived) {
    this.context = context;

    archived.stream()
        .filter(archive -> !archive.copies().isEmpty())
        .forEach(archive -> copiedAt.put(archive.keyspace(), archive.copies().lastKey()));
  }

  void keyspacesAre(Collection<Part.Keyspace> present) {
    keyspaces = present.stream().map(Part.Keyspace::name).toList();
  }

  /** For each keyspace, the time at which its last copy began. */
  SortedMap<String, Long> coveredAt() {
    SortedMap<String, Long> times = new TreeMap<>();
    keyspaces.forEach(name -> times.put(name, copiedAt.getOrDefault(name, KeyspaceArchiver.NEVER)));
    return times;
  }

  void run() throws IOException, InterruptedException {
    NodeClient node = context.nodes.client();
    while (true) {
      Duration pause = CHECK;
      for (String name : keyspaces) {
        if (context.now() - copiedAt.getOrDefault(name, 0L)
            > context.policy.baseEvery().toMillis()) {
          String task = name + ": storing a copy";
          try {
            copy(node, name);
            context.log.succeeded(task);
          } catch (IOException | MalformedBytesException e) {
            context.failed(task, e);
            node.useNextNode();
            pause = RETRY;
          }
        }
      }
      Thread.sleep(pause);
    }
  }

  private void copy(NodeClient node, String name) throws IOException, InterruptedException {
    long begun = context.now();
    try (ScratchFile scratch = new ScratchFile(context.nodes.environment())) {
      Path file = scratch.path();
      ProgressPrinter silent = new ProgressPrinter(new PrintWriter(Writer.nullWriter()));
      var options = BackupDownload.Options.of(it -> it.name().equals(name), (_, _) -> true);
      var _ = BackupDownload.run(node, options, file, silent);
      // by its end, since a restore to a time must get no later write
      long ended = context.now();
      context.store.create(ObjectNames.copy(name, ended, context.cluster().orElseThrow()), file);
      copiedAt.put(name, begun);
      context.stored();
      context.log.print("%s: stored a copy, as of %s".formatted(name, ArchiverLog.time(ended)));
    }
  }
}
