package dev.memdi.raft.core;

import dev.memdi.api.Burst;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import java.util.ArrayList;
import java.util.List;

/** The leader's part of log replication (Raft paper §5.3, thesis §10.2). */
final class LeaderReplication {
  private static final long NO_OFFER = 0;

  private LeaderReplication() {}

  static Progress unknown(StepBuilder s, long lastIndex) {
    return new Progress(
        0,
        lastIndex + 1,
        new Progress.Mode.Probing(false),
        RaftCore.NEVER,
        s.now,
        0,
        RaftCore.NEVER,
        0,
        0);
  }

  /**
   * Appends the bursts in as few entries as the size limit allows. Accepts none during a leadership
   * transfer, because the target might never catch up (thesis §3.10).
   */
  static void propose(StepBuilder s, Input.Propose propose) {
    List<Burst> bursts = propose.bursts();
    if (s.leader().transfer().isPresent() || bursts.isEmpty()) {
      return;
    }
    List<Burst> gathered = new ArrayList<>();
    long bytes = 0;
    for (Burst burst : bursts) {
      int size = burst.size();
      if (!gathered.isEmpty() && bytes + size > s.parameters.batchBytes()) {
        appendEntry(s, new Payload.Commands(gathered));
        gathered = new ArrayList<>();
        bytes = 0;
      }
      gathered.add(burst);
      bytes += size;
    }
    appendEntry(s, new Payload.Commands(gathered));
    for (NodeId asked : propose.asked()) {
      if (s.leader().peers().containsKey(asked)) {
        s.progress(asked, s.progress(asked).awaiting(s.log.lastIndex()));
      }
    }
    if (propose.defers()) {
      DeferredEntries.sendToMajority(s, propose.asked(), propose.saving());
    } else {
      sendToAll(s, false);
    }
    advanceCommit(s);
  }

  static void skipTo(StepBuilder s, long index) {
    if (s.leader().transfer().isEmpty() && index > s.log.lastIndex()) {
      append(s, new Payload.Skip(index - s.log.lastIndex()));
    }
  }

  /** Appends one entry and sends what the followers' windows allow. */
  static void append(StepBuilder s, Payload payload) {
    appendEntry(s, payload);
    sendToAll(s, false);
    advanceCommit(s);
  }

  static void appendEntry(StepBuilder s, Payload payload) {
    s.append(new Entry(s.term, s.log.lastIndex() + 1, s.shardTime(), payload));
  }

  static void persisted(StepBuilder s, long index, long term) {
    if (s.leads() && s.log.holds(index) && s.log.termAt(index) == term) {
      s.persistedTo(index);
      advanceCommit(s);
    }
  }

  /**
   * Sends a heartbeat to every member, and resends messages that may be lost. The heartbeat itself
   * resends an unanswered probe, so a silent member is not sent the same entries again and again.
   */
  static void heartbeat(StepBuilder s) {
    if (!s.leads()) {
      return;
    }
    Snapshotting.resendUnanswered(s);
    sendToAll(s, true);
  }

  static void inTransit(StepBuilder s, NodeId peer) {
    Progress progress = s.leader().peers().get(peer);
    if (progress != null) {
      s.mode(
          peer,
          switch (progress.mode()) {
            case Progress.Mode.Probing probing -> probing;
            case Progress.Mode.Streaming it -> new Progress.Mode.Streaming(s.now, it.deferred());
            case Progress.Mode.Installing it -> it.moved(it.acknowledged(), it.sent(), s.now);
          });
    }
  }

  static void announceCommit(StepBuilder s) {
    List.copyOf(s.leader().peers().keySet()).forEach(peer -> askAfterAll(s, peer));
  }

  static void sendToAll(StepBuilder s, boolean evenIfEmpty) {
    for (NodeId peer : s.leader().peers().keySet()) {
      send(s, peer, evenIfEmpty);
    }
  }

  /** Sends the entries that {@code peer} lacks, as far as its window allows. */
  static void send(StepBuilder s, NodeId peer, boolean evenIfEmpty) {
    Progress progress = s.leader().peers().get(peer);
    if (progress == null) {
      return;
    }
    boolean lacksCompacted = progress.next() - 1 < s.log.baseIndex();
    if (progress.next() - 1 < s.leader().sendsAfter(s.log)
        && Elections.isHeard(s, peer)
        && !(progress.mode() instanceof Progress.Mode.Installing)) {
      progress = Snapshotting.begin(s, peer, progress);
    }
    boolean sent =
        switch (progress.mode()) {
          case Progress.Mode.Installing installing -> Snapshotting.sendChunks(s, peer, installing);
          case Progress.Mode.Probing probing ->
              !lacksCompacted && probe(s, peer, progress, probing, evenIfEmpty);
          case Progress.Mode.Streaming streaming ->
              !lacksCompacted && stream(s, peer, progress, streaming);
        };
    if (evenIfEmpty && !sent) {
      sendAppend(s, peer, previousOfHeartbeat(s, s.progress(peer)), List.of());
    }
  }

