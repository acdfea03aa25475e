package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.campaign.Campaign;
import dev.memdi.raft.core.campaign.ElectionBackoff;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Decides when a replica campaigns for leadership, and counts the votes. It first asks the voters
 * whether they would vote for the replica (pre-vote, thesis §9.6) and then for their votes. It has
 * no durable state. It may be late or wrong without harm, because the replicator checks its claims.
 *
 * <pre>
 *   Suspect ─► VoteRequest? ─► pre-vote ─majority─► BeginTerm ─► vote ─majority─► BecomeLeader
 * </pre>
 */
public final class ElectionCoordinator extends TimedActor<ElectionCoordinator.Command> {
  sealed interface Command {}

  /** The leader may have failed. */
  record Suspect() implements Command {}

  /** There was a heartbeat, so there is no reason to campaign. */
  record LeaderHeard() implements Command {}

  /** The leader of {@code term} transfers leadership: this replica campaigns at once. */
  record CampaignNow(long term) implements Command {}

  /** The vote request that the own replicator would use. */
  record Candidate(VoteRequest voteRequest, boolean logComplete, Configuration configuration)
      implements Command {}

  /** The own replicator began a term and voted for itself. */
  record TermBegun(VoteRequest voteRequest, boolean logComplete, Configuration configuration)
      implements Command {}

  /** A candidate's request, from its coordinator. */
  public record Ask(Peer from, NodeId to, long lineage, VoteRequest voteRequest, boolean preVote)
      implements Command, RemoteMessage {}

  /** The own replicator's answer to a candidate. */
  record VoteDecided(Peer candidate, Effect.Answer answer) implements Command {}

  /**
   * A voter's answer, from its coordinator.
   *
   * @param logComplete whether the voter has everything that it has acknowledged
   */
  public record Answer(
      Peer from,
      NodeId to,
      long lineage,
      long inTerm,
      boolean preVote,
      boolean granted,
      boolean logComplete,
      long term,
      OptionalLong shardTime)
      implements Command, RemoteMessage {}

  /** Starts the coordinator for a replica. Earlier messages are ignored. */
  record Start(Peer self, long lineage, ActorRef<Replicator.Command> replicator)
      implements Command {}

  /** Stops the coordinator until the next {@link Start}. */
  record Suspend() implements Command {}

  private record Retry() implements Command {}

  private final ReplicaEnvironment environment;
  private final Peer self;
  private final long lineage;
  private final ReplicaRefs refs;
  private final ActorRef<Replicator.Command> replicator;
  private final MajorityLossDetector majorityLoss;
  private final MissingLeaderMonitor missingLeader;
  private Campaign campaign = new Campaign.None();
  private ElectionBackoff backoff = ElectionBackoff.FRESH;

  private ElectionCoordinator(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ReplicaEnvironment environment,
      ReplicaRefs refs,
      Start start) {
    super(context, timers);
    this.self = start.self();
    this.environment = environment;
    this.lineage = start.lineage();
    this.refs = refs;
    this.replicator = start.replicator();
    this.majorityLoss = new MajorityLossDetector(environment, refs.shard(), context.getLog());
    this.missingLeader =
        new MissingLeaderMonitor(environment, self.id(), refs.shard(), context.getLog());
  }

  /** A coordinator without a replica. The actor outlives restarts of the replica. */
  static Behavior<Command> idle(ReplicaEnvironment environment, ReplicaRefs refs) {
    return Behaviors.receiveMessage(message ->
        message instanceof Start start ? create(environment, refs, start) : Behaviors.same());
  }

