package dev.memdi.raft.core.loss;

import dev.memdi.api.Status;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds acknowledged writes that were lost because a replica had to remove them from its log. It
 * considers unconditional sets only, because nothing else is acknowledged before it is committed.
 * The log does not record whether a client requested {@code ack=leader}. A removed write is judged
 * by what was applied before, and by what is committed afterwards:
 *
 * <pre>
 *   removed ─ the store has applied the same write (incarnation, sequence) already, or its edge
 *      │      had given it up ──────────────────────────────────────────────────────────► forgotten
 *      │    ─ it is committed elsewhere in the log ─────────────────────────────────────► forgotten
 *      │    ─ its edge no longer waits for it (floor, closed session), or the log has continued
 *      │      for longer than any request lasts ────────────────────────────────────────► LOST
 *      └──── a snapshot replaces the log, and may contain it or not ────────────────────► UNDECIDED
 * </pre>
 *
 * <p>The log can't show what was applied before, because it may be compacted. The store can, if it
 * is asked before it applies anything more ({@link #after(long, Sessions)}). The number of writes
 * and their size are limited. The oldest are dropped first, and counted.
 */
public final class RemovedWrites {
  /** The maximum number of writes that one replica tracks. */
  public static final int MAX = 256;

  /** The maximum number of bytes of their keys. */
  public static final int MAX_KEY_BYTES = 64 << 10;

  /** The result of earlier writes, from the applied state. */
  public interface Sessions {
    /** Whether the write was applied, or can't be applied any more. */
    boolean isSettled(long incarnation, long sequence);
  }

  private final RemovedWriteRules rules;
  private final List<RemovedWrite> removed;
  private final long lost;
  private final long dropped;
  private final boolean pending;
  private final boolean asks;

  private RemovedWrites(
      RemovedWriteRules rules, List<RemovedWrite> removed, long lost, long dropped) {
    this.rules = rules;
    this.removed = List.copyOf(removed);
    this.lost = lost;
    this.dropped = dropped;
    this.pending = removed.stream().anyMatch(RemovedWrite::isPending);
    this.asks = removed.stream().anyMatch(RemovedWrite::asks);
  }

  public static RemovedWrites empty(RemovedWriteRules rules) {
    return new RemovedWrites(rules, List.of(), 0, 0);
  }

  /** The number of writes that were judged lost. */
  public long lost() {
    return lost;
  }

  /** The number of writes that are not tracked because there were too many. */
  public long dropped() {
    return dropped;
  }

  /** Whether the store must be asked before it applies the next committed entries. */
  public boolean asks() {
    return asks;
  }

  /**
   * The result after a step of the replica. It costs nothing unless entries were removed, or the
   * outcome of removed ones is open.
   *
   * @param before the replica before the step
   * @param nowMillis the node's wall clock
   */
  public RemovedWrites after(RaftCore before, StepResult step, long nowMillis) {
    RemovedWrites ledger = this;
    RaftCore now = step.next();
    for (DurableChange change : step.persist()) {
      if (change instanceof DurableChange.TailRemoved tail) {
        ledger = ledger.noting(before, tail.from() - 1, RemovedWrite.State.OPEN, now, nowMillis);
      } else if (change instanceof DurableChange.SnapshotInstalled) {
        long commit = Math.max(before.log().baseIndex(), before.commit());
        ledger = ledger.noting(before, commit, RemovedWrite.State.UNDECIDED, now, nowMillis);
      }
    }
    return ledger.pending ? ledger.judged(before, now) : ledger;
  }

  /**
   * The result after the store was asked. The store has applied the log up to {@code appliedIndex}.
   * If that is its state from when a write was removed, it knows whether the write had been applied
   * before. Later it may have forgotten.
   */
  public RemovedWrites after(long appliedIndex, Sessions sessions) {
    return mapped(r -> {
      if (!r.asks() || appliedIndex < r.commit()) {
        return r;
      }
      if (appliedIndex > r.commit()) {
        return r.tooLate();
      }
      return sessions.isSettled(r.id().incarnation(), r.id().sequence()) ? null : r.notDoneBefore();
    });
  }

  /** Adds the writes that were in the log of {@code before} after that index. */
  private RemovedWrites noting(
      RaftCore before, long after, RemovedWrite.State state, RaftCore now, long nowMillis) {
    if (!rules.notesRemoved()) {
      return this;
    }
    LinkedHashMap<RemovedWrite.Id, RemovedWrite> byId = new LinkedHashMap<>();
    removed.forEach(one -> byId.put(one.id(), one));
    String by = now.leader().map(id -> id.name()).orElse("another node");
    for (Entry entry : before.log().between(after, before.log().lastIndex())) {
      RemovedWrite.in(
          entry,
          "%s leads in term %d".formatted(by, now.term()),
          nowMillis,
          before.commit(),
          state,
          one -> byId.putLast(one.id(), one)); // removed again: moves to the end
    }
    return bounded(List.copyOf(byId.values()));
  }

  private RemovedWrites bounded(List<RemovedWrite> all) {
    long bytes = all.stream().mapToLong(RemovedWrite::keyBytes).sum();
    int first = 0;
    while (all.size() - first > MAX || bytes > MAX_KEY_BYTES) {
      bytes -= all.get(first++).keyBytes();
    }
    return new RemovedWrites(rules, all.subList(first, all.size()), lost, dropped + first);
  }

  private RemovedWrites judged(RaftCore before, RaftCore now) {
    RemovedWrites ledger = this;
    if (now.commit() > before.commit()) {
      long from = Math.max(before.commit(), now.log().baseIndex());
      if (from > before.commit()) {
        ledger = ledger.mapped(RemovedWrite::undecided); // a snapshot came between
      }
      for (Entry entry : now.log().between(from, now.commit())) {
        ledger = ledger.judged(new CommittedWrites(entry));
      }
    }
    return ledger;
  }

  private RemovedWrites judged(CommittedWrites committed) {
    return mapped(r -> {
      if (r.isOpen() && rules.isSaved(committed.holds(r.id()))) {
        return null;
      }
      return committed.givesUp(r) ? r.givenUp() : r;
    });
  }

  /**
   * Replaces each write by the result of {@code judge}. Null removes it, because it is not lost.
   */
  private RemovedWrites mapped(Function<RemovedWrite, @Nullable RemovedWrite> judge) {
    long nowLost = lost;
    List<RemovedWrite> judged = new ArrayList<>();
    for (RemovedWrite one : removed) {
      RemovedWrite then = judge.apply(one);
      if (then != null) {
        nowLost += then.isLost() && !one.isLost() ? 1 : 0;
        judged.add(then);
      }
    }
    return judged.equals(removed) ? this : new RemovedWrites(rules, judged, nowLost, dropped);
  }

  /** The tracked writes, in the order in which they were removed. */
  public List<Status.Loss> losses(int shard) {
    return removed.stream().map(r -> r.loss(shard)).toList();
  }
}
