package dev.memdi.raft;

import dev.memdi.api.Assurance;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.raft.request.OfferedEntries;
import dev.memdi.store.LoopBudget;
import dev.memdi.store.PublishedTable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Reads a shard's table on this node without a message to the replica's actors. The reader uses its
 * own thread. It looks at the table that the store {@link PublishedTable publishes}, and at the
 * permit that the replicator publishes.
 *
 * <pre>
 *   Store ────── the table, up to an index ──────► PublishedTable ──┐ 1
 *                                                                   ├─► reader ─► answer
 *   Replicator ─ its core, after each step, ─────► permit ──────────┘ 2
 *                before the effects                clock ────────────3
 * </pre>
 *
 * <p><b>Why such a read is linearizable.</b> It takes effect at the moment when the permit is read
 * (2), which lies between its start and its end. Two things hold then:
 *
 * <ul>
 *   <li>No other replica leads. The clock is read after the permit (3), so a lease that is valid by
 *       that time was valid at (2). A leader that gives up its lease early, because it transfers
 *       leadership or has heard of another leader, publishes a new permit before it sends any
 *       message. And (2) reads the latest permit.
 *   <li>The table has everything that was acknowledged to any client by then. What an earlier
 *       leader committed lies before this term's first entry, which is committed. What this leader
 *       commits is in a permit before the store and the followers learn of it, and so before any
 *       client gets an answer. A table that lacks anything that the permit calls committed is not
 *       read. The table is older than the permit, so the check can only be too strict. A follower
 *       may commit earlier, but only what the leader has offered. An offer is in a permit before it
 *       is sent, and the keys of offered entries are not read.
 * </ul>
 *
 * The table contains committed writes only, so no client sees a write that is undone later. A pause
 * after (2), however long, only makes the answer slow: it was correct at (2). After a pause between
 * (1) and (2), or between (2) and (3), the read goes to the actors.
 *
 * <p>The actors also handle reads of an expired key until an entry has reached its deadline.
 */
public final class DirectReads {
  private static final Assurance LINEARIZABLE = new Assurance.Linearizable();

  private final Clock clock;
  private final LongAdder served = new LongAdder();
  private volatile @Nullable Opening opening;

  public DirectReads(Clock clock) {
    this.clock = clock;
  }

  /**
   * A replica's state after its latest step, published for readers that bypass its actors.
   *
   * @param confirmedAt when a majority last confirmed the leadership, if this replica leads
   * @param heardAt when it last heard from its leader, if it follows one; else {@link
   *     RaftCore#NEVER}
   */
  record Permit(RaftCore core, long confirmedAt, long heardAt, OfferedEntries offered) {
    private static final Duration LONG_AGO = Duration.ofDays(365);

    static Permit of(RaftCore core, OfferedEntries offered, long heardAt, long now) {
      return new Permit(core, core.majorityConfirmedAt(now), heardAt, offered);
    }

    /**
     * Whether a linearizable read may use a table up to that index.
     *
     * @param resumedAt the end of the last pause that the clock did not count
     */
    boolean isLinearizable(long appliedIndex, long now, long resumedAt) {
      return core.mayBeReadDirectly(appliedIndex, confirmedAt, now, resumedAt);
    }

    /** Whether a follower may have answered a write that this linearizable read must see. */
    boolean mustWait(Operation.Read read) {
      return !core.rules().mayReadBesideOffers(offered.conflictWith(read));
    }

    /** Whether a table up to that index has everything that the replica knows to be committed. */
    boolean reflects(long appliedIndex) {
      return appliedIndex >= core.commit();
    }

    /**
     * Whether the replica answers local reads. A learner may still be empty, however recently it
     * has heard from its leader.
     */
    boolean servesLocalReads() {
      return core.isLeader() || core.mayCampaign();
    }

    /**
     * The time since the replica last heard from its leader. A leader is only behind by the entries
     * that it has offered.
     */
    Duration staleness(long now) {
      if (core.isLeader()) {
        return offered.age(core.shardTime(now));
      }
      return heardAt == RaftCore.NEVER ? LONG_AGO : Duration.ofNanos(Math.max(0, now - heardAt));
    }
  }

  /** The publications of one set of actors, from start to stop. */
  private static final class Opening {
    final PublishedTable publishedTable;
    volatile @Nullable Permit permit;
    volatile boolean used;

    Opening(PublishedTable publishedTable) {
      this.publishedTable = publishedTable;
    }
  }

  /** Starts with a new table, for which there is no permit yet. */
  void open(PublishedTable publishedTable) {
    opening = new Opening(publishedTable);
  }

  /** Publishes the permit of a step. Must be called before the step's effects are executed. */
  void permit(Permit permit) {
    Opening current = opening;
    if (current != null) {
      current.permit = permit;
    }
  }

