package dev.memdi.coordination;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.store.PublishedTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * What a {@link TransactionCoordinator} needs of its node. Shards are counted within the keyspace.
 * Each callback runs later, and never at the same time as other work of the coordinator.
 */
interface CoordinatorHost {
  /** Sends an operation to a shard's leader, and repeats it until the timeout. */
  void submit(int shard, Operation operation, Duration timeout, Consumer<Outcome> whenDone);

  /**
   * Like {@link #submit}, but the timeout does not count while the shard runs a long command. The
   * coordinator learns of that by {@link TransactionCoordinator#shardIsBusy}.
   */
  default void submitAndWait(
      int shard, Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    submit(shard, operation, timeout, whenDone);
  }

  default void submit(
      int shard, Operation operation, Duration timeout, boolean waits, Consumer<Outcome> whenDone) {
    if (waits) {
      submitAndWait(shard, operation, timeout, whenDone);
    } else {
      submit(shard, operation, timeout, whenDone);
    }
  }

  /** The table of this node's replica of a shard; empty if the node has none. */
  Optional<PublishedTable> replica(int shard);

  /** Makes this node's replica publish its table, if it answers within a short time. */
  void askReplica(int shard, Runnable then);

  /** Opens a {@link ShardCopy.Transferable} snapshot at a shard's leader. */
  void copy(int shard, Consumer<ShardCopy.Opening> whenDone);

  /** Whether the largest command could take this node's data far beyond their limit. */
  default boolean hasLittleRoom() {
    return false;
  }

  /** How much the data may still grow, by this node's count. */
  default long freeBytes() {
    return 0;
  }

  /** Reports events for the metrics. */
  void count(CoordinatorEvent event, int times);

  void schedule(Duration delay, Runnable task);

  /** Sends the outcomes of requests to their edges. */
  void answer(Map<WaitingExec, Outcome> outcomes);

  long millis();

  /** The wall clock. */
  long epochMicros();

  /** Runs a task that may take long, before any other callback. The caller does nothing more. */
  default void offLoop(Runnable task) {
    task.run();
  }

  default void offLoopIf(boolean mayTakeLong, Runnable task) {
    if (mayTakeLong) {
      offLoop(task);
    } else {
      task.run();
    }
  }

  /** Gives each {@link Coroutine} a thread at once. */
  default Executor coroutineThreads() {
    return task -> Thread.ofPlatform().daemon().start(task);
  }

  /**
   * Sets what runs about once a second while the present batch takes long: off the loop, or after
   * {@link #worksLong}. It may run beside other work of the coordinator.
   */
  default void duringLongWork(Runnable task) {}

  /** The batch has done a step of long work that is not off the loop. */
  default void worksLong() {}

  /** A shard has done a part of a long message. So the requests that wait should wait on. */
  default void progressed() {}
}