  /** Sends what the window allows. If that is nothing, asks whether everything sent has arrived. */
  static void askAfterAll(StepBuilder s, NodeId peer) {
    Progress progress = s.progress(peer);
    send(s, peer, false);
    if (progress.equals(s.progress(peer))) {
      sendAppend(s, peer, Math.max(progress.next() - 1, s.log.baseIndex()), List.of());
    }
  }

  /**
   * The previous index of a heartbeat is the end of the entries that were sent, so that the
   * follower notices if they were lost. While they may still be in flight, it is the last index
   * that has certainly arrived.
   */
  private static long previousOfHeartbeat(StepBuilder s, Progress progress) {
    long sent = progress.next() - 1;
    boolean inFlight =
        progress.mode() instanceof Progress.Mode.Streaming streaming
            && s.now - streaming.movedAt()
                <= s.parameters.overdueNanos(
                    unacknowledgedBytes(s, progress.match(), progress.next()));
    return Math.max(inFlight ? progress.match() : sent, s.log.baseIndex());
  }

  private static boolean probe(
      StepBuilder s,
      NodeId peer,
      Progress progress,
      Progress.Mode.Probing probing,
      boolean evenIfEmpty) {
    if (probing.waiting()) {
      return false;
    }
    List<Entry> entries = s.log.entriesFrom(progress.next(), s.parameters.batchBytes());
    if (entries.isEmpty() && !evenIfEmpty) {
      return false;
    }
    boolean large = !entries.isEmpty() && entries.getFirst().bytes() > s.parameters.windowBytes();
    sendAppend(s, peer, progress.next() - 1, large ? List.of() : entries);
    s.mode(peer, new Progress.Mode.Probing(true));
    return true;
  }

  private static boolean stream(
      StepBuilder s, NodeId peer, Progress progress, Progress.Mode.Streaming streaming) {
    long next = progress.next();
    boolean lackedNone = progress.match() == next - 1;
    boolean sent = false;
    while (next <= s.log.lastIndex()
        && unacknowledgedBytes(s, progress.match(), next) < s.parameters.windowBytes()) {
      List<Entry> entries = s.log.entriesFrom(next, s.parameters.batchBytes());
      sendAppend(s, peer, next - 1, entries);
      next = entries.getLast().last() + 1;
      sent = true;
    }
    if (sent || streaming.deferred()) {
      Progress.Mode mode = new Progress.Mode.Streaming(lackedNone ? s.now : streaming.movedAt());
      s.progress(peer, s.progress(peer).at(progress.match(), next).in(mode));
    }
    return sent;
  }

  /**
   * Sends the committed entries of a page as far as the window allows. A probe asks for the page's
   * start, so that a member with other entries is led back by whole pages.
   */
  static void sendPage(StepBuilder s, NodeId peer, Log page) {
    Progress progress = s.leader().peers().get(peer);
    if (progress == null || !page.holds(progress.next() - 1)) {
      return;
    }
    long match = progress.match();
    if (progress.mode() instanceof Progress.Mode.Probing probing && !probing.waiting()) {
      long previous = Math.max(match, page.baseIndex());
      sendFrom(s, peer, page, previous, List.of(), NO_OFFER);
      s.progress(peer, progress.at(match, previous + 1).in(new Progress.Mode.Probing(true)));
    } else if (progress.mode() instanceof Progress.Mode.Streaming) {
      long sent = page.floor(progress.next() - 1);
      while (sent < Math.min(page.lastIndex(), s.log.baseIndex())
          && page.bytesAfter(match) - page.bytesAfter(sent) < s.parameters.windowBytes()) {
        List<Entry> entries =
            page.entriesFrom(sent + 1, s.parameters.batchBytes()).stream()
                .takeWhile(entry -> entry.last() <= s.commit)
                .toList();
        sendFrom(s, peer, page, sent, entries, NO_OFFER);
        sent = entries.getLast().last();
        s.progress(peer, progress.at(match, sent + 1).in(new Progress.Mode.Streaming(s.now)));
      }
    }
  }

  private static void sendFrom(
      StepBuilder s, NodeId to, Log log, long after, List<Entry> entries, long offer) {
    long term = log.termAt(after);
    s.send(
        to,
        new Message.Append(s.term, after, term, entries, s.commit, s.now, s.shardTime(), offer));
  }

  /** Compacted entries have no size any more, so they count as a whole window. */
  private static long unacknowledgedBytes(StepBuilder s, long match, long next) {
    boolean areCompacted = match < Math.min(next - 1, s.log.baseIndex());
    return s.log.bytesAfter(match)
        - s.log.bytesAfter(next - 1)
        + (areCompacted ? s.parameters.windowBytes() : 0);
  }

  private static void sendAppend(StepBuilder s, NodeId peer, long previous, List<Entry> entries) {
    sendFrom(s, peer, s.log, previous, entries, FollowerCommit.nextOffer(s, peer));
  }

