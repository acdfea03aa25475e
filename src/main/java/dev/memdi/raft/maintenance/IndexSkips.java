package dev.memdi.raft.maintenance;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Revision;
import dev.memdi.config.ClusterSettings;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.RevisionClock;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides whether a leader may skip indices. */
public final class IndexSkips {
  private final Optional<RevisionClock> clock;
  private final Supplier<ClusterSettings> settings;
  private ClusterView view = ClusterView.EMPTY;

  /**
   * @param clock empty if the shard never skips
   */
  public IndexSkips(Optional<RevisionClock> clock, Supplier<ClusterSettings> settings) {
    this.clock = clock;
    this.settings = settings;
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
  }

  /** The floor for a term that begins with this log; 0 if the term must not skip. */
  public long floor(Log log) {
    if (!allows(log)) {
      return 0;
    }
    return log.lastIndex() == 0 ? clock.orElseThrow().firstFloor() : clock.orElseThrow().floor();
  }

  /** A log that has never skipped, as those of 0.1.0, begins only when all nodes are there. */
  public boolean allows(Log log) {
    boolean hasNeverSkipped = log.lastIndex() > 0 && !Revision.followsSkip(log.lastIndex());
    return clock.isPresent()
        && (!hasNeverSkipped
            || (seesMembers(log) && view.holders().nodes().size() >= settings.get().expect()));
  }

  private boolean seesMembers(Log log) {
    return log.configuration().members().stream()
        .allMatch(member -> view.named(member.id().name()).isPresent());
  }
}
