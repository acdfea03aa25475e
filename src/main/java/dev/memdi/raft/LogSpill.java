package dev.memdi.raft;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds;
import dev.memdi.engine.EngineException;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.maintenance.EntryRetention;
import dev.memdi.raft.storage.SpillStore;
import dev.memdi.raft.storage.SpillStore.Batch;
import dev.memdi.store.capacity.DataMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The retention of a leader with a storage engine. A snapshot transfer of its shard may take hours,
 * and the heap can't hold the writes of that time. So they are spilled to a {@link SpillStore}, and
 * sent from there. To the core, the receiver installs a snapshot until it has reached the log in
 * the heap. Only committed entries are spilled, so these appends are those that the core would have
 * sent.
 *
 * <p>Writes get half of the bytes that such a member acknowledges, so that it catches up.
 */
final class LogSpill implements EntryRetention {
  private static final Logger LOG = LoggerFactory.getLogger(LogSpill.class);

  /** This many slacks may wait for the worker, and may be written ahead of a member's progress. */
  private static final int SLACKS = 4;

  /** Beyond twice the table and some slacks, a new snapshot is cheaper than the spill. */
  private static final int SLACKS_ON_DISK = 64;

  private static final long MAX_SLACK_ON_DISK = 1 << 30;

  private record Sent(long last, long bytes) {}

  /** A member that needs spilled entries, now or after its snapshot. */
  private static final class Receiver {
    final Queue<Sent> unanswered = new ArrayDeque<>();
    final List<Batch> read = new ArrayList<>();
    long credit;
    long match;
    long chunks;
    long progressAt;
    long sentTo;
    long sentAt;
    long rewoundAt;
    boolean reading;
    boolean inTransit; // heartbeats overtake a large batch, and it may take long: it is not lost
    boolean probes; // with one batch, since the last ones were not answered

    void rewind(long now) {
      unanswered.clear();
      sentTo = match;
      rewoundAt = now;
    }
  }

  /** The entries after {@code from}, up to {@code to}. */
  private static final class Spill {
    final Map<NodeId, Receiver> receivers = new HashMap<>();
    final SpillStore store;
    final long term;
    final long from;
    long to;
    long bytes;
    long tableBytes;
    long countedTo; // the credit has paid for the entries up to here
    boolean failed;

    Spill(SpillStore store, RaftCore core, long from) {
      this.store = store;
      this.term = core.term();
      this.from = from;
      this.to = from;
      this.countedTo = core.log().lastIndex();
    }
  }

  private final int shard;
  private final CacheBudget caches;
  private final DataMemory memory;
  private final Supplier<SpillStore> stores;
  private final Executor worker;
  private final Executor replicator;
  private final BiConsumer<NodeId, Message> sender;
  private final Set<NodeId> stuck = new HashSet<>(); // writes do not wait at each attempt
  private @Nullable Spill spill;
  private ClusterView view = ClusterView.EMPTY;
  private long writingTo; // 0 while the worker writes nothing
  private long room = Long.MAX_VALUE;
  private long needsAfter = Long.MAX_VALUE;
  private boolean usesBudget;

  /**
   * @param worker may wait for the disk, and runs its tasks in order
   * @param replicator runs tasks on the thread that calls this object, and then {@link #review}
   */
  LogSpill(
      int shard,
      ReplicaEnvironment environment,
      Supplier<SpillStore> stores,
      Executor worker,
      Executor replicator,
      BiConsumer<NodeId, Message> sender) {
    this.shard = shard;
    this.caches = environment.caches();
    this.memory = environment.memory();
    this.stores = stores;
    this.worker = worker;
    this.replicator = replicator;
    this.sender = sender;
  }

  @Override
  public void viewChanged(ClusterView changed) {
    view = changed;
  }

  @Override
  public long room() {
    return room;
  }

  @Override
  public long longestHold(RaftCore core) {
    return core.parameters().quorumNanos() / HOLDS_PER_TIMEOUT;
  }

  @Override
  public boolean withholdsChunks(RaftCore core, NodeId member) {
    Progress progress =
        core.role() instanceof Role.Leader leader ? leader.peers().get(member) : null;
    return spill != null && progress != null && progress.match() >= spill.from;
  }

  @Override
  public long needsAfter() {
    return needsAfter;
  }

  @Override
  public boolean spills() {
    return spill != null;
  }

  /** The core ignores rejections during a snapshot. */
  @Override
  public void received(Input.Received received) {
    Spill current = spill;
    if (current != null && received.message() instanceof Message.Rejected rejected) {
      Receiver receiver = current.receivers.get(received.from());
      if (receiver == null || receiver.match < current.from || rejected.term() != current.term) {
        return;
      }
      if (rejected.previousIndex() <= receiver.match) {
        current.failed |= rejected.sentAt() > receiver.progressAt; // it has lost entries
      } else if (!receiver.inTransit
          && rejected.previousIndex() <= receiver.sentTo
          && rejected.sentAt() >= receiver.rewoundAt) {
        receiver.rewind(receiver.sentAt + 1);
      }
    }
  }

