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
  static void consider(StepBuilder d, VoteRequest voteRequest, boolean preVote) {
    boolean refuses = !voteRequest.transfer() && (refusesVotes(d) || leadsForSure(d));
    boolean granted;
    if (refuses || voteRequest.term() < d.term) {
      granted = false;
    } else if (preVote) {
      granted = voteRequest.term() > d.term && isUpToDate(d, voteRequest);
    } else {
      if (d.rules.isSuperseded(d.term, voteRequest.term())) {
        d.become(voteRequest.term(), Role.Follower.OF_NOBODY);
      }
      granted =
          voteRequest.term() == d.term
              && d.rules.mayVoteFor(voteRequest.candidate(), d.vote)
              && isUpToDate(d, voteRequest);
      if (granted) {
        d.vote = Optional.of(voteRequest.candidate());
      }
    }
    OptionalLong shardTime =
        d.clock.isHeard() ? OptionalLong.of(d.shardTime()) : OptionalLong.empty();
    d.reply(
        new Effect.Answer(
            voteRequest, preVote, granted, d.rules.remembers(d.recall), d.term, shardTime));
  }

  private static boolean isUpToDate(StepBuilder d, VoteRequest voteRequest) {
    return d.rules.isUpToDate(voteRequest, d.log.lastTerm(), d.log.lastIndex());
  }

  private static boolean refusesVotes(StepBuilder d) {
    return d.rules.refusesVotes(d.now, d.answeredLeaderAt, d.parameters.leaseNanos());
  }

  /** Whenever a majority answered a leader, the leader counts as having answered itself. */
  private static boolean leadsForSure(StepBuilder d) {
    return d.leads()
        && d.rules.refusesVotes(d.now, d.majorityConfirmedAt(), d.parameters.leaseNanos());
  }

  /** Begins the next term and votes for itself, unless the term has changed since the pre-vote. */
  static void beginTerm(StepBuilder d, long preVoteTerm, boolean transfer) {
    boolean mayVoteNow = transfer || !refusesVotes(d);
    if (preVoteTerm != d.term || d.leads() || !d.before.mayCampaign() || !mayVoteNow) {
      return;
    }
    d.become(d.term + 1, new Role.Candidate());
    d.vote = Optional.of(d.self);
    d.reply(
        new Effect.TermBegun(
            new VoteRequest(d.self, d.term, d.log.lastTerm(), d.log.lastIndex(), transfer)));
  }

  /** Checks the votes against the active configuration, and becomes leader. */
  static void becomeLeader(StepBuilder d, Input.BecomeLeader claim) {
    if (!(d.role instanceof Role.Candidate) || claim.term() != d.term) {
      return;
    }
    Set<NodeId> remembering = new TreeSet<>(claim.supporters());
    if (d.rules.remembers(d.recall)) {
      remembering.add(d.self);
    }
    Set<NodeId> votes = new TreeSet<>(remembering);
    votes.addAll(claim.forgetful());
    votes.add(d.self);
    Configuration voters = d.configuration();
    if (!d.rules.isElected(
        voters, remembering::contains, votes::contains, d.parameters.acceptLoss())) {
      return;
    }
    boolean lossy =
        !voters.majority(remembering::contains)
            && !voters.meetsEveryMajority(remembering::contains);
    d.recall = TailState.COMPLETE; // what the log lacks is not committed, or lost
    long lastIndex = d.log.lastIndex();
    TreeMap<NodeId, Progress> peers = new TreeMap<>();
    for (Member member : d.configuration().members()) {
      if (!member.id().equals(d.self)) {
        peers.put(member.id(), LeaderReplication.unknown(d, lastIndex));
      }
    }
    // timestamps continue from the newest entry, even if this node's estimate of the shard time is
    // behind
    d.clock = ShardClock.ofLeader(d.shardTime(), d.term, d.now);
    d.role =
        new Role.Leader(
            lastIndex + 1,
            lastIndex,
            peers,
            List.of(),
            new Role.SnapshotState.None(),
            Optional.empty(),
            false);
    d.effect(new Effect.BecameLeader(d.term, d.clock.offsetMillis(), lossy, lastIndex));
    LeaderReplication.append(d, firstOfTerm(d, claim.floor(), lossy));
  }

  private static Payload firstOfTerm(StepBuilder d, long floor, boolean lossy) {
    long lastIndex = d.log.lastIndex();
    long silentMillis = lastIndex == 0 ? 0 : d.shardTime() - d.log.lastStamp();
    long last = floor == 0 ? 0 : d.rules.termSkipsTo(floor, lastIndex, silentMillis, lossy);
    return last > lastIndex + 1 ? new Payload.Skip(last - lastIndex) : Payload.NO_OP;
  }

  static void termSeen(StepBuilder d, long term) {
    if (d.rules.isSuperseded(d.term, term)) {
      d.become(term, Role.Follower.OF_NOBODY);
    }
  }

  /**
   * A leader steps down if no majority answers it (thesis §6.2). After a pause of its own process
   * the answers are there, but not read yet. So it allows its members twice the usual time: if they
   * can't hear it either, they elect another leader meanwhile.
   */
  static void checkQuorum(StepBuilder d) {
    if (!d.configuration().majority(id -> isHeard(d, id, 2 * d.parameters.quorumNanos()))) {
      d.become(d.term, Role.Follower.OF_NOBODY);
    }
  }

  /**
   * Whether the leader has heard from that member recently. The member may be the leader itself.
   */
  static boolean isHeard(StepBuilder d, NodeId id) {
    return isHeard(d, id, d.parameters.quorumNanos());
  }

  private static boolean isHeard(StepBuilder d, NodeId id, long within) {
    Progress progress = d.leader().peers().get(id);
    return id.equals(d.self) || (progress != null && d.now - progress.heardAt() < within);
  }
}
