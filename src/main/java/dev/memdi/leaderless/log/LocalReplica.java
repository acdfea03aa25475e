package dev.memdi.leaderless.log;

import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.StoredWrites;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.message.PartitionCommand;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** What a partition begins with, and its part on disk. If it is in memory, there is none. */
public final class LocalReplica {
  private final PartitionState state;
  private final Optional<PartitionLog> log;
  private final Optional<ActorRef<Object>> opener;
  private final Durability durability;
  private final StoredChange.Complete found;
  private final int expect;
  private final StoredWrites stored;
  private final OtherReplicas others;
  private boolean awaited;
  private boolean isUpToDate;
  private long epoch;

  private LocalReplica(
      PartitionState state,
      Optional<PartitionLog> log,
      Optional<ActorRef<Object>> opener,
      Durability durability,
      StoredChange.Complete found,
      int expect) {
    this.state = state;
    this.log = log;
    this.opener = opener;
    this.durability = durability;
    this.found = found;
    this.expect = expect;
    this.stored = new StoredWrites(durability);
    log.ifPresent(present -> stored.set(present.onDisk()));
    this.others = new OtherReplicas(state, found.complete(), found.replicaCount(), stored);
  }

  /** For a partition in memory that begins without any keys. */
  public static LocalReplica none(PartitionParts parts) {
    return new LocalReplica(
        parts.emptyState(),
        Optional.empty(),
        Optional.empty(),
        Durability.MEMORY,
        parts.plan().initialCompleteness(),
        parts.plan().expect());
  }

  /**
   * @param state what the log says
   * @param opener the actor that opens the log again if it fails
   * @param found whether the log has all that other replicas count on
   * @param expect see {@code PartitionPlan}
   */
  public static LocalReplica of(
      PartitionState state,
      PartitionLog log,
      ActorRef<Object> opener,
      boolean isSync,
      StoredChange.Complete found,
      int expect) {
    return new LocalReplica(
        state,
        Optional.of(log),
        Optional.of(opener),
        isSync ? Durability.SYNC : Durability.ASYNC,
        found,
        expect);
  }

  /**
   * For the same partition after it has forgotten everything. See {@link PartitionLog#reset}.
   *
   * @param parts those that it has then
   */
  public LocalReplica anew(PartitionParts parts) {
    PartitionState empty = parts.emptyState();
    return new LocalReplica(
        empty,
        log.map(present -> present.reset(empty)),
        opener,
        durability,
        StoredChange.Complete.NOT,
        expect);
  }

  /** Whether the log can begin anew. */
  public boolean isIdle() {
    return log.isEmpty() || log.get().isIdle();
  }

  /** The epoch in which the partition was complete, as the log says; 0 if there is none. */
  public long completeAt() {
    return found.complete() ? found.epoch() : 0;
  }

  /** The cluster has other seats for the partition. */
  public void moved(long now) {
    epoch = now;
  }

  public PartitionState state() {
    return state;
  }

  public OtherReplicas others() {
    return others;
  }

  /** Whether only what is on disk counts as taken in. */
  public boolean isSync() {
    return durability == Durability.SYNC;
  }

  public boolean isOnDisk() {
    return log.isPresent();
  }

  /** Whether the partition knows something that may not be on disk. */
  public boolean hasUnsaved() {
    return log.isPresent() && log.get().isBehind();
  }

  /** To be called before these states are merged. */
  public void merges(Put put) {
    log.ifPresent(present -> present.unsaved().addNext(put));
  }

  /** To be called before this page is merged. */
  public void merges(Page page) {
    log.ifPresent(present -> present.unsaved().addNext(page));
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

  /** Whether somebody on this node waits until all replicas have on disk what it has. */
  public void awaitDisk(boolean wait) {
    awaited = wait && log.isPresent();
    stored.await(awaited);
  }

  /**
   * @param written the partition's own writes since the last call
   * @param force whether another node waits until it is on disk
   */
  public void save(Map<Key, DotSet> written, boolean force) {
    log.ifPresent(present -> {
      present.unsaved().add(written);
      present.write(complete(), force || awaited);
    });
    if (!isUpToDate && opener.isPresent() && others.othersKeptAll()) {
      isUpToDate = true;
      opener.ifPresent(present -> present.tell(new LogOpener.UpToDate()));
    }
  }

  private StoredChange.Complete complete() {
    int replicaCount = others.counted() > expect ? others.counted() : 0;
    return new StoredChange.Complete(
        others.isComplete(), others.isComplete() ? epoch : 0, replicaCount);
  }

  /**
   * Writes all that is left. The partition does nothing else any more. One in memory goes on.
   *
   * @param partition as it is
   */
  public Behavior<PartitionCommand> settle(
      Map<Key, DotSet> written, Runnable whenDone, Behavior<PartitionCommand> partition) {
    if (log.isEmpty()) {
      whenDone.run();
      return partition;
    }
    save(written, true);
    return settle(whenDone);
  }

  private Behavior<PartitionCommand> settle(Runnable whenDone) {
    if (log.orElseThrow().shutDown(complete())) {
      whenDone.run();
      return Behaviors.ignore();
    }
    return Behaviors.receiveMessage(command -> {
      if (command instanceof PartitionLogMessage about) {
        on(about);
        return settle(whenDone);
      }
      return Behaviors.same();
    });
  }
}
