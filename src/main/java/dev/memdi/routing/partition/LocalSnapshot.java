package dev.memdi.routing.partition;

import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A snapshot of a partition on this node. It is released when it is closed, after {@link #IDLE}
 * without a request, and after {@link #LONGEST}. Thread-safe.
 */
final class LocalSnapshot implements ShardCopy {
  /** The most that may be open at once: each may grow to the size of the partition. */
  static final int MOST = 4;

  private static final Duration IDLE = Duration.ofSeconds(30);
  private static final Duration LONGEST = Duration.ofHours(1);

  private final ActorSystem<?> system;
  private final Runnable whenClosed;
  private final Cancellable longest;
  private Optional<PartitionSnapshot> copy;
  private Cancellable idle;

  /**
   * @param whenClosed runs once
   */
  LocalSnapshot(PartitionSnapshot copy, ActorSystem<?> system, Runnable whenClosed) {
    this.copy = Optional.of(copy);
    this.system = system;
    this.whenClosed = whenClosed;
    this.longest = closeAfter(LONGEST);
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
    whenDone.accept(next());
  }

  private synchronized Next next() {
    if (copy.isEmpty()) {
      return new Next.Lost("the snapshot was closed");
    }
    idle.cancel();
    idle = closeAfter(IDLE);
    PartitionSnapshot.Page page = copy.get().next();
    return new Next.Page(page.entries(), page.collections(), page.last());
  }

  @Override
  public synchronized void close() {
    if (copy.isPresent()) {
      copy = Optional.empty();
      idle.cancel();
      longest.cancel();
      whenClosed.run();
    }
  }
}