  /** Stops direct reads. */
  void close() {
    Opening current = opening;
    if (current != null) {
      current.permit = null;
    }
    opening = null;
  }

  /** Whether there was any linearizable read since the last call. */
  boolean wereUsed() {
    Opening current = opening;
    if (current == null || !current.used) {
      return false;
    }
    current.used = false;
    return true;
  }

  /** The table of this node's replica, however old it is; empty if there is no replica. */
  public Optional<PublishedTable> table() {
    Opening current = opening;
    return current == null ? Optional.empty() : Optional.of(current.publishedTable);
  }

  /** Whether this node's replica takes itself for the leader, and has applied any entry. */
  public boolean leads() {
    Opening current = opening;
    Permit permit = current == null ? null : current.permit;
    return permit != null && permit.core().isLeader() && appliedIndex() > 0;
  }

  /** The number of indices in this replica's log that it does not know to be committed. */
  public long uncommittedWrites() {
    Opening current = opening;
    Permit permit = current == null ? null : current.permit;
    return permit == null ? 0 : permit.core().log().lastIndex() - permit.core().commit();
  }

  /** See {@link PublishedTable#lastChange}; 0 if there is no replica. */
  public long lastChange() {
    Opening current = opening;
    return current == null ? 0 : current.publishedTable.lastChange();
  }

  /** The last index that this node's replica has applied; -1 if there is no replica. */
  public long appliedIndex() {
    Opening current = opening;
    return current == null ? -1 : current.publishedTable.appliedIndex();
  }

  /** How many linearizable reads were answered. */
  long served() {
    return served.sum();
  }

  /** The answer, or null if the read must go to the actors, as a large one does. Thread-safe. */
  public @Nullable Outcome read(Operation.Read read, Consistency consistency) {
    Glance glance = glance(consistency);
    Outcome outcome = glance == null ? null : glance.read(read);
    boolean large =
        outcome instanceof Outcome.Done(Result result, _)
            && !(result instanceof Result.Many) // the table has checked it
            && SizeEstimate.of(result) > PublishedTable.LARGE_ANSWER;
    return large ? null : outcome;
  }

  /**
   * The table at the time of the call, or null if the read must go to the actors. It answers reads
   * that had started by then. Thread-safe.
   */
  public @Nullable Glance glance(Consistency consistency) {
    Opening current = opening;
    if (current == null) {
      return null;
    }
    return switch (consistency) {
      case LINEARIZABLE -> linearizable(current);
      case LOCAL -> local(current);
      case ONE, QUORUM, ALL -> null; // refused: there are leaders
    };
  }

  /** A table at one moment, with the consistency of its answers. */
  public final class Glance {
    private final PublishedTable.View view;
    private final long shardTime;
    private final @Nullable Permit linearizable; // null for local reads
    private final Assurance assurance;
    private final LoopBudget budget = PublishedTable.directBudget();

    private Glance(
        PublishedTable.View view,
        long shardTime,
        @Nullable Permit linearizable,
        Assurance assurance) {
      this.view = view;
      this.shardTime = shardTime;
      this.linearizable = linearizable;
      this.assurance = assurance;
    }

    /** The answer, or null if the read must go to the actors. */
    public @Nullable Outcome read(Operation.Read read) {
      if (linearizable != null && linearizable.mustWait(read)) {
        return null;
      }
      Outcome outcome = view.read(read, shardTime, linearizable == null, assurance, budget);
      if (linearizable != null && outcome != null) {
        served.add(RequestCounter.weight(read));
      }
      return outcome;
    }
  }

  private @Nullable Glance linearizable(Opening current) {
    Permit first = current.permit;
    if (first == null || !first.core().isLeader()) {
      return null; // so the store need not publish tables
    }
    if (!current.used) { // written only on a change, because readers share it
      current.used = true;
    }
    PublishedTable.View view = current.publishedTable.look();
    Permit permit = current.permit;
    if (view == null || permit == null) {
      return null;
    }
    long now = clock.nanos();
    return permit.isLinearizable(view.appliedIndex(), now, clock.resumedAt())
        ? new Glance(view, permit.core().shardTime(now), permit, LINEARIZABLE)
        : null;
  }

  private @Nullable Glance local(Opening current) {
    if (current.publishedTable.mayLackLoads()) {
      return null;
    }
    PublishedTable.View view = current.publishedTable.look();
    Permit permit = current.permit;
    if (view == null
        || permit == null
        || !permit.servesLocalReads()
        || !permit.reflects(view.appliedIndex())) {
      return null;
    }
    long now = clock.nanos();
    return new Glance(
        view, permit.core().shardTime(now), null, new Assurance.Stale(permit.staleness(now)));
  }
}
