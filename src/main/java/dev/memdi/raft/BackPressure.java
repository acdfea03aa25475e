package dev.memdi.raft;

import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.Flusher;
import dev.memdi.store.Store;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what waits in the heap for a replica's store and its flushes. While they are far behind, a
 * leader holds writes back, and a follower ignores entries.
 */
final class BackPressure {
  private static final long MIN_DELTA = 512 << 10;
  private static final long MIN_READS = 1 << 20;

  /** Work in the store's mailbox. The store reports its progress four times within the limit. */
  final class Backlog {
    private final LongSupplier limit;
    private final Deque<Long> parts = new ArrayDeque<>();
    private long inParts;
    private long sincePart;

    private Backlog(LongSupplier limit) {
      this.limit = limit;
    }

    /** The store was just sent that many bytes. */
    void sent(long bytes) {
      sincePart += bytes;
      if (sincePart >= limit.getAsLong() / 4) {
        parts.add(sincePart);
        inParts += sincePart;
        sincePart = 0;
        actors.store().tell(new Store.Run(() -> thread.execute(() -> inParts -= parts.remove())));
      }
    }

    /** Leaves out the oldest part, which may be done already, or be one huge entry. */
    long bytes() {
      return parts.isEmpty() ? 0 : inParts - parts.element();
    }

    /** With the oldest part. */
    long allBytes() {
      return inParts;
    }

    boolean isFull() {
      return bytes() >= limit.getAsLong();
    }
  }

  final Backlog entries = new Backlog(this::maxEntries);
  final Backlog reads = new Backlog(this::maxReads);
  final ReplicaMemory memory;

  private final ReplicaEnvironment environment;
  private final ReplicaActors actors;
  private final Executor thread;
  private final boolean hasEngine;
  private Input.@Nullable Received reminder; // a heartbeat that follows an ignored entry
  private long progress;
  private long leaderCommit; // from the first ignored entry until the follower has caught up

  BackPressure(ReplicatorContext shared) {
    this.environment = shared.environment;
    this.actors = shared.actors;
    this.memory = new ReplicaMemory(environment.caches().account());
    this.thread = shared::run;
    this.hasEngine = environment.stores().isPresent();
    if (hasEngine) {
      // above what admitted entries usually add, since a pause delays reads; any task wakes us
      actors.publishedTable().limitDelta(() -> maxDelta() / 4 * 7, () -> thread.execute(() -> {}));
    }
  }

  /** The bytes that a leader may append, if that many are not committed or not on its disk yet. */
  long room(LongSupplier pending) {
    if (entries.isFull() || isDeltaFull()) {
      return 0;
    }
    return hasEngine ? maxEntries() - pending.getAsLong() : Long.MAX_VALUE;
  }

  /**
   * Returns what a follower takes of a message. It still takes all up to the first entry of a term,
   * since a new leader serves no reads before that is committed. It rejects nothing that follows an
   * ignored entry, or the leader would send it again at once.
   *
   * @param unwritten the bytes that are not on its disk yet
   */
  Input.Received admit(Input.Received received, RaftCore core, long unwritten) {
    if (!(received.message() instanceof Message.Append append) || append.term() < core.term()) {
      return received;
    }
    if (reminder != null && reminder.message().term() != append.term()) {
      reminder = null;
    }
    boolean awaitsDisk = append.entries().isEmpty() && append.commit() > core.log().lastIndex();
    if (reminder != null || isBehind(core) || (awaitsDisk && unwritten > 0)) {
      leaderCommit = append.commit();
    }
    if (reminder == null
        && !entries.isFull()
        && !isDeltaFull()
        && (append.entries().isEmpty() || !lacksMemory(unwritten))) {
      return received;
    }
    Log log = core.log();
    long previous = append.previousIndex();
    if (previous >= log.baseIndex() && !log.matches(previous, append.previousTerm())) {
      return reminder == null
          ? received
          : with(received, core.commit(), log.termAt(core.commit()), List.of());
    }
    List<Entry> taken =
        append.entries().stream()
            .takeWhile(
                it -> it.term() < append.term() || !(it.payload() instanceof Payload.Commands))
            .toList();
    if (taken.size() < append.entries().size()) {
      reminder = with(received, append.entries().getLast().last(), append.term(), List.of());
    }
    return with(received, previous, append.previousTerm(), taken);
  }

  /**
   * Once there is free memory again, returns a heartbeat that the core rejects. That makes the
   * leader send the ignored entries at once.
   */
  Optional<Input.Received> takeReminder(long unwritten) {
    if (reminder == null
        || entries.bytes() > maxEntries() / 2
        || isDeltaFull()
        || lacksMemory(unwritten)) {
      return Optional.empty();
    }
    Optional<Input.Received> due = Optional.of(reminder);
    reminder = null;
    return due;
  }

  /** Only what its own store and disk will free is worth the wait: a commit needs its answer. */
  private boolean lacksMemory(long unwritten) {
    return (entries.allBytes() + unwritten > 0 && memory.isOverLimit()) || memory.awaitsSave();
  }

  /** Whether a follower lacks committed entries because it ignored some or awaits its disk. */
  boolean isBehind(RaftCore core) {
    return core.commit() < leaderCommit;
  }

  /**
   * Whether one entry has made the delta huge, and its flush has progressed since the last call.
   */
  boolean takeProgressOfHugeFlush() {
    long before = progress;
    progress = environment.stores().map(ReplicaStores::progress).orElse(0L);
    return progress != before && actors.publishedTable().footprint() > 2 * maxDelta();
  }

  boolean isDeltaFull() {
    return hasEngine && actors.publishedTable().footprint() > maxDelta();
  }

  private static Input.Received with(Input.Received of, long index, long term, List<Entry> taken) {
    var it = (Message.Append) of.message();
    return new Input.Received(
        of.from(),
        new Message.Append(
            it.term(), index, term, taken, it.commit(), it.sentAt(), it.shardTime(), it.offer()));
  }

  /** One delta is flushed while the next one grows. */
  private long maxDelta() {
    return Math.max(MIN_DELTA, 2 * Flusher.limit(environment.caches().share().engineLog()));
  }

  private long maxEntries() {
    return hasEngine ? maxDelta() / 4 : environment.caches().share().log().memoryLogBytes();
  }

  private long maxReads() {
    return Math.max(MIN_READS, hasEngine ? maxEntries() : environment.raft().pendingBytes());
  }
}
