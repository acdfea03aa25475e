package dev.memdi.metrics;

import dev.memdi.api.Revision;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import java.util.ArrayList;
import java.util.List;

/**
 * The ranges of indices that a replica's log has skipped, which do not count as a member's lag. It
 * remembers them beyond a compaction, since a member that needs a snapshot lags most.
 *
 * @param knownAfter all skips after this index are known
 * @param usedBefore at least this many indices up to {@code knownAfter} were not skipped
 * @param skips the entries, oldest first
 */
record SkippedIndices(long knownAfter, long usedBefore, List<Entry> skips) {
  static final int MAX = 64;

  /** For a replica that begins with this log. */
  static SkippedIndices of(Log log) {
    return unknownUpTo(log.lastIndex(), log.entryCount());
  }

  private static SkippedIndices unknownUpTo(long index, long entries) {
    return new SkippedIndices(index, Revision.followsSkip(index) ? entries : index, List.of());
  }

  SkippedIndices after(StepResult step) {
    if (step.persist().isEmpty()) {
      return this; // as after most steps
    }
    SkippedIndices known = this;
    for (DurableChange change : step.persist()) {
      if (change instanceof DurableChange.EntriesAppended(List<Entry> entries)) {
        for (Entry entry : entries) {
          known = entry.payload() instanceof Payload.Skip ? known.with(entry) : known;
        }
      } else if (change instanceof DurableChange.TailRemoved(long from)) {
        known = known.before(from);
      } else if (change instanceof DurableChange.SnapshotInstalled(Log.Base base)) {
        known = unknownUpTo(base.index(), 0);
      }
    }
    return known;
  }

  private SkippedIndices with(Entry skip) {
    List<Entry> more = new ArrayList<>(skips);
    more.add(skip);
    if (more.size() <= MAX) {
      return new SkippedIndices(knownAfter, usedBefore, List.copyOf(more));
    }
    Entry oldest = more.removeFirst();
    long used = usedBefore + oldest.first() - knownAfter;
    return new SkippedIndices(oldest.last(), used, List.copyOf(more));
  }

  private SkippedIndices before(long from) {
    return new SkippedIndices(
        Math.min(knownAfter, from - 1),
        usedBefore,
        skips.stream().filter(skip -> skip.first() < from).toList());
  }

  /** The indices after {@code match}, with each skip as one. */
  long lag(long match, long lastIndex) {
    long lag = lastIndex - Math.max(match, knownAfter);
    for (Entry skip : skips) {
      lag -= skip.first() > match ? skip.last() - skip.first() : 0;
    }
    return Math.max(0, lag) + Math.clamp(knownAfter - match, 0, usedBefore);
  }
}
