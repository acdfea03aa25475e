package dev.memdi.raft.environment;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a node's leaders of one keyspace propose together. Under load, their writes linger while the
 * previous group is uncommitted, as in Nagle's algorithm. So each entry has more writes, and all
 * shards share one message to each follower, and one fsync. To Raft, that is only a delay.
 * Thread-safe.
 *
 * <pre>
 *   a group   │ gathers  │ is uncommitted │ is answered │ the next one gathers
 *   writes    │ go out   │ linger         │ linger      │ go out
 * </pre>
 *
 * <p>The next group begins only when the loop has handled the answers. So it also has the next
 * messages of the coordinators, which would otherwise wait for a whole group at each step.
 */
public final class GroupCommit {
  /** With fewer writes in flight, a write that lingers saves less time than it waits. */
  static final int BUSY_WRITES = 8;

  /** Runs tasks later. */
  public interface Scheduler {
    /** When the calling thread has done the work that waits for it. */
    void atEndOfTurn(Runnable task);

    void schedule(Duration delay, Runnable task);
  }

  private final Duration linger;
  private final Scheduler scheduler;
  private final List<Member> lingering = new ArrayList<>();
  private final List<Member> uncommitted = new ArrayList<>(); // those of the latest group
  private boolean gathering;
  private long group; // counts those that have lingered

  /**
   * @param linger the longest time that a write waits for the previous group; 0 for never
   */
  public GroupCommit(Duration linger, Scheduler scheduler) {
    this.linger = linger;
    this.scheduler = scheduler;
  }

  /**
   * @param whenAdmitted has the replica ask again; it runs on any thread, and must not block
   */
  public Member join(Runnable whenAdmitted) {
    return new Member(whenAdmitted);
  }

  /** One replica. Only its own actor calls it. */
  public final class Member {
    private final Runnable whenAdmitted;
    private boolean admitted;
    private long lastIndex; // that it waits for; 0 if there is none
    private volatile long commit;

    private Member(Runnable whenAdmitted) {
      this.whenAdmitted = whenAdmitted;
    }

    /** Whether that many writes may be proposed now. Otherwise {@code whenAdmitted} follows. */
    public boolean mayPropose(int writes) {
      synchronized (GroupCommit.this) {
        if (admitted || gathering || (lingering.isEmpty() && !isBusyWith(writes))) {
          admitted = false;
          return true;
        }
        if (lingering.isEmpty()) {
          long awaited = group;
          scheduler.schedule(linger, () -> beginAfter(awaited));
        }
        if (!lingering.contains(this)) {
          lingering.add(this);
        }
        return false;
      }
    }

    /**
     * The next group waits until the log is committed up to that index. It does not if this replica
     * has missed an earlier group, so a slow shard delays the others only once.
     */
    public void proposed(long index) {
      if (linger.isZero()) {
        return;
      }
      synchronized (GroupCommit.this) {
        if (lastIndex == 0 && uncommitted.isEmpty() && !gathering) {
          gathering = true;
          scheduler.atEndOfTurn(GroupCommit.this::endGathering);
        }
        if (lastIndex == 0) {
          uncommitted.add(this);
        }
        lastIndex = uncommitted.contains(this) ? index : lastIndex;
      }
    }

    /** Call it after each step. A replica that no longer leads is not waited for. */
    public void committed(long index, boolean leads) {
      if (commit != index) {
        commit = index;
      }
      if (lastIndex == 0 || (leads && index < lastIndex)) {
        return;
      }
      synchronized (GroupCommit.this) {
        lastIndex = 0;
        if (uncommitted.remove(this) && uncommitted.isEmpty() && !lingering.isEmpty()) {
          long awaited = group;
          scheduler.atEndOfTurn(() -> beginAfter(awaited));
        }
      }
    }
  }

  /** Each write has an index of its own. */
  private boolean isBusyWith(int waitingWrites) {
    long writes = waitingWrites;
    for (Member member : uncommitted) {
      writes += member.lastIndex - member.commit;
    }
    return !uncommitted.isEmpty() && writes >= BUSY_WRITES;
  }

  private synchronized void endGathering() {
    gathering = false;
  }

  private synchronized void beginAfter(long awaited) {
    if (awaited == group) {
      group++;
      uncommitted.clear();
      for (Member member : lingering) {
        member.admitted = true;
        member.whenAdmitted.run();
      }
      lingering.clear();
    }
  }
}
