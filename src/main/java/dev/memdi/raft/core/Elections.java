package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Terms, votes and leadership (Raft paper §5.2, §5.4.1; thesis §4.2.3, §6.2, §9.6). */
final class Elections {
  private Elections() {}

  /**
   * Answers a vote request or a pre-vote. A pre-vote changes no state, so a candidate that can't
   * win disturbs no other replica.
   */
  static void consider(StepBuilder s, VoteRequest voteRequest, boolean preVote) {
    boolean refuses = !voteRequest.transfer() && (refusesVotes(s) || leadsForSure(s));
    boolean granted;
    if (refuses || voteRequest.term() < s.term) {
      granted = false;
    } else if (preVote) {
      granted = voteRequest.term() > s.term && isUpToDate(s, voteRequest);
    } else {
      termSeen(s, voteRequest.term());
      granted =
          voteRequest.term() == s.term
              && s.rules.mayVoteFor(voteRequest.candidate(), s.vote)
              && isUpToDate(s, voteRequest);
      if (granted) {
        s.vote = Optional.of(voteRequest.candidate());
      }
    }
    OptionalLong shardTime =
        s.clock.isHeard() ? OptionalLong.of(s.shardTime()) : OptionalLong.empty();
    s.reply(
        new Effect.Answer(
            voteRequest, preVote, granted, s.rules.logComplete(s.tailState), s.term, shardTime));
  }

  private static boolean isUpToDate(StepBuilder s, VoteRequest voteRequest) {
    return s.rules.isUpToDate(voteRequest, s.log.lastTerm(), s.log.lastIndex());
  }

  private static boolean refusesVotes(StepBuilder s) {
    return s.rules.refusesVotes(s.now, s.answeredLeaderAt, s.parameters.leaseNanos());
  }

  /** Whenever a majority answered a leader, the leader counts as having answered itself. */
  private static boolean leadsForSure(StepBuilder s) {
    return s.leads()
        && s.rules.refusesVotes(s.now, s.majorityConfirmedAt(), s.parameters.leaseNanos());
  }

  /** Begins the next term and votes for itself, unless the term has changed since the pre-vote. */
  static void beginTerm(StepBuilder s, long preVoteTerm, boolean transfer) {
    boolean mayVoteNow = transfer || !refusesVotes(s);
    if (preVoteTerm != s.term || s.leads() || !s.before.mayCampaign() || !mayVoteNow) {
      return;
    }
    s.become(s.term + 1, new Role.Candidate());
    s.vote = Optional.of(s.self);
    s.reply(
        new Effect.TermBegun(
            new VoteRequest(s.self, s.term, s.log.lastTerm(), s.log.lastIndex(), transfer)));
  }

  /** Checks the votes against the active configuration, and becomes leader. */
  static void becomeLeader(StepBuilder s, Input.BecomeLeader claim) {
    if (!(s.role instanceof Role.Candidate) || claim.term() != s.term) {
      return;
    }
    Set<NodeId> complete = new TreeSet<>(claim.supporters());
    if (s.rules.logComplete(s.tailState)) {
      complete.add(s.self);
    }
    Set<NodeId> votes = new TreeSet<>(complete);
    votes.addAll(claim.suspects());
    votes.add(s.self);
    Configuration voters = s.configuration();
    if (!s.rules.isElected(
        voters, complete::contains, votes::contains, s.parameters.acceptLoss())) {
      return;
    }
    boolean lossy =
        !voters.majority(complete::contains) && !voters.meetsEveryMajority(complete::contains);
    s.tailState = TailState.COMPLETE; // what the log lacks is not committed, or lost
    long lastIndex = s.log.lastIndex();
    TreeMap<NodeId, Progress> peers = new TreeMap<>();
    for (Member member : s.configuration().members()) {
      if (!member.id().equals(s.self)) {
        peers.put(member.id(), LeaderReplication.unknown(s, lastIndex));
      }
    }
    // timestamps continue from the newest entry, even if this node's estimate of the shard time is
    // behind
    s.clock = ShardClock.ofLeader(s.shardTime(), s.term, s.now);
    s.role =
        new Role.Leader(
            lastIndex + 1,
            lastIndex,
            peers,
            List.of(),
            new Role.SnapshotState.None(),
            Optional.empty(),
            false,
            0,
            Long.MAX_VALUE);
    s.effect(new Effect.BecameLeader(s.term, s.clock.offsetMillis(), lossy, lastIndex));
    LeaderReplication.append(s, firstOfTerm(s, claim.floor(), lossy));
  }

  private static Payload firstOfTerm(StepBuilder s, long floor, boolean lossy) {
    long lastIndex = s.log.lastIndex();
    long silentMillis = lastIndex == 0 ? 0 : s.shardTime() - s.log.lastStamp();
    long last = floor == 0 ? 0 : s.rules.termSkipsTo(floor, lastIndex, silentMillis, lossy);
    return last > lastIndex + 1 ? new Payload.Skip(last - lastIndex) : Payload.NO_OP;
  }

  static void termSeen(StepBuilder s, long term) {
    if (s.rules.isSuperseded(s.term, term)) {
      s.become(term, Role.Follower.WITHOUT_LEADER);
    }
  }

  /**
   * A leader steps down if no majority answers it (thesis §6.2). After a pause of its own process
   * the answers are there, but not read yet. So it allows its members twice the usual time: if they
   * can't hear it either, they elect another leader meanwhile.
   */
  static void checkQuorum(StepBuilder s) {
    if (!s.configuration().majority(id -> isHeard(s, id, 2 * s.parameters.quorumNanos()))) {
      s.become(s.term, Role.Follower.WITHOUT_LEADER);
    }
  }

  /**
   * Whether the leader has heard from that member recently. The member may be the leader itself.
   */
  static boolean isHeard(StepBuilder s, NodeId id) {
    return isHeard(s, id, s.parameters.quorumNanos());
  }

  private static boolean isHeard(StepBuilder s, NodeId id, long within) {
    Progress progress = s.leader().peers().get(id);
    return id.equals(s.self) || (progress != null && s.now - progress.heardAt() < within);
  }
}
