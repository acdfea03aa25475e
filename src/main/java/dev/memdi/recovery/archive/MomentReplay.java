package dev.memdi.recovery.archive;

import dev.memdi.api.Bytes;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.recovery.replay.KnownCommits;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rebuilds the state just before a moment between two points, with whole transactions. The first
 * shard decides which of these count, since only it commits batches that change others. Each other
 * shard stops at the moment too, but before any later batch, and gets its part of each earlier one.
 */
public final class MomentReplay {
  private final long micros;
  private final KnownCommits commits = new KnownCommits();

  /** Batches that commit exactly at the moment. What precedes their locks precedes the moment. */
  private final List<CommitMessage.Commit> excluded = new ArrayList<>();

  private MomentReplay(Instant moment) {
    this.micros = PointEntries.micros(moment);
  }

  /**
   * Like {@link PointReplay#restore}, up to a moment after the point that was found. The visitor
   * gets a point with the times of that moment.
   *
   * @param next the point after the moment
   */
  public static SegmentHead.Point restore(
      KeyspaceArchive archive,
      KeyspaceArchive.Found found,
      SegmentHead.Point next,
      Instant moment,
      PointReplay.Workspace workspace,
      PointReplay.Visitor visitor)
      throws IOException {
    MomentReplay replay = new MomentReplay(moment);
    var point =
        new SegmentHead.Point(
            next.segment(), next.count(), next.state().earlier(moment.toEpochMilli()));
    PointReplay.Driver driver =
        entries -> {
          if (!entries.point.equals(next)) {
            return true;
          } else if (entries.shard == 0) {
            replay.cutFirst(entries);
          } else {
            replay.cutOther(entries);
          }
          replay.commits.release(entries.shard, entries.state, () -> {});
          visitor.reached(entries.shard, point, entries.state);
          return false;
        };
    StoredBase base = archive.baseFor(found.span(), found.point().segment());
    return PointReplay.run(archive, base, next.segment(), workspace, driver, (_, _, _) -> {});
  }

  private void cutFirst(PointEntries entries) throws IOException {
    commits.note(entries.state.transactions());
    while (entries.hasNext() && entries.nextMicros() < micros) {
      entries.state.apply(entries.next());
      commits.note(entries.state.transactions());
    }
    if (entries.hasNext() && entries.nextMicros() == micros) {
      for (CommitMessage message : KnownCommits.messagesIn(entries.next())) {
        if (message instanceof CommitMessage.Commit commit) {
          excluded.add(commit);
        }
      }
    }
  }

  /** The times of two shards differ a little, so a lock may seem to follow its commit. */
  private void cutOther(PointEntries entries) throws IOException {
    Optional<BatchId> awaited =
        excluded.stream()
            .filter(commit -> commit.effects().containsKey(entries.shard))
            .map(CommitMessage.Commit::id)
            .findFirst()
            .or(() -> commits.lastIn(entries.shard));
    List<Entry> later = new ArrayList<>(); // than the moment, and needed only if a lock follows
    while (entries.hasNext()) {
      boolean isLate = entries.nextMicros() >= micros;
      if (isLate && awaited.filter(id -> !entries.state.transactions().hasFinished(id)).isEmpty()) {
        return;
      }
      later.add(entries.next());
      boolean locks = false;
      for (CommitMessage message : KnownCommits.messagesIn(later.getLast())) {
        locks |=
            message instanceof CommitMessage.Lock lock && awaited.equals(Optional.of(lock.id()));
        if (message instanceof CommitMessage.Release(BatchId id, Optional<Bytes> effects)
            && effects.isPresent()
            && (commits.isUnknown(id) || (isLate && awaited.equals(Optional.of(id))))) {
          return;
        }
      }
      if (!isLate || locks) {
        later.forEach(entries.state::apply);
        later.clear();
      }
    }
  }
}
