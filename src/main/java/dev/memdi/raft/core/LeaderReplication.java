package dev.memdi.raft.core;

import dev.memdi.api.Burst;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import java.util.ArrayList;
import java.util.List;

/** The leader's part of log replication (Raft paper §5.3, thesis §10.2). */
final class LeaderReplication {
  private LeaderReplication() {}

  static Progress unknown(StepBuilder d, long lastIndex) {
    return new Progress(
        0,
        lastIndex + 1,
        new Progress.Mode.Probing(false),
        RaftCore.NEVER,
        d.now,
        0,
        RaftCore.NEVER);
  }

  /**
   * Appends the bursts in as few entries as the size limit allows. Accepts none during a leadership
   * transfer, because the target might never catch up (thesis §3.10).
   */
  static void propose(StepBuilder d, List<Burst> bursts) {
    if (!d.leads() || d.leader().transfer().isPresent() || bursts.isEmpty()) {
      return;
    }
    List<Burst> gathered = new ArrayList<>();
    long bytes = 0;
    for (Burst burst : bursts) {
      int size = burst.bytes().length();
      if (!gathered.isEmpty() && bytes + size > d.parameters.batchBytes()) {
        appendEntry(d, new Payload.Commands(gathered));
        gathered = new ArrayList<>();
        bytes = 0;
      }
      gathered.add(burst);
      bytes += size;
    }
    append(d, new Payload.Commands(gathered));
  }

  static void skipTo(StepBuilder d, long index) {
    if (d.leads() && d.leader().transfer().isEmpty() && index > d.log.lastIndex()) {
      append(d, new Payload.Skip(index - d.log.lastIndex()));
    }
  }

  /** Appends one entry and sends what the followers' windows allow. */
  static void append(StepBuilder d, Payload payload) {
    appendEntry(d, payload);
    sendToAll(d, false);
    advanceCommit(d);
  }

  private static void appendEntry(StepBuilder d, Payload payload) {
    d.append(new Entry(d.term, d.log.lastIndex() + 1, d.shardTime(), payload));
  }

  static void persisted(StepBuilder d, long index, long term) {
    if (d.leads() && d.log.holds(index) && d.log.termAt(index) == term) {
      d.persistedTo(index);
      advanceCommit(d);
    }
  }

  /**
   * Sends a heartbeat to every member, and repeats messages that may be lost. The heartbeat itself
   * repeats an unanswered probe, so a silent member is not sent the same entries again and again.
   */
  static void beat(StepBuilder d) {
    if (!d.leads()) {
      return;
    }
    Snapshotting.repeatUnanswered(d);
    sendToAll(d, true);
  }

  static void sendToAll(StepBuilder d, boolean evenIfEmpty) {
    for (NodeId peer : List.copyOf(d.leader().peers().keySet())) {
      send(d, peer, evenIfEmpty);
    }
  }

  /** Sends the entries that {@code peer} lacks, as far as its window allows. */
  static void send(StepBuilder d, NodeId peer, boolean evenIfEmpty) {
    Progress progress = d.leader().peers().get(peer);
    if (progress == null) {
      return;
    }
    boolean lacksCompacted = progress.next() - 1 < d.log.baseIndex();
    if (lacksCompacted
        && Elections.isHeard(d, peer)
        && !(progress.mode() instanceof Progress.Mode.Installing)) {
      progress = Snapshotting.begin(d, peer, progress);
    }
    boolean sent =
        switch (progress.mode()) {
          case Progress.Mode.Installing installing ->
              Snapshotting.sendChunks(d, peer, progress, installing);
          case Progress.Mode.Probing probing ->
              !lacksCompacted && probe(d, peer, progress, probing, evenIfEmpty);
          case Progress.Mode.Streaming streaming ->
              !lacksCompacted && stream(d, peer, progress, streaming);
        };
    if (evenIfEmpty && !sent) {
      sendAppend(d, peer, previousOfHeartbeat(d, d.progress(peer)), List.of());
    }
  }

  /** Sends what the window allows. If that is nothing, asks whether everything sent has arrived. */
  static void askAfterAll(StepBuilder d, NodeId peer) {
    Progress progress = d.progress(peer);
    send(d, peer, false);
    if (progress.equals(d.progress(peer))) {
      sendAppend(d, peer, Math.max(progress.next() - 1, d.log.baseIndex()), List.of());
    }
  }

  /**
   * The previous index of a heartbeat is the end of the entries that were sent, so that the
   * follower notices if they were lost. While they may still be on their way, it is the last index
   * that has certainly arrived.
   */
  private static long previousOfHeartbeat(StepBuilder d, Progress progress) {
    long sent = progress.next() - 1;
    boolean onTheirWay =
        progress.mode() instanceof Progress.Mode.Streaming streaming
            && d.now - streaming.movedAt()
                <= d.parameters.overdueNanos(
                    unacknowledgedBytes(d, progress.match(), progress.next()));
    return Math.max(onTheirWay ? progress.match() : sent, d.log.baseIndex());
  }

  private static boolean probe(
      StepBuilder d,
      NodeId peer,
      Progress progress,
      Progress.Mode.Probing probing,
      boolean evenIfEmpty) {
    if (probing.waiting()) {
      return false;
    }
    List<Entry> entries = d.log.entriesFrom(progress.next(), d.parameters.batchBytes());
    if (entries.isEmpty() && !evenIfEmpty) {
      return false;
    }
    boolean large = !entries.isEmpty() && entries.getFirst().bytes() > d.parameters.windowBytes();
    sendAppend(d, peer, progress.next() - 1, large ? List.of() : entries);
    d.progress(peer, progress.in(new Progress.Mode.Probing(true)));
    return true;
  }

