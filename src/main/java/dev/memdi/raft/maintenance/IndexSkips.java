package dev.memdi.raft.maintenance;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Revision;
import dev.memdi.api.feature.Feature;
import dev.memdi.config.ClusterSettings;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.RevisionClock;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether a leader may skip indices. Release 0.1.0 can't read such an entry, so a shard
 * counts on as before while the cluster may have a node of it. A wrong guess does no harm to data:
 * that node gets a snapshot in place of the entry.
 */
public final class IndexSkips {
  private final Optional<RevisionClock> clock;
  private final Supplier<ClusterSettings> settings;
  private ClusterView view = ClusterView.EMPTY;
  private boolean seesEarlierRelease;
  private long unreadableTo;

  /**
   * @param clock empty if the shard never skips
   */
  public IndexSkips(Optional<RevisionClock> clock, Supplier<ClusterSettings> settings) {
    this.clock = clock;
    this.settings = settings;
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
    seesEarlierRelease = !Feature.SKIPS.isOnAll(view);
    unreadableTo = seesEarlierRelease ? unreadableTo : 0;
  }

  /** The floor for a term that begins with this log; 0 if the term must not skip. */
  public long floor(Log log) {
    if (!allows(log)) {
      return 0;
    }
    return log.lastIndex() == 0 ? clock.orElseThrow().firstFloor() : clock.orElseThrow().floor();
  }

  /** A log of the earlier release skips only when no node is away that may still run it. */
  public boolean allows(Log log) {
    boolean isOfEarlierRelease = log.lastIndex() > 0 && !Revision.followsSkip(log.lastIndex());
    return clock.isPresent()
        && !seesEarlierRelease
        && (!isOfEarlierRelease
            || (seesMembers(log) && view.holders().nodes().size() >= settings.get().expect()));
  }

  /**
   * Whether the shard is new, and this node does not know yet which release its initial voters run.
   */
  public boolean awaitsInitialVoters(Log log) {
    return clock.isPresent() && log.lastIndex() == 0 && !seesEarlierRelease && !seesMembers(log);
  }

  private boolean seesMembers(Log log) {
    return log.configuration().members().stream()
        .allMatch(member -> view.named(member.id().name()).isPresent());
  }

  /**
   * Whether to compact the log, because a node of the earlier release has joined after a skip. No
   * skip follows while that node is there, so the log is compacted up to its present end once.
   */
  public boolean needsCompaction(Log log) {
    if (!seesEarlierRelease || !Revision.followsSkip(log.lastIndex())) {
      return false;
    }
    unreadableTo = unreadableTo == 0 ? log.lastIndex() : unreadableTo;
    return log.baseIndex() < unreadableTo;
  }
}
