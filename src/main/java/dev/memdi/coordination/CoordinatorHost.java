package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.routing.ShardCopy;
import dev.memdi.store.PublishedTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The services that a {@link TransactionCoordinator} needs from its node. Shard numbers are
 * relative to the keyspace. Callbacks are asynchronous, and never run concurrently with other work
 * of the coordinator.
 */
interface CoordinatorHost {
  /**
   * Sends an operation to a shard's leader, and retries it until the timeout.
   *
   * @param waits whether the timeout does not count while the shard runs a long command. The
   *     coordinator learns of that by {@link TransactionCoordinator#shardIsBusy}
   */
  void submit(
      int shard, Operation operation, Duration timeout, boolean waits, Consumer<Outcome> whenDone);

  /** Sends {@link ControlRequest.DropStaleLocks} to the coordinator of that home. */
  void reportStaleLock(int home);

  /** The table of this node's replica of a shard; empty if the node has none. */
  Optional<PublishedTable> replica(int shard);

  /** Makes this node's replica publish its table, if it answers within a short time. */
  void askReplica(int shard, Runnable then);

  /** Opens a {@link ShardCopy.Transferable} snapshot at a shard's leader. */
  void copy(int shard, Consumer<ShardCopy.Opening> whenDone);

  /** Whether one command of the maximum size could far exceed this node's memory limit. */
  default boolean hasLittleCapacity() {
    return false;
  }

  /** This node's estimate of the free memory for data. */
  default long freeBytes() {
    return 0;
  }

  /** See {@link dev.memdi.memory.MemoryRules#affordable}. */
  default long affordable() {
    return Long.MAX_VALUE / 2;
  }

  /** A linearizable read of the home's table; null if it must be submitted instead. */
  default @Nullable Outcome readDirectly(Operation.Read read) {
    return null;
  }

  /** About how many writes in the home's log are not committed yet. */
  default long uncommittedWrites() {
    return 0;
  }

  /** Reports events for the metrics. */
  void count(CoordinatorEvent event, int times);

  /** Any thread may call it. */
  void schedule(Duration delay, Runnable task);

  /** Sends the outcomes of requests to their edges. */
  void answer(Map<WaitingExec, Outcome> outcomes);

  /** See {@link dev.memdi.store.AnswerDelivery#ignores}. */
  default boolean ignores(ActorRef<Answers> edge, long sequence, long allowance) {
    return false;
  }

  /** See {@link dev.memdi.store.AnswerDelivery#reportSlow}. Any thread may call it. */
  void reportSlow(ActorRef<Answers> edge, List<Answers.SlowStep> steps);

  long nanos();

  default long millis() {
    return nanos() / 1_000_000;
  }

  /** The wall clock. */
  long epochMicros();

  /**
   * Runs a long task off the event loop, before any other callback. The caller must not touch the
   * coordinator afterwards.
   */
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

  /** An executor that starts each {@link Coroutine} immediately, without a queue. */
  default Executor coroutineThreads() {
    return task -> Thread.ofPlatform().daemon().start(task);
  }

  /**
   * Sets the keep-alive task of the current batch. It runs about once a second while the batch
   * works off the event loop or reports {@link #worksLong}, possibly concurrently with the
   * coordinator.
   */
  void keepAlive(Runnable task);

  /** Reports a step of long work that occupies no thread, such as one of many fetches. */
  void worksLong();

  /** Reports that a shard has applied part of a long message, so that edges keep waiting. */
  void progressed();
}