  static Behavior<Command> create(ReplicaEnvironment environment, ReplicaRefs refs, Start start) {
    return TimedActor.setup(
        (context, timers) -> new ElectionCoordinator(context, timers, environment, refs, start));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Start again -> {}
      case Suspend suspend -> {
        timers.cancelAll();
        majorityLoss.over();
        missingLeader.end();
        return idle(environment, refs);
      }
      case Suspect suspect -> {
        if (!campaign.isInProgress()) {
          preVote();
        }
      }
      case Retry retry -> preVote();
      case LeaderHeard heard -> {
        stop();
        backoff = ElectionBackoff.FRESH;
        majorityLoss.over();
        missingLeader.leaderHeard();
      }
      case CampaignNow now -> replicator.tell(new Replicator.BeginTerm(now.term(), true));
      case Candidate request -> {
        // A leader may have been heard since the request: the campaign is over then. Restarting it
        // without a retry timer would keep it in progress forever, and every later suspicion would
        // be ignored.
        if (campaign instanceof Campaign.Preparing) {
          majorityLoss.heard(self.id(), request.logComplete());
          missingLeader.voters(request.configuration());
          backoff = backoff.candidateIn(request.voteRequest().term());
          campaign =
              Campaign.preVote(
                  request.voteRequest(), request.logComplete(), request.configuration());
          ask();
          tally();
        }
      }
      case TermBegun begun -> {
        campaign = Campaign.vote(begun.voteRequest(), begun.logComplete(), begun.configuration());
        ask();
        // Votes take longer than pre-votes where they go to disk first. An early retry would only
        // begin another term.
        retryAfter(environment.raft().electionRetry().multipliedBy(3));
        tally();
      }
      case Ask ask -> {
        if (isForMe(ask.from(), ask.to(), ask.lineage())) {
          replicator.tell(
              new Replicator.ConsiderVote(ask.from(), ask.voteRequest(), ask.preVote()));
        }
      }
      case VoteDecided decided -> answer(decided.candidate(), decided.answer());
      case Answer answer -> {
        if (isForMe(answer.from(), answer.to(), answer.lineage())) {
          hear(answer);
        }
      }
    }
    return this;
  }

  private boolean isForMe(Peer from, NodeId to, long itsLineage) {
    return environment.rules().isMeantFor(to, self.id())
        && itsLineage == lineage
        && AdmissionStatus.of(context.getSystem()).mayHear(from.address());
  }

  /** Requests the replicator's vote request. Repeats that until a leader is heard. */
  private void preVote() {
    campaign = new Campaign.Preparing();
    replicator.tell(new Replicator.DescribeCandidate());
    missingLeader.asking();
    retryLater();
  }

  private void retryLater() {
    retryAfter(environment.raft().electionRetry());
  }

  private void retryAfter(Duration usual) {
    Duration retry = backoff.of(usual);
    timers.startSingleTimer(
        Retry.class, new Retry(), environment.between(retry, retry.multipliedBy(2)));
  }

  private void stop() {
    if (campaign.isInProgress()) {
      campaign = new Campaign.None();
      timers.cancel(Retry.class);
    }
  }

  private void ask() {
    for (Member member : campaign.configuration().members()) {
      boolean asked = member.voter() || majorityLoss.isAnyLogSuspect();
      if (asked && !member.id().equals(self.id())) {
        refs.elections(member.peer())
            .tell(
                new Ask(self, member.id(), lineage, campaign.voteRequest(), campaign.isPreVote()));
      }
    }
  }

  private void answer(Peer candidate, Effect.Answer considered) {
    if (considered.granted() && campaign.isInProgress() && campaign.isPreVote()) {
      retryLater(); // gives way for a moment, so that two candidates don't split the votes
      campaign = new Campaign.Preparing();
    }
    refs.elections(candidate)
        .tell(
            new Answer(
                self,
                candidate.id(),
                lineage,
                considered.voteRequest().term(),
                considered.preVote(),
                considered.granted(),
                considered.logComplete(),
                considered.term(),
                considered.shardTime()));
  }

  private void hear(Answer answer) {
    answer.shardTime().ifPresent(time -> replicator.tell(new Replicator.ShardTimeSeen(time)));
    missingLeader.answeredBy(answer.from().id());
    if (campaign.isInProgress()) {
      majorityLoss.heard(answer.from().id(), answer.logComplete());
    }
    if (answer.granted()) {
      campaign =
          campaign.supportedBy(
              answer.from().id(), answer.logComplete(), answer.inTerm(), answer.preVote());
      tally();
    } else {
      replicator.tell(new Replicator.TermSeen(answer.term()));
    }
  }

  private void tally() {
    if (!campaign.isWon(environment.parameters().acceptLoss())) {
      majorityLoss.judge(campaign.configuration());
      return;
    }
    if (campaign.isPreVote()) {
      replicator.tell(new Replicator.BeginTerm(campaign.voteRequest().term() - 1, false));
    } else {
      replicator.tell(
          new Replicator.BecomeLeader(
              campaign.voteRequest().term(), campaign.supporters(), campaign.suspectSupporters()));
    }
    campaign = campaign.concluded();
  }
}