  @Override
  public void noteTransfer(NodeId member, boolean inTransit) {
    Receiver receiver = spill == null ? null : spill.receivers.get(member);
    if (receiver != null) {
      receiver.inTransit = inTransit;
    }
  }

  @Override
  public boolean review(RaftCore core, long now, boolean heartbeat) {
    room = Long.MAX_VALUE;
    needsAfter = Long.MAX_VALUE;
    boolean keeps = true;
    if (spill != null && (!core.isLeader() || core.term() != spill.term)) {
      end();
    }
    if (core.role() instanceof Role.Leader leader) {
      review(core, leader, now);
      keeps =
          !(leader.snapshot() instanceof Role.SnapshotState.Ready ready)
              || (needsAfter != Long.MAX_VALUE && ready.base().index() >= oldest(core.log()));
    }
    boolean uses = spill != null || core.log().bytesAfter(needsAfter) > own();
    if (uses != usesBudget) {
      usesBudget = uses;
      caches.retains(shard, uses);
    }
    return keeps;
  }

  private void review(RaftCore core, Role.Leader leader, long now) {
    Log log = core.log();
    long needed =
        leader.snapshot() instanceof Role.SnapshotState.Ready ready
            ? ready.base().index()
            : Long.MAX_VALUE;
    // Only a spill that is in progress waits for a silent member.
    long patience =
        spill == null ? core.parameters().quorumNanos() : core.parameters().storingNanos();
    for (Progress member : leader.peers().values()) {
      if (member.match() < needed
          && member.match() >= oldest(log)
          && (now - member.heardAt() < patience || fitsHeap(core, member.match()))) {
        needed = member.match();
      }
    }
    if (fitsHeap(core, needed) && (spill == null || log.bytesAfter(needed) <= slack() / 2)) {
      end();
      needsAfter = needed;
      return;
    }
    if (spill == null && needed >= log.baseIndex()) {
      spill = new Spill(stores.get(), core, log.floor(needed));
    }
    Spill current = spill;
    if (current == null || isLost(current, core, leader)) {
      end();
      return;
    }
    write(current, core);
    needsAfter = fitsHeap(core, needed) ? Math.min(needed, current.to) : current.to;
    current.receivers.keySet().retainAll(leader.peers().keySet());
    stuck.retainAll(leader.peers().keySet());
    long appended = log.bytesAfter(current.countedTo);
    current.countedTo = log.lastIndex();
    leader.peers().forEach((id, member) -> serve(current, core, id, member, appended, now));
  }

  /** The first entry does not count, or each huge one would begin a spill for the slower member. */
  private boolean fitsHeap(RaftCore core, long index) {
    Log log = core.log();
    if (index >= core.commit()) {
      return true;
    }
    long beyond = log.bytesAfter(index) - log.bytesAfter(core.commit()) - slack();
    return index >= log.baseIndex()
        && !(hasTooManyEntries(log) && log.middle(index) == log.baseIndex())
        && (beyond <= 0 || beyond <= log.entriesFrom(index + 1, 0).getFirst().bytes());
  }

  /** Whether the spill has a gap, the worker is far behind, or it takes too much disk. */
  private boolean isLost(Spill current, RaftCore core, Role.Leader leader) {
    if (leader.snapshot() instanceof Role.SnapshotState.Ready ready) {
      current.tableBytes = (long) ready.chunks() * caches.share().log().chunkBytes();
    }
    Log log = core.log();
    long waiting = log.bytesAfter(writingTo) - log.bytesAfter(core.commit());
    return current.failed
        || current.to < log.baseIndex()
        || (writingTo != 0 && waiting > SLACKS * slack())
        || current.bytes - 2 * current.tableBytes
            > Math.min(SLACKS_ON_DISK * slack(), MAX_SLACK_ON_DISK)
        || memory.room(shard) == WriteBounds.Room.DISK_FULL;
  }

  private void write(Spill current, RaftCore core) {
    Log log = core.log();
    long waiting = log.bytesAfter(current.to) - log.bytesAfter(core.commit());
    if (writingTo != 0 || waiting == 0 || (waiting < own() / 4 && !hasTooManyEntries(log))) {
      return;
    }
    List<Batch> batches = new ArrayList<>();
    long last = current.to;
    for (long bytes = 0; last < core.commit() && bytes < own(); last = batches.getLast().last()) {
      List<Entry> entries =
          log.entriesFrom(last + 1, core.parameters().batchBytes()).stream()
              .filter(entry -> entry.last() <= core.commit())
              .toList();
      batches.add(new Batch(log.termAt(last), entries));
      bytes += batches.getLast().bytes();
    }
    writingTo = last;
    onWorker(
        current,
        () -> {
          batches.forEach(current.store::add);
          return batches;
        },
        written -> {
          current.to = written.isEmpty() ? current.to : writingTo;
          current.bytes += written.stream().mapToLong(Batch::bytes).sum();
          writingTo = 0;
        });
  }

