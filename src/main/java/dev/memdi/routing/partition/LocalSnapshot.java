package dev.memdi.routing.partition;

import dev.memdi.config.Settings;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * A snapshot of a partition on this node. It is released when it is closed, after {@link #IDLE}
 * without a request, and after {@link #MAX_AGE}. Thread-safe.
 */
final class LocalSnapshot implements ShardCopy {
  /** The maximum number of open snapshots, since each may grow to the size of the partition. */
  static final int MAX = 4;

  private static final Duration IDLE = Duration.ofSeconds(30);
  private static final Duration MAX_AGE = Duration.ofHours(1);
  private static final Duration MAX_AGE_IN_ENGINE = Duration.ofDays(1);

  private final ActorSystem<?> system;
  private final Runnable whenClosed;
  private final Consumer<EngineException> whenDamaged;
  private final Executor reader;
  private final Cancellable longest;
  private Optional<PartitionSnapshot> copy;
  private Cancellable idle;

  /**
   * @param whenClosed runs once
   */
  LocalSnapshot(
      PartitionSnapshot copy,
      ActorSystem<?> system,
      Runnable whenClosed,
      Consumer<EngineException> whenDamaged) {
    this.whenDamaged = whenDamaged;
    this.reader =
        copy.mayBlock()
            ? system.dispatchers().lookup(DispatcherSelector.fromConfig(Settings.ENGINE_TRANSFERS))
            : Runnable::run;
    this.copy = Optional.of(copy);
    this.system = system;
    this.whenClosed = whenClosed;
    this.longest = closeAfter(copy.mayBlock() ? MAX_AGE_IN_ENGINE : MAX_AGE);
    this.idle = closeAfter(IDLE);
  }

  private Cancellable closeAfter(Duration time) {
    return system.scheduler().scheduleOnce(time, this::close, system.executionContext());
  }

  /** Replicas without leaders have no common revision. */
  @Override
  public long revision() {
    return 0;
  }

  @Override
  public void next(Consumer<Next> whenDone) {
    reader.execute(() -> whenDone.accept(next()));
  }

  private synchronized Next next() {
    if (copy.isEmpty()) {
      return new Next.Lost("the snapshot was closed");
    }
    idle.cancel();
    idle = closeAfter(IDLE);
    try {
      PartitionSnapshot.Page page = copy.get().next();
      return new Next.Page(page.entries(), page.collections(), page.last());
    } catch (EngineException e) {
      release();
      if (e.isDamage()) {
        whenDamaged.accept(e);
      }
      return new Next.Lost("the storage engine has failed: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    reader.execute(this::release);
  }

  private synchronized void release() {
    if (copy.isPresent()) {
      copy.get().release();
      copy = Optional.empty();
      idle.cancel();
      longest.cancel();
      whenClosed.run();
    }
  }
}
