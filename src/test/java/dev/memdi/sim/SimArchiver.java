package dev.memdi.sim;

import dev.memdi.recovery.archive.ArchivePolicy;
import dev.memdi.recovery.archive.ArchiveRules;
import dev.memdi.recovery.archive.BaseId;
import dev.memdi.recovery.archive.BaseWriter;
import dev.memdi.recovery.archive.KeyspaceArchive;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import dev.memdi.recovery.archive.ObjectNames;
import dev.memdi.recovery.archive.feed.FeedCodec;
import dev.memdi.recovery.archive.feed.LogCursor;
import dev.memdi.recovery.archive.feed.LogFeed;
import dev.memdi.recovery.archive.feed.PointFeed;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** One run of an archiver's process. It does in virtual time what its threads do in real time. */
final class SimArchiver {
  static final String KEYSPACE = "default";

  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final World world;
  private final RandomGenerator random;
  private final Supplier<Optional<Router>> nodes;
  private final ArchiveStore store;
  private final ArchivePolicy policy;
  private final KeyspaceArchiver archiver;
  private boolean isAlive = true;
  int gaps;
  int logReads;

  SimArchiver(
      World world,
      Supplier<Optional<Router>> nodes,
      ArchiveStore store,
      ArchivePolicy policy,
      ArchiveRules rules) {
    this.world = world;
    this.random = world.random().split();
    this.nodes = nodes;
    this.store = store;
    this.policy = policy;
    try {
      this.archiver =
          new KeyspaceArchiver(
              KeyspaceArchive.list(store, KEYSPACE, ArchiveRules.SOUND).end(),
              policy,
              rules,
              now());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    soon(this::follow);
    soon(this::takePoint);
    soon(this::upload);
  }

  void kill() {
    isAlive = false;
  }

  boolean isAlive() {
    return isAlive;
  }

  /** Whether all writes before that time are in a point that it takes for usable. */
  boolean covers(long millis) {
    return archiver.coveredAt() > millis;
  }

  private long now() {
    return world.nanos() / 1_000_000;
  }

  private void soon(Runnable step) {
    world.schedule(
        Duration.ofMillis(1 + random.nextInt(60)),
        () -> {
          if (isAlive) {
            step.run();
          }
        });
  }

  /** A node that dies never answers. */
  private <T> void await(CompletableFuture<T> answer, Consumer<T> then, Runnable otherwise) {
    world.schedule(PATIENCE, () -> answer.cancel(false));
    var _ =
        answer.whenComplete(
            (value, failure) -> soon(failure == null ? () -> then.accept(value) : otherwise));
  }

  private void follow() {
    Optional<Router> node = nodes.get();
    Optional<LogCursor> after = archiver.cursor();
    if (node.isEmpty() || after.isEmpty()) {
      soon(this::follow);
      return;
    }
    long askedAt = now();
    logReads++;
    await(
        LogFeed.read(node.get(), "sim", new FeedCodec.LogRequest(1, after.get())),
        answer -> {
          gaps += archiver.received(after.get(), answer.pages(), askedAt) ? 0 : 1;
          follow();
        },
        this::follow);
  }

  private void takePoint() {
    Optional<Router> node = nodes.get();
    KeyspaceArchiver.Task task = archiver.due(now());
    if (node.isEmpty() || task == KeyspaceArchiver.Task.NONE) {
      soon(this::takePoint);
      return;
    }
    long askedAt = now();
    if (task == KeyspaceArchiver.Task.BASE) {
      archiver.askingForBase();
    }
    await(
        PointFeed.open(node.get(), PATIENCE, "sim", "1.0", this::now),
        feed -> {
          boolean isBase = task == KeyspaceArchiver.Task.BASE;
          archiver.opened(
              feed.point(),
              isBase ? OptionalLong.of(random.nextLong()) : OptionalLong.empty(),
              askedAt);
          if (isBase) {
            beginBase(feed);
          } else {
            feed.close();
            takePoint();
          }
        },
        () -> {
          archiver.refused(now());
          takePoint();
        });
  }

  private void beginBase(PointFeed feed) {
    if (archiver.awaitsEntries()) {
      soon(() -> beginBase(feed));
      return;
    }
    Optional<BaseId> base = archiver.baseToStore();
    if (base.isPresent()) {
      readBase(
          feed,
          new BaseWriter(store, KEYSPACE, base.get(), feed.point().cursor().shards(), policy));
    } else {
      feed.close();
    }
    takePoint();
  }

  private void readBase(PointFeed feed, BaseWriter writer) {
    Runnable fail =
        () -> {
          feed.close();
          archiver.baseFailed(now());
        };
    // the chunks are tiny here, so most come without a pause
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    readChunks(feed, writer, done, 40);
    await(
        done,
        _ -> {
          if (writer.isComplete()) {
            archiver.baseStored(writer.storedBytes());
          } else {
            readBase(feed, writer);
          }
        },
        fail);
  }

  private void readChunks(
      PointFeed feed, BaseWriter writer, CompletableFuture<Boolean> done, int max) {
    if (max == 0 || writer.isComplete()) {
      done.complete(true);
      return;
    }
    var _ =
        feed.next()
            .whenComplete((chunk, failure) -> {
              try {
                if (failure != null || !isAlive || done.isDone()) {
                  throw new IOException("the stream has ended", failure);
                }
                writer.add(chunk.orElseThrow());
                readChunks(feed, writer, done, max - 1);
              } catch (IOException e) {
                done.completeExceptionally(e);
              }
            });
  }

  private void upload() {
    try {
      if (!archiver.uploads().isEmpty()) {
        store.createOnce(
            ObjectNames.segment(KEYSPACE, archiver.nextToStore()), archiver.uploads().getFirst());
        archiver.uploads().removeFirst();
        archiver.segmentStored();
      }
    } catch (ArchiveStore.ExistsException e) {
      kill();
    } catch (IOException e) {
      // it is retried
    }
    soon(this::upload);
  }
}
