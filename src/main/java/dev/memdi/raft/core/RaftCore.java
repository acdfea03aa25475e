package dev.memdi.raft.core;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import java.time.Duration;
import java.util.Optional;

/**
 * The complete safety-relevant state of one replica of a shard. {@link #step} is its only
 * transition.
 *
 * @param answeredLeaderAt when this replica last answered a leader, or {@link #NEVER}: it refuses
 *     its vote for a lease from then on
 * @param clock the shard time as heard from leaders. A new leader continues from it, so that a
 *     change of leader neither extends nor shortens TTLs
 * @param tailState whether the log has everything that this replica ever acknowledged
 */
public record RaftCore(
    NodeId self,
    Parameters parameters,
    SafetyRules rules,
    long term,
    Optional<NodeId> vote,
    Log log,
    long commit,
    Role role,
    long answeredLeaderAt,
    ShardClock clock,
    TailState tailState) {
  private static final int MAX_LAG = 256;

  /** A time that no monotonic clock shows. */
  public static final long NEVER = Long.MIN_VALUE;

  /** Returns this state with other settings. */
  public RaftCore with(Parameters others) {
    return new RaftCore(
        self, others, rules, term, vote, log, commit, role, answeredLeaderAt, clock, tailState);
  }

  /** A replica of a new shard, or (with {@link Configuration#NONE}) one that a leader will add. */
  public static RaftCore blank(
      NodeId self,
      Parameters parameters,
      SafetyRules rules,
      Configuration configuration,
      long now,
      long epochMillis) {
    return new RaftCore(
        self,
        parameters,
        rules,
        0,
        Optional.empty(),
        Log.startingAt(new Log.Base(0, 0, 0, configuration)),
        0,
        Role.Follower.WITHOUT_LEADER,
        NEVER,
        ShardClock.ofWall(epochMillis, now),
        TailState.COMPLETE);
  }

  /**
   * A replica that was recovered from its durable state. It may have answered a leader just before
   * it stopped, so it refuses its vote for a lease.
   *
   * @param runId identifies this run of the replica; not 0
   */
  public static RaftCore recovered(
      NodeId self,
      Parameters parameters,
      SafetyRules rules,
      DurableState state,
      long runId,
      long now,
      long epochMillis) {
    return new RaftCore(
        self,
        parameters,
        rules,
        state.term(),
        state.vote(),
        state.log(),
        state.log().baseIndex(),
        Role.Follower.WITHOUT_LEADER,
        rules.answeredBeforeRecovery(now),
        ShardClock.ofWall(epochMillis, now),
        state.exposed() ? new TailState.Partial(runId, Optional.empty()) : TailState.COMPLETE);
  }

  public Configuration configuration() {
    return rules.inForce(log, commit);
  }

  /**
   * Whether this replica may campaign. It must be a voter, or have been one until a change that may
   * not be committed: the change may need its vote (thesis §4.2.2).
   */
  public boolean mayCampaign() {
    boolean changing = log.configurationIndex() > commit;
    return configuration().isVoter(self)
        || (changing && log.truncateFrom(log.configurationIndex()).configuration().isVoter(self));
  }

  /** Whether this replica's log counts in an election: false while the log is suspect. */
  public boolean logComplete() {
    return rules.logComplete(tailState);
  }

  public boolean isLeader() {
    return role instanceof Role.Leader;
  }

  public Optional<NodeId> leader() {
    return switch (role) {
      case Role.Leader l -> Optional.of(self);
      case Role.Follower follower -> follower.leader();
      case Role.Candidate c -> Optional.empty();
    };
  }

  /** The highest index that this replica has offered as leader, or was offered as follower. */
  public long offered() {
    return switch (role) {
      case Role.Leader leader -> leader.offered();
      case Role.Follower follower -> follower.offered();
      case Role.Candidate c -> 0;
    };
  }

  /**
   * Whether this replica leads, and that follower commits up to {@code index} without a further
   * message.
   */
  public boolean commitsByItself(NodeId follower, long index) {
    Progress progress = role instanceof Role.Leader leader ? leader.peers().get(follower) : null;
    return progress != null && Math.min(progress.match(), progress.offered()) >= index;
  }

  /** Whether this replica leads, and that follower lacks at most the latest few writes. */
  public boolean keepsUp(NodeId follower) {
    Progress progress = role instanceof Role.Leader leader ? leader.peers().get(follower) : null;
    return progress != null && progress.match() >= Math.max(log.baseIndex(), commit() - MAX_LAG);
  }

  /** Whether this replica needs to know that its log is durable up to that index. */
  public boolean countsOn(long durable) {
    return switch (role) {
      case Role.Leader leader -> leader.persisted() < durable;
      case Role.Follower follower ->
          follower.persisted().orElse(-1) < durable
              // after a truncation, the log may be shorter than what was persisted
              || (follower.stored() < durable && log.matches(durable, term));
      case Role.Candidate c -> false;
    };
  }

  /**
   * The latest time at which a majority certainly accepted this replica as leader; {@link #NEVER}
   * if it does not lead.
   */
  public long majorityConfirmedAt(long now) {
    return role instanceof Role.Leader leader
        ? LinearizableReads.majorityConfirmedAt(configuration(), leader, self, now)
        : NEVER;
  }

  /**
   * Whether a linearizable read may use a state up to {@code appliedIndex}, given only a lease
   * since {@code confirmedAt}.
   */
  public boolean mayBeReadDirectly(long appliedIndex, long confirmedAt, long now, long resumedAt) {
    return role instanceof Role.Leader leader
        && LinearizableReads.isCounted(confirmedAt, resumedAt)
        && rules.mayServeReads(commit, leader.firstIndex())
        && rules.mayReadDirectly(
            appliedIndex,
            commit,
            rules.holdsLease(now, confirmedAt, parameters, leader.leaseForfeited()));
  }

  /**
   * Whether this replica knows that the shard has that many replicas, none of them on the named
   * node, and needs nothing that a replica there has acknowledged.
   *
   * @param until before this time
   */
  public boolean isCompleteWithout(String node, int replicas, long until) {
    return role instanceof Role.Leader leader
        && rules.mayServeReads(commit, leader.firstIndex())
        && Membership.isCompleteWithout(this, leader, node, replicas, until);
  }

  /**
   * Whether this replica leads, and the shard has replaced the candidate by another replica on its
   * node. The candidate's disk was away then, and has been put back. A removed candidate with a
   * later term counts too: it ignores the leader's other notices, so its node would never get a new
   * replica.
   *
   * <p>It campaigns, so it was a voter at its last entry, and the change that added it had been
   * committed by then. A leader of that term or a later one has this change in its log. If its
   * active configuration is committed and lacks the candidate, then so is the removal.
   */
  public boolean hasReplaced(VoteRequest candidate) {
    Configuration active = log.configuration();
    return isLeader()
        && commit >= log.configurationIndex()
        && rules.knowsMembershipOf(candidate, term)
        && !active.isMember(candidate.candidate())
        && (candidate.term() > term + 1 // it asks for the term after its own
            || active.members().stream()
                .anyMatch(member -> member.id().name().equals(candidate.candidate().name())));
  }

  /**
   * Whether this replica leads and has nothing to send but heartbeats: its whole log is committed,
   * and every member that answers has it.
   */
  public boolean isAtRest(long now) {
    return role instanceof Role.Leader leader
        && commit == log.lastIndex()
        && leader.reads().isEmpty()
        && leader.transfer().isEmpty()
        && leader.peers().values().stream()
            .allMatch(peer ->
                rules.mayRestWithout(now - peer.heardAt())
                    && (peer.match() == log.lastIndex()
                        || now - peer.heardAt() >= parameters.quorumNanos()));
  }

  /**
   * Whether this replica leads, and has not heard from a member since well before the last
   * heartbeat.
   *
   * @param interval between heartbeats
   */
  public boolean misses(Duration interval, long now) {
    return role instanceof Role.Leader leader
        && leader.peers().values().stream()
            .anyMatch(peer -> now - peer.heardAt() > interval.toNanos() * 3 / 2);
  }

  /** The shard time in milliseconds. It is never behind the newest entry's timestamp. */
  public long shardTime(long now) {
    return Math.max(log.lastStamp(), clock.at(now));
  }

  public StepResult step(long now, Input input) {
    StepBuilder builder = new StepBuilder(this, now);
    switch (input) {
      case Input.Received received -> receive(builder, received.from(), received.message());
      case Input.ForLeader task -> {
        if (isLeader()) {
          lead(builder, task);
        }
      }
      case Input.Read read -> LinearizableReads.read(builder, read);
      case Input.Heartbeat heartbeat -> heartbeat(builder);
      case Input.Persisted persisted -> {
        LeaderReplication.persisted(builder, persisted.index(), persisted.entryTerm());
        FollowerReplication.persisted(builder, persisted.index(), persisted.term());
        FollowerCommit.stored(builder, persisted.index(), persisted.entryTerm());
      }
      case Input.ConsiderVote consider ->
          Elections.consider(builder, consider.voteRequest(), consider.preVote());
      case Input.BeginTerm begin -> Elections.beginTerm(builder, begin.term(), begin.transfer());
      case Input.BecomeLeader take -> Elections.becomeLeader(builder, take);
      case Input.ShardTimeSeen told -> builder.clock = builder.clock.told(told.shardTime(), now);
      case Input.TermSeen seen -> Elections.termSeen(builder, seen.term());
      case Input.Compact compact -> Snapshotting.compact(builder, compact);
    }
    return builder.toStep();
  }

  private static void lead(StepBuilder builder, Input.ForLeader input) {
    switch (input) {
      case Input.Propose propose -> LeaderReplication.propose(builder, propose);
      case Input.SendDeferred due -> LeaderReplication.sendToAll(builder, false);
      case Input.SkipTo skip -> LeaderReplication.skipTo(builder, skip.index());
      case Input.InTransit(NodeId peer) -> LeaderReplication.inTransit(builder, peer);
      case Input.AnnounceCommit announce -> LeaderReplication.announceCommit(builder);
      case Input.Change change -> Membership.change(builder, change.change());
      case Input.Transfer transfer -> Membership.transfer(builder, transfer.target());
      case Input.GiveUpTransfer giveUp -> Membership.giveUpTransfer(builder);
      case Input.SnapshotTaken captured ->
          Snapshotting.captured(builder, captured.base(), captured.chunks(), captured.windows());
      case Input.OnDisk(long after) -> builder.role = builder.leader().withOnDiskAfter(after);
      case Input.SendPage(NodeId peer, Log page) -> LeaderReplication.sendPage(builder, peer, page);
      case Input.GiveUpSnapshot giveUp -> Snapshotting.giveUp(builder);
    }
  }

  private static void receive(StepBuilder builder, NodeId from, Message message) {
    switch (message) {
      case Message.FromLeader m -> FollowerReplication.receive(builder, from, m);
      case Message.ToLeader m -> LeaderReplication.receive(builder, from, m);
      case Message.Offer m -> FollowerCommit.offered(builder, m.term(), m.index());
      case Message.AskCatchUpIndex m -> TailRecovery.asked(builder, from, m);
      case Message.CatchUpIndex m -> TailRecovery.told(builder, from, m);
      case Message.SaveClaim m -> {} // no part of Raft
      case Message.CampaignNow m -> Membership.campaignNow(builder, m);
    }
  }

  private static void heartbeat(StepBuilder builder) {
    if (builder.role instanceof Role.Leader) {
      Elections.checkQuorum(builder);
      Membership.giveUpOverdueTransfer(builder);
      LeaderReplication.heartbeat(builder);
    }
  }
}
