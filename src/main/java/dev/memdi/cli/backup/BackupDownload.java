package dev.memdi.cli.backup;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.ByteSize;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.command.document.IncompleteDocuments;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.recovery.backup.ScratchCipher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Copies keyspaces of a running cluster into a backup file. */
public final class BackupDownload {
  /** The number of attempts to download the snapshots of a keyspace, or of one shard. */
  private static final int ATTEMPTS = 5;

  /**
   * A complete backup.
   *
   * @param begun by the node's clock
   * @param copiedInTurn the keyspaces with leaders whose shards are from different moments
   */
  public record Downloaded(
      List<Part.Keyspace> keyspaces,
      long keys,
      long bytes,
      Instant begun,
      List<String> copiedInTurn) {}

  /**
   * What a backup has, and how it is written.
   *
   * @param keys accepts the keys to copy, with the name of their keyspace
   * @param acceptsLoss whether shards that can't pause together are copied in turn
   * @param pause between two attempts
   */
  public record Options(
      Predicate<Part.Keyspace> keyspaces,
      BiPredicate<String, Key> keys,
      SetupJson setup,
      boolean acceptsLoss,
      Optional<ScratchCipher> cipher,
      Duration pause) {
    /** A plain copy of only these keys. */
    public static Options of(Predicate<Part.Keyspace> keyspaces, BiPredicate<String, Key> keys) {
      return new Options(
          keyspaces,
          keys,
          SetupJson.unknown(false),
          false,
          Optional.empty(),
          Duration.ofSeconds(1));
    }
  }

  /** The file's header has the number of each keyspace's shards, so all must begin again. */
  private static final class ShardsChangedException extends IOException {
    private static final long serialVersionUID = 1L;

    ShardsChangedException(int shard) {
      super("the keyspace of shard %d was resharded or dropped".formatted(shard));
    }
  }

  private final NodeClient node;
  private final Path file;
  private final ProgressPrinter progress;
  private final Options options;
  private Optional<BackupWriter> written = Optional.empty(); // created when a node has answered
  private List<Part.Keyspace> keyspaces = List.of();
  private final List<String> copiedInTurn = new ArrayList<>(); // names of keyspaces
  private SortedMap<Integer, Part.Keyspace> listed = new TreeMap<>(); // by their first shards
  private int copied;
  private Instant begun = Instant.EPOCH;
  private long keysOfShard;

  private BackupDownload(NodeClient node, Path file, ProgressPrinter progress, Options options) {
    this.node = node;
    this.file = file;
    this.progress = progress;
    this.options = options;
  }

