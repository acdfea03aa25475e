package dev.memdi.leaderless.log;

import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.StoredWrites;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * This node's replica of a partition: its state, what it knows of the other replicas, and its log
 * if the keyspace is on disk. Every merge passes through here, so the log misses none.
 */
public final class LocalReplica {
  private final String name;
  private final PartitionPlan plan;
  private final PartitionListener listener;
  private final PartitionState state;
  private final Optional<PartitionLog> log;

  private final Durability durability;
  private final StoredChange.Complete found;

  private final StoredWrites stored;
  private final OtherReplicas others;
  private boolean isUpToDate;
  private long epoch;
  private long erasure;
  private DotSet toSpread = DotSet.NONE;

  /**
   * @param name of this node
   * @param log empty if the keyspace is in memory
   * @param found whether the replica starts with everything that other replicas count on
   */
  public LocalReplica(
      String name,
      PartitionPlan plan,
      PartitionListener listener,
      PartitionState state,
      Optional<PartitionLog> log,
      StoredChange.Complete found) {
    this.name = name;
    this.plan = plan;
    this.listener = listener;
    this.state = state;
    this.log = log;
    this.durability = log.map(PartitionLog::durability).orElse(Durability.MEMORY);
    this.found = found;
    this.stored = new StoredWrites(durability);
    log.ifPresent(present -> stored.set(present.onDisk()));
    this.others = new OtherReplicas(state, found.complete(), found.replicaCount(), stored);
  }

  /** Returns this replica without any data. See {@link PartitionLog#reset}. */
  public LocalReplica reset(PartitionState empty) {
    Optional<PartitionLog> emptyLog = log.map(present -> present.reset(empty));
    return new LocalReplica(name, plan, listener, empty, emptyLog, StoredChange.Complete.NOT);
  }

  /** The name of this node. */
  public String name() {
    return name;
  }

  public PartitionPlan plan() {
    return plan;
  }

  /** The message that carries these states to another replica. */
  public PartitionMessage replicate(Put put) {
    return new PartitionMessage.Replicate(name, others.ownStatus(), put);
  }

  /** The message that reports this replica's status, and may ask for that of the receiver. */
  public PartitionMessage ack(boolean asks) {
    return new PartitionMessage.ReplicaAck(name, others.ownStatus(), asks);
  }

  /** Whether the log can be reset. */
  public boolean isIdle() {
    return log.isEmpty() || log.get().isIdle();
  }

  /** The epoch in which the replica was complete according to its log; 0 if there is none. */
  public long completeAt() {
    return found.complete() ? found.epoch() : 0;
  }

  /** Notes the epoch of a new replica assignment, for the log. */
  public void assignmentChanged(long now) {
    epoch = now;
  }

  public PartitionState state() {
    return state;
  }

  /** The size of all values in these rows. */
  public long valueBytes(Stream<Key> rows) {
    return rows.mapToLong(state.table()::size).sum();
  }

  public OtherReplicas others() {
    return others;
  }

  /** Whether the replica acknowledges only what is on disk. */
  public boolean isSync() {
    return durability == Durability.SYNC;
  }

  public boolean isOnDisk() {
    return log.isPresent();
  }

  public Optional<PartitionLog> log() {
    return log;
  }

  /** Whether changes must wait, because a storage engine or the log is far behind. */
  public boolean isCongested() {
    return log.isPresent() && log.get().isCongested();
  }

  /** Whether these states would add open context to a replica in an engine that has too much. */
  public boolean lacksCapacityFor(Put put) {
    return log.isPresent() && log.get().lacksCapacityFor(put);
  }

  /** Whether the log needs a {@link PartitionLogMessage.Continue} soon. */
  public boolean awaitsRetry() {
    return log.isPresent() && log.get().awaitsRetry();
  }

  /** Whether the partition knows something that may not be on disk. */
  public boolean hasUnsaved() {
    return log.isPresent() && log.get().isBehind();
  }

  /** Whether all replicas have what this one had at the first call, and any snapshot is saved. */
  public boolean erase(long id, boolean saves) {
    toSpread = id == erasure ? toSpread : state.versionVector();
    erasure = id;
    boolean isHeld = others.holders(toSpread, false) >= others.replicaCount();
    boolean hasSpread = others.isAssigned() ? isHeld : state.versionVector().isEmpty();
    return hasSpread && (!saves || log.isEmpty() || log.get().saveFor(id));
  }

  /** Merges the states of some keys, and queues them for the log. */
  public void merge(Put put) {
    log.ifPresent(present -> present.unsaved().addNext(put));
    listener.replaced(state.merge(put));
    state.table().endChanges();
  }

  /** Merges a page of a full sync. Returns false if the page before it is missing. */
  public boolean merge(Page page) {
    log.ifPresent(present -> present.unsaved().addNext(page));
    return state.merge(page);
  }

  /** Returns whether more is on disk than before. */
  public boolean on(PartitionLogMessage about) {
    boolean isMore = log.isPresent() && log.get().on(about);
    if (isMore) {
      stored.set(log.get().onDisk());
      others.forgetWhatAllHave();
    }
    return isMore;
  }

  /** Sets whether this node waits until all replicas have its writes on disk. */
  public void awaitDisk(boolean wait) {
    stored.await(wait && log.isPresent());
  }

  /**
   * @param written the partition's own writes since the last call
   * @param force whether another node waits until it is on disk
   */
  public void save(Map<Key, DotSet> written, boolean force) {
    log.ifPresent(present -> {
      present.unsaved().add(written);
      present.write(complete(), force || stored.isAwaited());
    });
    if (!isUpToDate && log.isPresent() && others.othersKeptAll()) {
      isUpToDate = true;
      log.get().caughtUp();
    }
  }

  private StoredChange.Complete complete() {
    int replicaCount = others.counted() > plan.expect() ? others.counted() : 0;
    return new StoredChange.Complete(
        others.isComplete(), others.isComplete() ? epoch : 0, replicaCount);
  }

  /** Ignores all messages but those of the log, and calls {@code whenDone} when all is on disk. */
  public Behavior<PartitionCommand> shutDown(Runnable whenDone) {
    if (log.orElseThrow().shutDown(complete())) {
      whenDone.run();
      return Behaviors.ignore();
    }
    return Behaviors.receiveMessage(command -> {
      if (command instanceof PartitionLogMessage about) {
        try {
          on(about);
          return shutDown(whenDone);
        } catch (EngineException _) { // the next start finds the log as after a crash
          whenDone.run();
          return Behaviors.ignore();
        }
      }
      return Behaviors.same();
    });
  }
}
