package dev.memdi.raft.core;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Log;
import java.util.List;

/** Sends and receives snapshots in chunks, and compacts the log (Raft paper §7, thesis ch. 5). */
final class Snapshotting {
  private Snapshotting() {}

  // ---- the leader's side

  /** {@code peer} lacks compacted entries, so it gets a snapshot as soon as there is one. */
  static Progress begin(StepBuilder d, NodeId peer, Progress progress) {
    Role.SnapshotState snapshot = d.leader().snapshot();
    boolean usable =
        snapshot instanceof Role.SnapshotState.Ready ready
            && ready.base().index() >= d.log.baseIndex();
    if (!usable && !(snapshot instanceof Role.SnapshotState.Capturing)) {
      d.snapshot(new Role.SnapshotState.Capturing());
      d.effect(new Effect.TakeSnapshot());
    }
    long index =
        usable && snapshot instanceof Role.SnapshotState.Ready ready
            ? ready.base().index()
            : Long.MAX_VALUE;
    Progress installing = progress.in(new Progress.Mode.Installing(index, 0, 0, d.now));
    d.progress(peer, installing);
    return installing;
  }

  static void captured(StepBuilder d, Log.Base base, int chunks) {
    if (!d.leads() || !isWanted(d.leader().snapshot(), base)) {
      return;
    }
    if (base.index() < d.log.baseIndex()) {
      d.effect(new Effect.TakeSnapshot()); // requested in an earlier term as leader: too old
      return;
    }
    d.snapshot(new Role.SnapshotState.Ready(base, chunks));
    for (NodeId peer : List.copyOf(d.leader().peers().keySet())) {
      Progress progress = d.leader().peers().get(peer);
      if (progress != null && progress.mode() instanceof Progress.Mode.Installing) {
        d.progress(peer, progress.in(new Progress.Mode.Installing(base.index(), 0, 0, d.now)));
        LeaderReplication.send(d, peer, false);
      }
    }
    releaseIfUnused(d);
  }

  /** A snapshot from an earlier term as leader may arrive first. The newer one then replaces it. */
  private static boolean isWanted(Role.SnapshotState snapshot, Log.Base base) {
    return switch (snapshot) {
      case Role.SnapshotState.None none -> false;
      case Role.SnapshotState.Capturing capturing -> true;
      case Role.SnapshotState.Ready ready -> base.index() > ready.base().index();
    };
  }

  /**
   * A member that has received all chunks may be silent for long, until the snapshot is on its
   * disk.
   */
  private static boolean isStoring(StepBuilder d, Progress.Mode.Installing installing) {
    return d.leader().snapshot() instanceof Role.SnapshotState.Ready ready
        && installing.sent() == ready.chunks()
        && d.now - installing.movedAt() < d.parameters.storingNanos();
  }

  static boolean sendChunks(
      StepBuilder d, NodeId peer, Progress progress, Progress.Mode.Installing installing) {
    if (!(d.leader().snapshot() instanceof Role.SnapshotState.Ready ready)
        || ready.base().index() != installing.snapshotIndex()) {
      return false;
    }
    int until = Math.min(ready.chunks(), installing.acknowledged() + d.parameters.imageWindow());
    int sent = installing.sent();
    for (; sent < until; sent++) {
      d.send(
          peer,
          new Message.SnapshotChunk(
              d.term, ready.base(), sent, ready.chunks(), Bytes.EMPTY, d.now, d.shardTime()));
    }
    if (sent == installing.sent()) {
      return false;
    }
    d.progress(
        peer,
        progress.in(
            new Progress.Mode.Installing(
                installing.snapshotIndex(), installing.acknowledged(), sent, d.now)));
    return true;
  }

  /**
   * Sends chunks again that were not answered within a lease, because they were lost. A silent
   * member gets none, so that neither a snapshot nor the log after it is kept for it.
   */
  static void repeatUnanswered(StepBuilder d) {
    for (NodeId peer : List.copyOf(d.leader().peers().keySet())) {
      Progress progress = d.progress(peer);
      if (!(progress.mode() instanceof Progress.Mode.Installing installing)) {
        continue;
      }
      if (!Elections.isHeard(d, peer) && !isStoring(d, installing)) {
        d.progress(peer, progress.in(new Progress.Mode.Probing(false)));
      } else if (installing.sent() > installing.acknowledged()
          && d.now - installing.movedAt() > d.parameters.leaseNanos()) {
        d.progress(
            peer,
            progress.in(
                new Progress.Mode.Installing(
                    installing.snapshotIndex(),
                    installing.acknowledged(),
                    installing.acknowledged(),
                    d.now)));
      }
    }
    releaseIfUnused(d);
  }