  /** Whether a message is from a member to the leader of this term. A later term ends this one. */
  static boolean accepts(StepBuilder s, NodeId from, long term) {
    Elections.termSeen(s, term);
    return s.leads() && term >= s.term && s.leader().peers().containsKey(from);
  }

  static void receive(StepBuilder s, NodeId from, Message.ToLeader message) {
    if (!accepts(s, from, message.term())) {
      return;
    }
    s.progress(from, s.progress(from).heard(message.sentAt(), s.now));
    if (!s.rules.isOfThisRun(s.progress(from).runHeardAt(), message.sentAt())) {
      LinearizableReads.serveConfirmed(s);
      return;
    }
    switch (message) {
      case Message.Appended appended -> appended(s, from, appended);
      case Message.Rejected rejected -> rejected(s, from, rejected);
      case Message.SnapshotProgress progress -> Snapshotting.progress(s, from, progress);
    }
    if (s.leads()) {
      LinearizableReads.serveConfirmed(s);
    }
  }

  private static void appended(StepBuilder s, NodeId from, Message.Appended appended) {
    Progress progress = s.progress(from);
    long match = Math.max(progress.match(), appended.match());
    Progress.Mode mode =
        switch (progress.mode()) {
          case Progress.Mode.Installing installing when match < s.leader().sendsAfter(s.log) ->
              installing;
          case Progress.Mode.Streaming streaming when match == progress.match() -> streaming;
          default -> new Progress.Mode.Streaming(s.now, progress.isDeferred());
        };
    s.progress(from, progress.at(match, Math.max(progress.next(), match + 1)).in(mode));
    Snapshotting.releaseIfUnused(s);
    if (match > progress.match()) {
      advanceCommit(s);
    }
    if (s.leads()) {
      Membership.campaignIfCaughtUp(s);
      if (!progress.isDeferred()) {
        send(s, from, false);
      }
    }
  }

  private static void rejected(StepBuilder s, NodeId from, Message.Rejected rejected) {
    Progress progress = s.progress(from);
    if (s.leader().sendsFromDisk(progress, s.log) && rejected.previousIndex() >= progress.next()) {
      heartbeatRejected(s, from, progress, rejected.hintIndex());
      return;
    }
    boolean stale =
        switch (progress.mode()) {
          case Progress.Mode.Probing probing -> rejected.previousIndex() != progress.next() - 1;
          case Progress.Mode.Streaming streaming -> rejected.previousIndex() < progress.match();
          case Progress.Mode.Installing installing -> true;
        };
    if (stale) {
      return;
    }
    long at = s.log.lastIndexWithin(rejected.hintTerm(), rejected.hintIndex());
    long agreed = at > s.log.baseIndex() ? s.log.floor(at) : at;
    long match = progress.match();
    if (progress.mode() instanceof Progress.Mode.Probing && rejected.previousIndex() == match) {
      match = Math.min(match, agreed); // rejected again: acknowledged entries are lost
    }
    long next = Math.max(Math.min(agreed + 1, rejected.previousIndex()), match + 1);
    s.progress(from, progress.at(match, next).in(new Progress.Mode.Probing(false)));
    send(s, from, true);
  }

  /**
   * A member that gets pages rejects each heartbeat, since that names an entry in memory. So the
   * leader starts again only if no answer is to be expected.
   */
  private static void heartbeatRejected(StepBuilder s, NodeId from, Progress progress, long hint) {
    if (!(progress.mode() instanceof Progress.Mode.Streaming streaming)
        || s.now - streaming.movedAt() > s.parameters.overdueNanos(s.parameters.windowBytes())) {
      long next = Math.clamp(hint + 1, progress.match() + 1, progress.next());
      s.progress(from, progress.at(progress.match(), next).in(new Progress.Mode.Probing(false)));
    }
  }

  /** Commits the entries that a majority has (Raft paper §5.4.2). */
  static void advanceCommit(StepBuilder s) {
    long held = s.rules.heldByMajority(s.configuration(), id -> heldBy(s, id));
    if (held > s.commit && s.rules.mayCommitByCounting(s.log.termAt(held), s.term)) {
      s.commitTo(held);
      LinearizableReads.serveConfirmed(s);
      Membership.leaveIfRemoved(s);
    }
    if (s.leads()) {
      FollowerCommit.sendOffers(s);
    }
  }

  /** Returns the last index for which a member counts. */
  static long heldBy(StepBuilder s, NodeId id) {
    if (id.equals(s.self)) {
      return heldBySelf(s, s.leader());
    }
    Progress progress = s.leader().peers().get(id);
    return progress == null ? 0 : progress.match();
  }

  /**
   * Returns the last index for which the leader counts itself. It counts among new voters only once
   * their entry is on its disk. Otherwise a crash could make it forget both, and the earlier voters
   * could elect it without entries that it had committed.
   */
  private static long heldBySelf(StepBuilder s, Role.Leader leader) {
    return leader.persisted() < s.log.configurationIndex()
        ? 0
        : s.rules.heldByLeader(leader.persisted(), s.log.lastIndex());
  }
}
