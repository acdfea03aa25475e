package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Effect.SteppedDown.Cause;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The mutable state of a replica during one step. It is used for that step only. */
final class StepBuilder {
  final RaftCore before;
  final long now;
  final NodeId self;
  final Parameters parameters;
  final SafetyRules rules;

  long term;
  Optional<NodeId> vote;
  Log log;
  long commit;
  Role role;
  long answeredLeaderAt;
  ShardClock clock;
  TailState tailState;
  private boolean ownsPeers; // the leader's map was created in this step, so it may be changed

  private final List<DurableChange> persist = new ArrayList<>();
  private final List<Entry> appended = new ArrayList<>(); // the latest ones, not in persist yet
  private final List<Effect> effects = new ArrayList<>();
  private final List<Effect> replies = new ArrayList<>();

  StepBuilder(RaftCore before, long now) {
    this.before = before;
    this.now = now;
    self = before.self();
    parameters = before.parameters();
    rules = before.rules();
    term = before.term();
    vote = before.vote();
    log = before.log();
    commit = before.commit();
    role = before.role();
    answeredLeaderAt = before.answeredLeaderAt();
    clock = before.clock();
    tailState = before.tailState();
  }

  Configuration configuration() {
    return rules.inForce(log, commit);
  }

  long shardTime() {
    return Math.max(log.lastStamp(), clock.at(now));
  }

  /** Whether this replica leads. If so, {@link #leader} returns its state. */
  boolean leads() {
    return role instanceof Role.Leader;
  }

  Role.Leader leader() {
    return (Role.Leader) role;
  }

  void effect(Effect effect) {
    effects.add(effect);
  }

  void send(NodeId to, Message message) {
    effects.add(new Effect.Send(to, message));
  }

  /** An effect that must wait until this step's changes are durable. */
  void reply(Effect effect) {
    (rules.mustWait(effect) ? replies : effects).add(effect);
  }

  /** A message that must wait until this step's changes are durable. */
  void reply(NodeId to, Message message) {
    reply(new Effect.Send(to, message));
  }

  void append(Entry entry) {
    log = log.append(entry);
    appended.add(entry);
    if (parameters.inMemory() && leads()) {
      persistedTo(log.lastIndex());
    }
  }

  private void persist(DurableChange durable) {
    persistAppended();
    persist.add(durable);
  }

  private void persistAppended() {
    if (!appended.isEmpty()) {
      persist.add(new DurableChange.EntriesAppended(appended));
      appended.clear();
    }
  }

  void truncateFrom(long index) {
    log = log.truncateFrom(index);
    persist(new DurableChange.TailRemoved(index));
  }

  void replaceLog(Log.Base base) {
    log = Log.startingAt(base);
    persist(new DurableChange.SnapshotInstalled(base));
  }

  void commitTo(long index) {
    if (index > commit) {
      commit = index;
      if (!effects.isEmpty() && effects.getLast() instanceof Effect.Commit) {
        effects.removeLast(); // one message to the store suffices
      }
      effects.add(new Effect.Commit(index));
    }
  }

  /** Changes the role, in the same or a later term. A leader steps down properly first. */
  void become(long newTerm, Role newRole) {
    if (role instanceof Role.Leader leader && !(newRole instanceof Role.Leader)) {
      effects.add(new Effect.SteppedDown(term, cause(leader, newTerm)));
      if (!leader.reads().isEmpty()) {
        effects.add(
            new Effect.DropReads(leader.reads().stream().map(Role.PendingRead::token).toList()));
      }
    }
    if (newTerm > term) {
      term = newTerm;
      vote = Optional.empty();
    }
    role = newRole;
  }

  private Cause cause(Role.Leader leader, long newTerm) {
    if (newTerm > term) {
      return leader.transfer().filter(Role.TransferState::told).isPresent()
          ? Cause.TRANSFER
          : Cause.LATER_TERM;
    }
    return configuration().isVoter(self) ? Cause.NO_MAJORITY : Cause.REMOVED;
  }

  /** The progress of {@code peer}, which must be a member. */
  Progress progress(NodeId peer) {
    return Objects.requireNonNull(leader().peers().get(peer));
  }

  /** Replaces the progress of {@code peer}. */
  void progress(NodeId peer, Progress progress) {
    if (!ownsPeers) {
      role = leader().withPeers(new TreeMap<>(leader().peers()));
      ownsPeers = true;
    }
    leader().peers().put(peer, progress);
  }

  /** Changes how entries are sent to {@code peer}. */
  void mode(NodeId peer, Progress.Mode mode) {
    progress(peer, progress(peer).in(mode));
  }

  void persistedTo(long index) {
    role = leader().withPersisted(Math.max(leader().persisted(), index));
  }

  /** The latest time at which a majority certainly accepted this replica as leader. */
  long majorityConfirmedAt() {
    return LinearizableReads.majorityConfirmedAt(configuration(), leader(), self, now);
  }

  StepResult toStep() {
    persistAppended();
    if (term != before.term() || !vote.equals(before.vote())) {
      persist.addFirst(new DurableChange.TermAdvanced(term, vote));
    }
    RaftCore next =
        new RaftCore(
            self,
            parameters,
            rules,
            term,
            vote,
            log,
            commit,
            role,
            answeredLeaderAt,
            clock,
            tailState);
    if (!next.configuration().equals(before.configuration())) {
      effects.add(new Effect.Reconfigured(next.configuration()));
    }
    persist.removeIf(change -> !rules.mustPersist(change));
    return new StepResult(next, persist, effects, replies);
  }

  /** The voter with the longest log, other than this replica. */
  Optional<NodeId> bestFollower() {
    Role.Leader leader = leader();
    return configuration()
        .voterIds()
        .filter(id -> !id.equals(self) && leader.peers().containsKey(id))
        .max(Comparator.comparingLong(id -> progress(id).match()));
  }
}
