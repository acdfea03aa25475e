package dev.memdi.cli.archive;

import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.recovery.archive.ArchivePolicy;
import dev.memdi.recovery.archive.store.ArchiveStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What the threads of one archiver share, and how one of them ends all. Thread-safe. */
final class ArchiverContext implements AutoCloseable {
  /** The archiver can't continue. The message says what to do. */
  static final class FatalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FatalException(String message) {
      super(message);
    }
  }

  interface Task {
    void run() throws IOException, InterruptedException;
  }

  final NodesOption.Nodes nodes;
  final ArchiveStore store;
  final ArchivePolicy policy;
  final Path scratch;
  final ArchiverLog log;
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("memdi-archive-", 1).factory());
  private final AtomicReference<@Nullable String> cluster = new AtomicReference<>();
  private final long originMillis = System.currentTimeMillis() - System.nanoTime() / 1_000_000;
  private volatile boolean hasStored;

  ArchiverContext(
      NodesOption.Nodes nodes,
      ArchiveStore store,
      ArchivePolicy policy,
      Path scratch,
      ArchiverLog log) {
    this.nodes = nodes;
    this.store = store;
    this.policy = policy;
    this.scratch = scratch;
    this.log = log;
  }

  /** Milliseconds since 1970, of a clock that does not follow the steps of the wall clock. */
  long now() {
    return originMillis + System.nanoTime() / 1_000_000;
  }

  /** A leader knows a restarted archiver again, and so keeps no entries for its earlier run. */
  FeedClient feed(String keyspace) throws IOException {
    return new FeedClient(
        nodes.client(), keyspace, 1L + Integer.toUnsignedLong(store.locate("").hashCode()));
  }

  /** Runs a task on a thread of its own. If it throws, the archiver ends. */
  Future<?> start(Task task) {
    return threads.submit(() -> {
      try {
        task.run();
      } catch (InterruptedException | InterruptedIOException e) {
        Thread.currentThread().interrupt();
      } catch (IOException | RuntimeException | Error e) {
        failure.complete(e);
      }
    });
  }

  /**
   * The first ID becomes the archive's. Retention would delete one cluster's data for another's.
   */
  void requireCluster(String id) {
    String own = cluster.updateAndGet(known -> known == null ? id : known);
    if (!id.equals(own)) {
      throw new FatalException(
          "%s holds the archive of another cluster (%s, not %s). Restore from it if you need to, and give this cluster a new target"
              .formatted(store.locate(""), own, id));
    }
  }

  Optional<String> cluster() {
    return Optional.ofNullable(cluster.get());
  }

  void stored() {
    hasStored = true;
  }

  /**
   * Reports a failed attempt. A missing permission at the start is a mistake that waiting won't
   * fix.
   */
  void failed(String task, Exception cause) {
    boolean isDenied =
        cause instanceof ArchiveStore.DeniedException
            || (cause instanceof NodeClient.RefusedException refused && refused.isDenial());
    if (isDenied && !hasStored) {
      throw new FatalException(task + " has failed: " + cause.getMessage());
    }
    log.failed(task, NodeUrl.reason(cause));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