  static void progress(StepBuilder d, NodeId from, Message.SnapshotProgress answer) {
    Progress progress = d.progress(from);
    if (progress.mode() instanceof Progress.Mode.Installing installing
        && installing.snapshotIndex() == answer.snapshotIndex()) {
      // The follower's answer decides. It may be ahead, if an earlier answer was lost, or behind,
      // if it has started again. An answer that was merely overtaken by later ones is ignored.
      int acknowledged = answer.nextChunk();
      boolean backwards = acknowledged < installing.acknowledged();
      if (backwards && answer.sentAt() < installing.movedAt()) {
        return;
      }
      int sent = backwards ? acknowledged : Math.max(acknowledged, installing.sent());
      long movedAt = acknowledged == installing.acknowledged() ? installing.movedAt() : d.now;
      d.progress(
          from,
          progress.in(
              new Progress.Mode.Installing(
                  installing.snapshotIndex(), acknowledged, sent, movedAt)));
      LeaderReplication.send(d, from, false);
    }
  }

  static void releaseIfUnused(StepBuilder d) {
    if (d.leader().snapshot() instanceof Role.SnapshotState.Ready
        && d.leader().peers().values().stream()
            .noneMatch(p -> p.mode() instanceof Progress.Mode.Installing)) {
      d.snapshot(new Role.SnapshotState.None());
    }
  }

  /**
   * Compacts the log up to {@code index}, but keeps the entries that must follow a snapshot in
   * progress.
   */
  static void compact(StepBuilder d, long index) {
    long upTo = Math.min(index, d.commit);
    if (d.leads() && d.leader().snapshot() instanceof Role.SnapshotState.Ready ready) {
      upTo = Math.min(upTo, ready.base().index());
    } else if (d.leads() && d.leader().snapshot() instanceof Role.SnapshotState.Capturing) {
      return;
    }
    if (upTo > d.log.baseIndex()) {
      d.log = d.log.compactTo(d.log.floor(upTo));
    }
  }

  // ---- the follower's side

  static void receive(StepBuilder d, NodeId from, Message.SnapshotChunk chunk) {
    Log.Base base = chunk.base();
    if (d.rules.isStale(base, d.commit)) {
      answer(d, from, new Message.Appended(d.term, base.index(), chunk.sentAt()));
      return;
    }
    if (d.log.matches(base.index(), base.term())) {
      d.commitTo(base.index()); // the log has all of it: nothing to install
      answer(d, from, new Message.Appended(d.term, base.index(), chunk.sentAt()));
      return;
    }
    Role.Arriving arriving =
        ((Role.Follower) d.role)
            .arriving()
            .filter(a -> a.from().equals(from) && a.base().index() >= base.index())
            .orElse(new Role.Arriving(from, base, 0));
    boolean current = arriving.base().equals(base); // else a newer snapshot is arriving
    if (current && chunk.chunk() == arriving.nextChunk()) {
      d.effect(new Effect.KeepChunk(from, chunk));
      arriving = new Role.Arriving(from, base, arriving.nextChunk() + 1);
    }
    if (current && arriving.nextChunk() == chunk.chunks()) {
      install(d, base);
      answer(d, from, new Message.Appended(d.term, base.index(), chunk.sentAt()));
    } else {
      d.role = ((Role.Follower) d.role).receiving(arriving);
      answer(
          d,
          from,
          new Message.SnapshotProgress(
              d.term, arriving.base().index(), arriving.nextChunk(), chunk.sentAt()));
    }
  }

  private static void install(StepBuilder d, Log.Base base) {
    d.replaceLog(d.rules.installed(base, d.log.configuration()));
    d.commit = base.index();
    d.role = ((Role.Follower) d.role).installed();
    d.effect(new Effect.InstallSnapshot(base));
  }

  private static void answer(StepBuilder d, NodeId to, Message message) {
    d.reply(new Effect.Send(to, message));
  }
}
