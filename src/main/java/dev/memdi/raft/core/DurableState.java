package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state that a replica keeps across restarts. It is the result of all {@link DurableChange}
 * changes of its steps. Compaction is not one of them: a compacted log and the full one have the
 * same meaning.
 *
 * @param created empty for a replica that holds no data of its shard
 * @param discarded whether it once held data: the shard exists then, and the replica must not help
 *     to bootstrap another one
 * @param exposed whether the log may lack acknowledged entries
 */
public record DurableState(
    Optional<DurableChange.Created> created,
    boolean discarded,
    long term,
    Optional<NodeId> vote,
    Log log,
    boolean exposed) {
  /** The state of a replica that holds no data of its shard. */
  public static final DurableState BLANK =
      new DurableState(
          Optional.empty(),
          false,
          0,
          Optional.empty(),
          Log.startingAt(new Log.Base(0, 0, 0, Configuration.NONE)),
          false);

  /**
   * Whether an initial voter has done nothing since it was created: it has neither voted nor
   * accepted an entry, so no decision of its shard depends on it.
   */
  public boolean isUntouched() {
    return created.filter(DurableChange.Created::initialVoter).isPresent()
        && term == 0
        && log.baseIndex() == 0
        && log.lastIndex() == 0;
  }

  /**
   * The current state of a replica, without the part of its log that a snapshot up to {@code index}
   * covers.
   */
  public static DurableState of(
      DurableChange.Created created, RaftCore core, long index, boolean exposed) {
    return new DurableState(
        Optional.of(created),
        false,
        core.term(),
        core.vote(),
        core.log().compactTo(index),
        exposed);
  }

  /**
   * The changes that lead to this state from any earlier one whose log was compacted to the same
   * index, and from none at all if it never was. They may also follow the changes that they
   * replace.
   */
  public List<DurableChange> changesSinceCompaction() {
    List<DurableChange> changes = new ArrayList<>();
    changes.add(
        log.baseIndex() == 0
            ? created.orElseThrow()
            : new DurableChange.TailRemoved(log.baseIndex() + 1));
    changes.add(new DurableChange.TermAdvanced(term, vote));
    if (log.lastIndex() > log.baseIndex()) {
      changes.add(
          new DurableChange.EntriesAppended(log.entriesFrom(log.baseIndex() + 1, Long.MAX_VALUE)));
    }
    changes.add(exposed ? new DurableChange.Exposed() : new DurableChange.Settled());
    return changes;
  }

  /**
   * @throws IllegalStateException if the change can't follow the earlier ones, because something is
   *     missing
   */
  public DurableState apply(DurableChange change) {
    return switch (change) {
      case DurableChange.Created first ->
          new DurableState(
              Optional.of(first), false, term, vote, Log.startingAt(originOf(first)), false);
      case DurableChange.Discarded over ->
          new DurableState(Optional.empty(), true, 0, Optional.empty(), BLANK.log(), false);
      case DurableChange.TermAdvanced advanced ->
          new DurableState(created, discarded, advanced.term(), advanced.vote(), log, exposed);
      case DurableChange.Exposed now -> new DurableState(created, discarded, term, vote, log, true);
      case DurableChange.Settled now ->
          new DurableState(created, discarded, term, vote, log, false);
      case DurableChange.EntriesAppended appended -> with(append(appended));
      case DurableChange.TailRemoved removed -> with(log.truncateFrom(removed.from()));
      case DurableChange.SnapshotInstalled installed -> with(Log.startingAt(installed.base()));
    };
  }

  private DurableState with(Log next) {
    return new DurableState(created, discarded, term, vote, next, exposed);
  }

  private Log append(DurableChange.EntriesAppended appended) {
    Log next = log;
    for (Entry entry : appended.entries()) {
      if (entry.first() != next.lastIndex() + 1) {
        throw new IllegalStateException(
            "the log lacks what comes between index %d and %d"
                .formatted(next.lastIndex(), entry.first()));
      }
      next = next.append(entry);
    }
    return next;
  }

  private static Log.Base originOf(DurableChange.Created created) {
    return new Log.Base(
        0,
        0,
        0,
        created.initialVoter() ? created.initialVoters().configuration() : Configuration.NONE);
  }
}