  private void serve(
      Spill current, RaftCore core, NodeId id, Progress member, long appended, long now) {
    if (!(member.mode() instanceof Progress.Mode.Installing installing)) {
      current.receivers.remove(id);
      return;
    }
    Receiver receiver = current.receivers.get(id);
    if (receiver == null) {
      receiver = new Receiver();
      receiver.credit = SLACKS * slack();
      receiver.match = member.match();
      receiver.progressAt = receiver.rewoundAt = now;
      current.receivers.put(id, receiver);
    }
    long chunks = Math.max(0, installing.acknowledged() - receiver.chunks);
    long acknowledged = chunks * caches.share().log().chunkBytes();
    while (!receiver.unanswered.isEmpty() && receiver.unanswered.element().last <= member.match()) {
      acknowledged += receiver.unanswered.remove().bytes;
    }
    if (chunks > 0 || member.match() != receiver.match) {
      receiver.progressAt = now;
      receiver.probes = false;
      stuck.remove(id);
    } else if (now - receiver.progressAt > PATIENCE * core.parameters().quorumNanos()) {
      stuck.add(id);
    }
    receiver.chunks += chunks;
    receiver.match = member.match();
    receiver.credit = Math.min(receiver.credit + acknowledged / 2, SLACKS * slack()) - appended;
    if (!stuck.contains(id) && !view.isSick(id.name())) {
      room = Math.min(room, receiver.credit);
    } else {
      receiver.credit = Math.max(0, receiver.credit); // debt would slow down writes later
    }
    if (member.match() >= current.from
        && now - member.heardAt() < core.parameters().quorumNanos()) {
      send(current, core, id, receiver, now);
    }
  }

  private void send(Spill current, RaftCore core, NodeId id, Receiver receiver, long now) {
    for (Batch batch : receiver.read) {
      long previous = batch.entries().getFirst().first() - 1;
      if (previous <= receiver.sentTo && batch.last() > receiver.sentTo) { // else it was rewound
        sender.accept(
            id,
            new Message.Append(
                core.term(),
                previous,
                batch.previousTerm(),
                batch.entries(),
                core.commit(),
                now,
                core.shardTime(now)));
        receiver.unanswered.add(new Sent(batch.last(), batch.bytes()));
        receiver.sentTo = batch.last();
        receiver.sentAt = now;
      }
    }
    receiver.read.clear();
    long inFlight = receiver.unanswered.stream().mapToLong(Sent::bytes).sum();
    receiver.sentAt = receiver.inTransit ? now : receiver.sentAt;
    long silence = now - Math.max(receiver.sentAt, receiver.progressAt);
    if (inFlight == 0 || silence > core.parameters().overdueNanos(inFlight)) {
      receiver.probes |= inFlight > 0;
      receiver.unanswered.clear();
      receiver.sentTo = receiver.match;
      inFlight = 0;
    }
    long free = receiver.probes ? 1 - inFlight : core.parameters().windowBytes() - inFlight;
    long after = receiver.sentTo;
    if (!receiver.reading && free > 0 && after < current.to) {
      receiver.reading = true;
      onWorker(
          current,
          () -> current.store.after(after, free),
          batches -> {
            receiver.reading = false;
            receiver.read.addAll(batches);
            current.failed |= batches.isEmpty();
          });
    }
  }

  /** A spill that fails costs a new snapshot, but the replica itself is sound. */
  private void onWorker(Spill current, Supplier<List<Batch>> task, Consumer<List<Batch>> then) {
    worker.execute(() -> {
      try {
        List<Batch> batches = task.get();
        replicator.execute(() -> then.accept(batches));
      } catch (EngineException e) {
        LOG.warn(
            "{}: can't keep the log for a replica that lags: {}",
            Keyspaces.nameOf(shard),
            e.getMessage());
        replicator.execute(() -> {
          current.failed = true;
          then.accept(List.of());
        });
      }
    });
  }

  private void end() {
    if (spill != null) {
      worker.execute(spill.store::delete);
      spill = null;
    }
  }

  /** The entries after this index can be sent. */
  private long oldest(Log log) {
    return spill == null ? log.baseIndex() : Math.min(spill.from, log.baseIndex());
  }

  private boolean hasTooManyEntries(Log log) {
    return log.entryCount() > caches.share().log().logEntries();
  }

  private long own() {
    return caches.share().log().memoryLogBytes();
  }

  /** A member may lag by this much before its entries are spilled. */
  private long slack() {
    return Math.max(own(), caches.retainedBytes() / 2);
  }
}