  /** Writes a backup. It replaces {@code file} when it is complete. */
  public static Downloaded run(
      NodeClient node, Options options, Path file, ProgressPrinter progress)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      BackupDownload download = new BackupDownload(node, file, progress, options);
      try {
        return download.all();
      } catch (ShardsChangedException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        progress.print("memdi: starting the backup again: " + e.getMessage());
      } catch (MalformedBytesException e) {
        throw new IOException(e.getMessage(), e);
      } finally {
        if (download.written.isPresent()) {
          download.written.get().close();
        }
      }
      Thread.sleep(options.pause);
    }
  }

  private Downloaded all() throws IOException, InterruptedException {
    listed = KeyspaceList.read(node);
    List<Map.Entry<Integer, Part.Keyspace>> inOrder =
        listed.entrySet().stream()
            .filter(it -> options.keyspaces.test(it.getValue()))
            .sorted(Comparator.comparing(it -> !it.getValue().name().equals(Keyspace.DEFAULT)))
            .toList();
    keyspaces = inOrder.stream().map(Map.Entry::getValue).toList();
    for (Map.Entry<Integer, Part.Keyspace> keyspace : inOrder) {
      copyKeyspace(keyspace.getKey(), keyspace.getValue());
    }
    BackupWriter writer =
        written.orElseThrow(() -> new IOException("the cluster has none of the chosen keyspaces"));
    long bytes = writer.bytes();
    writer.finish();
    return new Downloaded(keyspaces, writer.keys(), bytes, begun, List.copyOf(copiedInTurn));
  }

  /** The shard count in the header of a shard's snapshot. Another means that keyspaces changed. */
  private int expectedShards(int shard) throws ShardsChangedException {
    Part.Keyspace keyspace = keyspaceOf(shard);
    return shard >= Keyspaces.FIRST_LEADERLESS
        ? keyspace.shards()
        : listed.headMap(Keyspaces.FIRST_LEADERLESS).values().stream()
            .mapToInt(Part.Keyspace::shards)
            .sum();
  }

  private Part.Keyspace keyspaceOf(int shard) throws ShardsChangedException {
    var keyspace = listed.headMap(shard + 1).lastEntry();
    if (keyspace == null || shard >= keyspace.getKey() + keyspace.getValue().shards()) {
      throw new ShardsChangedException(shard);
    }
    return keyspace.getValue();
  }

  /** Lists the keyspaces again after a failure. Returns whether their shards have changed. */
  private boolean listAgain() {
    try {
      SortedMap<Integer, Part.Keyspace> now = KeyspaceList.read(node);
      if (now.keySet().equals(listed.keySet())) {
        return false;
      }
      listed = now;
      return true;
    } catch (IOException _) {
      return false; // the caller reports the first failure
    }
  }

  private BackupWriter writer(CopyStream.Head head, int expected) throws IOException {
    if (head.shards() != expected) {
      throw new IOException(
          "the number of shards has changed from %d to %d".formatted(expected, head.shards()));
    }
    if (written.isEmpty()) {
      begun = Instant.ofEpochMilli(head.madeAtMillis());
      String setup = options.setup.isInitial() ? "" : options.setup.text();
      var header = new Part.Header(keyspaces, head.madeAtMillis(), setup);
      written = Optional.of(BackupWriter.create(file, header, options.cipher));
    }
    return written.get();
  }

  private void copyKeyspace(int first, Part.Keyspace keyspace)
      throws IOException, InterruptedException {
    if (first < Keyspaces.FIRST_LEADERLESS && keyspace.shards() > 1) {
      String query = "?timeout=5s&keyspace=" + ClusterCommand.escape(keyspace.name());
      String route = Endpoint.COPY_KEYSPACE.with(query).path();
      try {
        copy("keyspace " + keyspace.name(), route, first, keyspace.shards());
        return;
      } catch (BackupWriter.WriteException | ShardsChangedException e) {
        throw e;
      } catch (IOException | MalformedBytesException e) {
        if (e instanceof NodeClient.RefusedException refused && refused.is("denied")) {
          throw e;
        } else if (!options.acceptsLoss) {
          throw new IOException(
              "the shards of keyspace %s can't be copied at one point in time: %s. --accept-loss copies them in turn, so that the backup may have a part of a transaction"
                  .formatted(keyspace.name(), NodeUrl.reason(e)));
        }
        // A single shard can be read without a commit, and so with a full disk.
        progress.print(
            "memdi: copying the shards of keyspace %s in turn: %s"
                .formatted(keyspace.name(), NodeUrl.reason(e)));
        copiedInTurn.add(keyspace.name());
      }
    }
    for (int shard = first; shard < first + keyspace.shards(); shard++) {
      String route = Endpoint.COPY_SHARD.at(shard).with("?timeout=15s").path();
      copy(BackupText.part(keyspaces, copied), route, shard, 1);
    }
  }

  /** Copies the shards that one route streams. If one of them is lost, all begin again. */
  private void copy(String what, String route, int first, int count)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        copyOnce(route, first, count);
        return;
      } catch (BackupWriter.WriteException | ShardsChangedException e) {
        throw e;
      } catch (IOException | MalformedBytesException e) {
        if (attempt < ATTEMPTS && listAgain()) {
          continue;
        }
        boolean isPermanent =
            e instanceof NodeClient.RefusedException refused
                ? !refused.isTransient()
                : written.isEmpty(); // no node there
        if (isPermanent || attempt == ATTEMPTS) {
          throw e;
        }
        progress.print("memdi: copying %s again: %s".formatted(what, NodeUrl.reason(e)));
      }
      Thread.sleep(options.pause);
    }
  }

  private void copyOnce(String route, int first, int count) throws IOException {
    int expected = expectedShards(first);
    int before = copied;
    Optional<BackupWriter.Mark> start = Optional.empty();
    try (InputStream in = node.stream(route)) {
      for (int shard = first; shard < first + count; shard++) {
        CopyStream.Decoder parts = new CopyStream.Decoder(in);
        if (!(parts.next() instanceof CopyStream.Head head)) {
          throw new MalformedBytesException("the answer is not a snapshot of shard " + shard);
        } else if (head.shard() != shard) {
          throw new ShardsChangedException(shard);
        }
        BackupWriter writer = writer(head, expected);
        start = start.isPresent() ? start : Optional.of(writer.mark());
        writer.beginShard(new Part.Shard(copied, head.revision(), head.madeAtMillis()));
        keysOfShard = 0;
        copyKeys(parts, writer, keyspaceOf(shard).name());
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
            ByteSize.text(writer.bytes()));
  }

  private void copyKeys(CopyStream.Decoder parts, BackupWriter writer, String keyspace)
      throws IOException {
    var incomplete =
        new IncompleteDocuments(key ->
            progress.print(
                "memdi: warning: the JSON document '%s' of keyspace %s is incomplete. Finish its restore, or delete the key"
                    .formatted(key, keyspace)));
    while (true) {
      switch (parts.next()) {
        case CopyStream.Head again ->
            throw new MalformedBytesException("the snapshot has two headers");
        case CopyStream.Page page -> {
          writer.page(
              new Part.Page(page.entries(), page.collections())
                  .only(key -> options.keys.test(keyspace, key)));
          if (page.collections()) {
            page.entries().forEach(incomplete::add);
          }
          keysOfShard += page.keys();
          progress.update(where(writer));
        }
        case CopyStream.End(long expected) -> {
          if (expected != keysOfShard) {
            throw new MalformedBytesException(
                "received %s of %d".formatted(ProgressPrinter.keys(keysOfShard), expected));
          }
          incomplete.end();
          return;
        }
      }
    }
  }
}
