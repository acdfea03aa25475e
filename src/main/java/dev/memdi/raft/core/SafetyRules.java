package dev.memdi.raft.core;

import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The decisions that safety depends on, with one method each. Production uses only {@link #RAFT}.
 * The simulator breaks the rules one at a time to prove that its checks notice.
 */
public interface SafetyRules extends MembershipRules, HeartbeatRules, RevisionRules, TurnRules {
  SafetyRules RAFT = new SafetyRules() {};

  /**
   * A message is for one replica of one node, never for an earlier or a later one of the same node:
   * these have promised and acknowledged other things.
   */
  default boolean isMeantFor(NodeId to, NodeId self) {
    return to.equals(self);
  }

  /** A replica votes for at most one candidate in a term (Raft paper §5.2). */
  default boolean mayVoteFor(NodeId candidate, Optional<NodeId> alreadyVotedFor) {
    return alreadyVotedFor.map(candidate::equals).orElse(true);
  }

  /** A candidate's log must be at least as up to date: last term first, then length (§5.4.1). */
  default boolean isUpToDate(VoteRequest voteRequest, long lastTerm, long lastIndex) {
    return voteRequest.lastTerm() > lastTerm
        || (voteRequest.lastTerm() == lastTerm && voteRequest.lastIndex() >= lastIndex);
  }

  /**
   * Whether the log of a leader has the change that made the candidate a voter. A deposed leader
   * may lack it.
   */
  default boolean knowsMembershipOf(VoteRequest candidate, long leaderTerm) {
    return candidate.lastTerm() <= leaderTerm;
  }

  /**
   * A replica refuses its vote, also to itself, for a lease after it answered its leader (thesis
   * §4.2.3, §6.4.1).
   */
  default boolean refusesVotes(long now, long answeredLeaderAt, long leaseNanos) {
    return answeredLeaderAt != RaftCore.NEVER && now - answeredLeaderAt < leaseNanos;
  }

  /**
   * A leader needs the votes of a majority of the active voters (§5.2) that have everything they
   * acknowledged. For the exceptions, see {@link Configuration#elects}.
   */
  default boolean isElected(
      Configuration configuration,
      Predicate<NodeId> complete,
      Predicate<NodeId> supports,
      boolean acceptLoss) {
    return configuration.elects(complete, supports, acceptLoss);
  }

  /** A replica with a suspect log does not count for what it may have acknowledged. */
  default boolean logComplete(TailState tailState) {
    return tailState instanceof TailState.Complete;
  }

  /**
   * A replica with a suspect log has everything that it can have acknowledged when it has caught up
   * to the end of its leader's log. The commit index is not enough, because a later entry may still
   * be committed by an acknowledgement that the replica gave before.
   */
  default long catchUpIndex(long lastIndex, long commit) {
    return lastIndex;
  }

  /**
   * Whether an answer belongs to the member's current run, and not to an earlier one. If so, it
   * answers a message that was sent since the leader heard of this run.
   */
  default boolean isOfThisRun(long runHeardAt, long sentAt) {
    return sentAt >= runHeardAt;
  }

  /**
   * Whether a change must be fsynced before the step's effects, even where entries are acknowledged
   * earlier. That applies to everything but plain entries: terms and votes are never forgotten, and
   * neither is a membership change or a skip.
   */
  default boolean mustForce(DurableChange change) {
    if (!(change instanceof DurableChange.EntriesAppended appended)) {
      return true;
    }
    for (Entry entry : appended.entries()) {
      if (entry.payload() instanceof Payload.Reconfigure
          || entry.payload() instanceof Payload.Skip) {
        return true;
      }
    }
    return false;
  }

  /** Only entries of the current term are committed by counting replicas (§5.4.2, figure 8). */
  default boolean mayCommitByCounting(long entryTerm, long currentTerm) {
    return entryTerm == currentTerm;
  }

  /** The index that a majority of the active voters has reached. */
  default long heldByMajority(Configuration configuration, ToLongFunction<NodeId> match) {
    return configuration.majorityHas(match);
  }

  /**
   * A follower that completes a majority may commit by itself. The leader offers it the index that
   * it would commit if that follower had its whole log.
   *
   * @param match the index for which each member counts now
   */
  default long offer(
      Configuration configuration, ToLongFunction<NodeId> match, NodeId receiver, long lastIndex) {
    return heldByMajority(
        configuration, id -> id.equals(receiver) ? lastIndex : match.applyAsLong(id));
  }

  /** In an offer too, a leader counts itself only for what it has stored. */
  default long heldByOfferingLeader(long stored, long lastIndex) {
    return stored;
  }

  /**
   * A follower counts itself only up to an entry of the current term (figure 8). Only its leader
   * creates these, so the two logs are equal up to there.
   */
  default boolean countsForOffer(long entryTerm, long currentTerm) {
    return entryTerm == currentTerm;
  }

  /** A follower commits offered entries only as far as it has stored them. */
  default long commitByOffer(long offered, long stored, long lastIndex) {
    return Math.min(offered, stored);
  }

  /**
   * A client may know of an offered entry before the leader does. So a read under a lease waits
   * until this index is committed, unless none of these entries changes what it sees.
   */
  default long leaseReadAwaits(long offered) {
    return offered;
  }

  /** So does a read without a lease: its round of heartbeats may overtake the acknowledgement. */
  default long indexReadAwaits(long offered) {
    return offered;
  }

  /** A direct read can't wait, so no offered entry may change what it sees. */
  default boolean mayReadBesideOffers(boolean conflicts) {
    return !conflicts;
  }

  /** A write may change each key that it names. */
  default List<Key> changedBy(Operation.Write write) {
    return write.keys();
  }

  /** A read that does not name all its keys, such as a scan, conflicts with every offered entry. */
  default boolean scansAwaitOffers() {
    return true;
  }

  /**
   * Only entries that conflict with the leader's log are removed, never entries that are merely
   * beyond it (§5.3).
   */
  default boolean contradicts(Log log, Entry entry) {
    return log.termAt(entry.first()) != entry.term();
  }

  /**
   * A follower commits only up to the index where its log certainly matches the leader's (figure
   * 2).
   */
  default long followerCommit(long leaderCommit, long lastAgreed, long lastIndex) {
    return Math.min(leaderCommit, lastAgreed);
  }

  /** A replica that sees a later term gives up its role in its own term (§5.1). */
  default boolean isSuperseded(long ownTerm, long seenTerm) {
    return seenTerm > ownTerm;
  }

  /** A new leader knows what is committed only once its own first entry is (thesis §6.4). */
  default boolean mayServeReads(long commit, long firstIndexOfTerm) {
    return commit >= firstIndexOfTerm;
  }

  /**
   * A read waits until a majority confirms the leadership at or after the read's arrival (thesis
   * §6.4).
   */
  default boolean isConfirmed(long requestedAt, long majorityConfirmedAt) {
    return majorityConfirmedAt >= requestedAt;
  }

  /**
   * A lease starts when the messages were <i>sent</i> that a majority answered. It is shorter than
   * the time for which voters refuse their votes, even if this clock is slower than theirs by the
   * drift (thesis §6.4.1). A leader that has started a transfer has no lease, because voters don't
   * wait for it.
   */
  default boolean holdsLease(
      long now, long majorityConfirmedAt, Parameters parameters, boolean forfeited) {
    return parameters.leaseReads()
        && !forfeited
        && majorityConfirmedAt != Long.MIN_VALUE
        && now - majorityConfirmedAt < (long) (parameters.leaseNanos() * (1 - parameters.drift()));
  }

  /**
   * A direct read does not queue behind the committed entries, so the table must already contain
   * all of them. It also causes no heartbeats, so there must be a lease.
   */
  default boolean mayReadDirectly(long appliedIndex, long commit, boolean holdsLease) {
    return holdsLease && appliedIndex >= commit;
  }

  /**
   * Members change one at a time, and not before the term's first commit (thesis §4.1, and Ongaro's
   * correction of 2015).
   */
  default boolean mayChangeMembers(long commit, long firstIndexOfTerm, long configurationIndex) {
    return commit >= firstIndexOfTerm && commit >= configurationIndex;
  }

  /** Whether a change must be durable before the step's messages are sent (thesis §3.8). */
  default boolean mustPersist(DurableChange change) {
    return true;
  }

  /** Whether an effect that reveals a change must wait until the change is durable (§3.8). */
  default boolean mustWait(Effect effect) {
    return true;
  }

  /**
   * Only an initial voter that has neither voted nor accepted an entry may roll back its creation.
   */
  default boolean mayRollBackBootstrap(DurableState state) {
    return state.isUntouched();
  }

  /** A snapshot on disk replaces everything in the log, including term and vote. */
  default DurableState kept(DurableState state) {
    return state;
  }

  /**
   * A follower that waits for its disk answers a heartbeat at once, so that the leader keeps its
   * leadership. That answer acknowledges no entries.
   */
  default long acknowledgedAtOnce(long agreed) {
    return 0;
  }

  /**
   * A leader counts itself only for what is durable on its own disk, like any other member
   * (§10.2.1).
   */
  default long heldByLeader(long persisted, long lastIndex) {
    return persisted;
  }

  /**
   * A recovered replica may have answered a leader just before it stopped, so it refuses its vote
   * for a lease from its start.
   */
  default long answeredBeforeRecovery(long now) {
    return now;
  }

  /** A node without data starts no replica, whatever other nodes take it for. */
  default boolean mayHoldReplica(boolean holdsData) {
    return holdsData;
  }

  /** A reader's earlier entries are those of this log only if the term matches too (§5.3). */
  default boolean continuesAt(Log log, LogPosition position) {
    return log.matches(position.index(), position.term());
  }

  /** Readers get only committed entries, since a later leader may replace the others. */
  default long endForReaders(Log log, long commit) {
    return commit;
  }

  /** A configuration is active as soon as it is in the log (thesis §4.1). */
  default Configuration inForce(Log log, long commit) {
    return log.configuration();
  }

  /** A snapshot that is not ahead of the local commit index changes nothing (figure 13). */
  default boolean isStale(Log.Base snapshot, long commit) {
    return snapshot.index() <= commit;
  }

  /** A snapshot includes the configuration that was active at its index (figure 13). */
  default Log.Base installed(Log.Base snapshot, Configuration before) {
    return snapshot;
  }
}
