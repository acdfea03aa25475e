package dev.memdi;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Refusal;
import dev.memdi.client.Backend;
import dev.memdi.client.WatchProgress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reports changes of keys until it is closed; see {@link KeyValues#watch}. It asks each shard for
 * its next page of changes only after it has reported the one before.
 */
public final class Watch implements AutoCloseable {
  /** A node that has just started may not know all keyspaces yet. */
  private static final long MAY_BE_UNKNOWN = Duration.ofSeconds(10).toNanos();

  private static final long ASKS_AGAIN_MILLIS = 250;

  private final Backend backend;
  private final LongSupplier nanos;
  private final Consumer<Changes.Event> change;
  private final Consumer<Changes.Gap> gap;
  private final BlockingQueue<Runnable> arrived = new LinkedBlockingQueue<>();
  private final CompletableFuture<Watch> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private WatchProgress progress; // for the thread of the watch
  private OptionalLong refusedSince = OptionalLong.empty(); // any shard, without an answer since
  private volatile boolean closed;

  private Watch(
      Backend backend,
      Bytes prefix,
      LongSupplier nanos,
      Consumer<Changes.Event> change,
      Consumer<Changes.Gap> gap) {
    this.nanos = nanos;
    this.backend = backend;
    this.progress = new WatchProgress(backend.shards(), prefix);
    this.change = Objects.requireNonNull(change, "change");
    this.gap = Objects.requireNonNull(gap, "gap");
  }

  static CompletionStage<Watch> begin(
      Backend backend,
      Bytes prefix,
      Duration effectiveTimeout,
      LongSupplier nanos,
      Consumer<Changes.Event> change,
      Consumer<Changes.Gap> gap) {
    Watch watch = new Watch(backend, prefix, nanos, change, gap);
    Thread.ofVirtual().name("memdi-watch").start(() -> watch.run(effectiveTimeout));
    return watch.begun;
  }

  private void run(Duration effectiveTimeout) {
    try {
      long since = nanos.getAsLong();
      askAll();
      awaitPositions(since + effectiveTimeout.toNanos());
      if (!closed) {
        begun.complete(this);
        askAll();
      }
      while (!closed) {
        arrived.take().run();
      }
      ended.complete(null); // unless it has failed
    } catch (InterruptedException e) {
      end(e);
    } catch (RuntimeException | Error e) {
      end(e);
      throw e; // a callback has failed: the JVM's handler logs it
    }
  }

  private void end(Throwable why) {
    closed = true;
    ended.completeExceptionally(why);
    begun.completeExceptionally(why);
  }

  private void switchTo(WatchProgress next) {
    progress = next;
    refusedSince = OptionalLong.empty();
    askAll();
  }

  private void askAll() {
    for (int shard = 0; shard < progress.shards(); shard++) {
      ask(shard);
    }
  }

  private void ask(int shard) {
    Executor inbox = inbox();
    backend.ask(
        progress.question(shard),
        changes -> inbox.execute(() -> report(shard, changes)),
        next -> inbox.execute(() -> switchTo(progress.continued(next, begun.isDone()))),
        refusal -> inbox.execute(() -> refused(shard, refusal)));
  }

  /** Runs tasks on the thread of the watch, unless the watch has restarted since this call. */
  private Executor inbox() {
    WatchProgress asked = progress;
    return task ->
        arrived.add(() -> {
          if (asked.equals(progress)) {
            task.run();
          }
        });
  }

  private void awaitPositions(long deadline) throws InterruptedException {
    while (!closed && !progress.isKnown()) {
      Runnable next = arrived.poll(deadline - nanos.getAsLong(), TimeUnit.NANOSECONDS);
      if (next == null) {
        end(
            new RefusedException(
                new Refusal.Unavailable(
                    "the watch has not begun: a shard has not answered in time")));
      } else {
        next.run();
      }
    }
  }

  private void report(int shard, Changes changes) {
    refusedSince = OptionalLong.empty();
    Optional<Changes.Gap> missing = progress.advance(shard, changes);
    if (!closed) {
      missing.ifPresent(gap);
    }
    for (Changes.Event event : changes.events()) {
      if (closed) {
        return;
      }
      change.accept(event);
    }
    if (progress.hasEnded(shard)) {
      if (progress.endedShards() == progress.shards()) {
        ask(shard); // for the continuation
      }
    } else if (changes.gap() && progress.endedShards() > 0) {
      // the cluster may have lost its memory, and then the ended shards serve again
      switchTo(progress.restarted());
    } else if (begun.isDone() || !progress.isKnown(shard)) {
      ask(shard);
    }
  }

  private void refused(int shard, Refusal why) {
    long now = nanos.getAsLong();
    long since = refusedSince.orElse(now);
    refusedSince = OptionalLong.of(since);
    boolean mayPass =
        why instanceof Refusal.Invalid invalid
            && invalid.isAboutKeyspace()
            && begun.isDone()
            && now - since < MAY_BE_UNKNOWN;
    if (mayPass) {
      CompletableFuture.delayedExecutor(ASKS_AGAIN_MILLIS, TimeUnit.MILLISECONDS, inbox())
          .execute(() -> ask(shard));
    } else {
      end(new RefusedException(why));
    }
  }

  /**
   * Completes when the watch has ended. Fails if that was not by {@link #close}: with {@link
   * RefusedException} if the user may not read the keys any more, if the keyspace was dropped, or
   * if the client or the embedded node was closed; else with what a callback has thrown.
   */
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  /** Closes the watch if it still reads shards that a resharding has replaced. Does not wait. */
  void closeIfOutdated() {
    arrived.add(() -> {
      Executor inbox = inbox();
      backend.ask(
          progress.restarted().question(0),
          changes -> {},
          next -> inbox.execute(this::close),
          refusal -> {});
    });
  }

  boolean hasEnded() {
    return closed;
  }

  /** Ends the watch. A callback that is running finishes, and is the last one. */
  @Override
  public void close() {
    closed = true;
    arrived.add(() -> {}); // wakes the thread
  }
}