  private static boolean stream(
      StepBuilder d, NodeId peer, Progress progress, Progress.Mode.Streaming streaming) {
    long next = progress.next();
    boolean lackedNone = progress.match() == next - 1;
    boolean sent = false;
    while (next <= d.log.lastIndex()
        && unacknowledgedBytes(d, progress.match(), next) < d.parameters.windowBytes()) {
      List<Entry> entries = d.log.entriesFrom(next, d.parameters.batchBytes());
      sendAppend(d, peer, next - 1, entries);
      next = entries.getLast().last() + 1;
      sent = true;
    }
    if (sent) {
      d.progress(
          peer,
          progress
              .at(progress.match(), next)
              .in(lackedNone ? new Progress.Mode.Streaming(d.now) : streaming));
    }
    return sent;
  }

  private static long unacknowledgedBytes(StepBuilder d, long match, long next) {
    return d.log.bytesAfter(match) - d.log.bytesAfter(next - 1);
  }

  private static void sendAppend(StepBuilder d, NodeId peer, long previous, List<Entry> entries) {
    d.send(
        peer,
        new Message.Append(
            d.term, previous, d.log.termAt(previous), entries, d.commit, d.now, d.shardTime()));
  }

  static void receive(StepBuilder d, NodeId from, Message.ToLeader message) {
    if (d.rules.isSuperseded(d.term, message.term())) {
      d.become(message.term(), Role.Follower.OF_NOBODY);
      return;
    }
    if (!d.leads() || message.term() < d.term || !d.leader().peers().containsKey(from)) {
      return;
    }
    d.progress(from, d.progress(from).heard(message.sentAt(), d.now));
    if (!d.rules.isOfThisLife(d.progress(from).lifeHeardAt(), message.sentAt())) {
      LinearizableReads.serveConfirmed(d);
      return;
    }
    switch (message) {
      case Message.Appended appended -> appended(d, from, appended);
      case Message.Rejected rejected -> rejected(d, from, rejected);
      case Message.SnapshotProgress progress -> Snapshotting.progress(d, from, progress);
    }
    if (d.leads()) {
      LinearizableReads.serveConfirmed(d);
    }
  }

  private static void appended(StepBuilder d, NodeId from, Message.Appended appended) {
    Progress progress = d.progress(from);
    long match = Math.max(progress.match(), appended.match());
    Progress.Mode mode =
        switch (progress.mode()) {
          case Progress.Mode.Installing installing when match < d.log.baseIndex() -> installing;
          case Progress.Mode.Streaming streaming when match == progress.match() -> streaming;
          default -> new Progress.Mode.Streaming(d.now);
        };
    d.progress(from, progress.at(match, Math.max(progress.next(), match + 1)).in(mode));
    Snapshotting.releaseIfUnused(d);
    if (match > progress.match()) {
      advanceCommit(d);
    }
    if (d.leads()) {
      Membership.campaignIfCaughtUp(d);
      send(d, from, false);
    }
  }

  private static void rejected(StepBuilder d, NodeId from, Message.Rejected rejected) {
    Progress progress = d.progress(from);
    boolean stale =
        switch (progress.mode()) {
          case Progress.Mode.Probing probing -> rejected.previousIndex() != progress.next() - 1;
          case Progress.Mode.Streaming streaming -> rejected.previousIndex() < progress.match();
          case Progress.Mode.Installing installing -> true;
        };
    if (stale) {
      return;
    }
    long at = d.log.lastIndexWithin(rejected.hintTerm(), rejected.hintIndex());
    long agreed = at > d.log.baseIndex() ? d.log.floor(at) : at;
    long match = progress.match();
    if (progress.mode() instanceof Progress.Mode.Probing && rejected.previousIndex() == match) {
      match = Math.min(match, agreed); // rejected again: acknowledged entries are lost
    }
    long next = Math.max(Math.min(agreed + 1, rejected.previousIndex()), match + 1);
    d.progress(from, progress.at(match, next).in(new Progress.Mode.Probing(false)));
    send(d, from, true);
  }

  /** Commits the entries that a majority has (Raft paper §5.4.2). */
  static void advanceCommit(StepBuilder d) {
    Role.Leader leader = d.leader();
    long held =
        d.rules.heldByMajority(
            d.configuration(),
            id -> {
              if (id.equals(d.self)) {
                return heldBySelf(d, leader);
              }
              Progress progress = leader.peers().get(id);
              return progress == null ? 0 : progress.match();
            });
    if (held > d.commit && d.rules.mayCommitByCounting(d.log.termAt(held), d.term)) {
      d.commitTo(held);
      LinearizableReads.serveConfirmed(d);
      Membership.leaveIfRemoved(d);
    }
  }

  /**
   * Returns the last index for which the leader counts itself. It counts among new voters only once
   * their entry is on its disk. Otherwise a crash could make it forget both, and the earlier voters
   * could elect it without entries that it had committed.
   */
  private static long heldBySelf(StepBuilder d, Role.Leader leader) {
    return leader.persisted() < d.log.configurationIndex()
        ? 0
        : d.rules.heldByLeader(leader.persisted(), d.log.lastIndex());
  }
}
