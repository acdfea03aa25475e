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
  static Progress begin(StepBuilder s, NodeId peer, Progress progress) {
    Role.SnapshotState snapshot = s.leader().snapshot();
    if (snapshot instanceof Role.SnapshotState.None) {
      s.role = s.leader().withSnapshot(new Role.SnapshotState.Capturing());
      s.effect(new Effect.TakeSnapshot());
    }
    long index =
        snapshot instanceof Role.SnapshotState.Ready ready ? ready.base().index() : Long.MAX_VALUE;
    Progress installing = progress.in(new Progress.Mode.Installing(index, 0, 0, s.now));
    s.progress(peer, installing);
    return installing;
  }

  static void captured(StepBuilder s, Log.Base base, int chunks, int windows) {
    if (!isWanted(s.leader().snapshot(), base)) {
      return;
    }
    if (base.index() < s.log.baseIndex()) {
      s.effect(new Effect.TakeSnapshot()); // requested in an earlier term as leader: too old
      return;
    }
    s.role = s.leader().withSnapshot(new Role.SnapshotState.Ready(base, chunks, windows));
    for (NodeId peer : List.copyOf(s.leader().peers().keySet())) {
      if (s.progress(peer).mode() instanceof Progress.Mode.Installing) {
        s.mode(peer, new Progress.Mode.Installing(base.index(), 0, 0, s.now));
        LeaderReplication.send(s, peer, false);
      }
    }
    releaseIfUnused(s);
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
  private static boolean isStoring(StepBuilder s, Progress.Mode.Installing installing) {
    return s.leader().snapshot() instanceof Role.SnapshotState.Ready ready
        && installing.sent() == ready.chunks()
        && s.now - installing.movedAt() < s.parameters.storingNanos(ready.chunks());
  }

  static boolean sendChunks(StepBuilder s, NodeId peer, Progress.Mode.Installing installing) {
    if (!(s.leader().snapshot() instanceof Role.SnapshotState.Ready ready)
        || ready.base().index() != installing.snapshotIndex()) {
      return false;
    }
    int window = ready.windows() * s.parameters.snapshotWindow();
    int until = Math.min(ready.chunks(), installing.acknowledged() + window);
    int sent = installing.sent();
    for (; sent < until; sent++) {
      s.send(
          peer,
          new Message.SnapshotChunk(
              s.term, ready.base(), sent, ready.chunks(), Bytes.EMPTY, s.now, s.shardTime()));
    }
    if (sent == installing.sent()) {
      return false;
    }
    s.mode(peer, installing.moved(installing.acknowledged(), sent, s.now));
    return true;
  }

  /**
   * Sends chunks again that were not answered within a lease, because they were lost. A silent
   * member gets none, so that neither a snapshot nor the log after it is kept for it.
   */
  static void resendUnanswered(StepBuilder s) {
    for (NodeId peer : List.copyOf(s.leader().peers().keySet())) {
      if (!(s.progress(peer).mode() instanceof Progress.Mode.Installing installing)) {
        continue;
      }
      if (!Elections.isHeard(s, peer) && !isStoring(s, installing)) {
        s.mode(peer, new Progress.Mode.Probing(false));
      } else if (installing.sent() > installing.acknowledged()
          && s.now - installing.movedAt() > s.parameters.leaseNanos()) {
        s.mode(peer, installing.moved(installing.acknowledged(), installing.acknowledged(), s.now));
      }
    }
    releaseIfUnused(s);
  }

  static void progress(StepBuilder s, NodeId from, Message.SnapshotProgress answer) {
    if (s.progress(from).mode() instanceof Progress.Mode.Installing installing
        && installing.snapshotIndex() == answer.snapshotIndex()) {
      // The follower's answer decides. It may be ahead, if an earlier answer was lost, or behind,
      // if it has started again. An answer that was merely overtaken by later ones is ignored.
      int acknowledged = answer.nextChunk();
      boolean backwards = acknowledged < installing.acknowledged();
      if (backwards && answer.sentAt() < installing.movedAt()) {
        return;
      }
      int sent = backwards ? acknowledged : Math.max(acknowledged, installing.sent());
      long movedAt = acknowledged == installing.acknowledged() ? installing.movedAt() : s.now;
      s.mode(from, installing.moved(acknowledged, sent, movedAt));
      LeaderReplication.send(s, from, false);
    }
  }

  static void giveUp(StepBuilder s) {
    for (NodeId peer : List.copyOf(s.leader().peers().keySet())) {
      if (s.progress(peer).mode() instanceof Progress.Mode.Installing) {
        s.mode(peer, new Progress.Mode.Probing(false));
      }
    }
    releaseIfUnused(s);
  }

  static void releaseIfUnused(StepBuilder s) {
    if (s.leader().snapshot() instanceof Role.SnapshotState.Ready
        && s.leader().peers().values().stream()
            .noneMatch(p -> p.mode() instanceof Progress.Mode.Installing)) {
      s.role = s.leader().withSnapshot(new Role.SnapshotState.None());
    }
  }

  /** Compacts the log, but keeps the entries that must follow a snapshot in progress. */
  static void compact(StepBuilder s, Input.Compact compact) {
    long upTo = Math.min(compact.index(), s.commit);
    if (s.leads() && s.leader().snapshot() instanceof Role.SnapshotState.Ready ready) {
      upTo = compact.onDisk() ? upTo : Math.min(upTo, ready.base().index());
    } else if (s.leads() && s.leader().snapshot() instanceof Role.SnapshotState.Capturing) {
      return;
    }
    if (upTo > s.log.baseIndex()) {
      s.log = s.log.compactTo(s.log.floor(upTo));
    }
  }

  // ---- the follower's side

  static void receive(StepBuilder s, NodeId from, Message.SnapshotChunk chunk) {
    Log.Base base = chunk.base();
    if (s.rules.isStale(base, s.commit)) {
      s.reply(from, new Message.Appended(s.term, base.index(), chunk.sentAt()));
      return;
    }
    if (s.log.matches(base.index(), base.term())) {
      s.commitTo(base.index()); // the log has all of it: nothing to install
      s.reply(from, new Message.Appended(s.term, base.index(), chunk.sentAt()));
      return;
    }
    Role.Arriving arriving =
        ((Role.Follower) s.role)
            .arriving()
            .filter(a -> a.from().equals(from) && a.base().index() >= base.index())
            .orElse(new Role.Arriving(from, base, 0));
    boolean current = arriving.base().equals(base); // else a newer snapshot is arriving
    if (current && chunk.chunk() == arriving.nextChunk()) {
      s.effect(new Effect.KeepChunk(from, chunk));
      arriving = new Role.Arriving(from, base, arriving.nextChunk() + 1);
    }
    if (current && arriving.nextChunk() == chunk.chunks()) {
      install(s, base);
      s.reply(from, new Message.Appended(s.term, base.index(), chunk.sentAt()));
    } else {
      s.role = ((Role.Follower) s.role).receiving(arriving);
      s.reply(
          from,
          new Message.SnapshotProgress(
              s.term, arriving.base().index(), arriving.nextChunk(), chunk.sentAt()));
    }
  }

  private static void install(StepBuilder s, Log.Base base) {
    s.replaceLog(s.rules.installed(base, s.log.configuration()));
    s.commit = base.index();
    s.role = ((Role.Follower) s.role).installed();
    s.effect(new Effect.InstallSnapshot(base));
  }
}
