package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.Store;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * Executes the effects of a replica's steps: sends messages to the replica's actors, to the peers
 * and to the store.
 */
final class EffectExecutor {
  private final ReplicaEnvironment environment;
  private final int shard;
  private final long lineage;
  private final Peer self;
  private final ReplicaRefs refs;
  private final ReplicaActors actors;
  private final AddressBook addresses;
  private final WriteQueue writes;
  private final ReadQueue reads;
  private final LeaderNotifier news;
  private final Applier applier;
  private final ReplayHoldback holdback;
  private final SnapshotTransfer snapshots;
  private final ActorRef<ShardSnapshot> capturedTo;
  private final Logger log;
  private Optional<ShardSnapshot> installed = Optional.empty();
  private boolean established;
  private boolean reportedBusy;

  EffectExecutor(
      ReplicaEnvironment environment,
      int shard,
      InitialState initialState,
      Peer self,
      ReplicaRefs refs,
      ReplicaActors actors,
      WriteQueue writes,
      ReadQueue reads,
      ActorRef<ShardSnapshot> capturedTo,
      Logger log) {
    this.environment = environment;
    this.shard = shard;
    this.lineage = initialState.initialVoters().lineage();
    this.self = self;
    this.refs = refs;
    this.actors = actors;
    this.addresses = new AddressBook(initialState.initialVoters());
    this.writes = writes;
    this.reads = reads;
    this.news = new LeaderNotifier(shard, environment, self, actors);
    this.applier = new Applier(actors.store(), writes);
    this.holdback = new ReplayHoldback(actors.publishedTable(), initialState.core());
    this.snapshots = new SnapshotTransfer(shard, environment.pace());
    this.capturedTo = capturedTo;
    this.log = log;
  }

  AddressBook addresses() {
    return addresses;
  }

  LeaderNotifier news() {
    return news;
  }

  /** The index up to which the store has received the committed entries. */
  long passedToStore() {
    return applier.passedToStore();
  }

  ReadPermit readPermit(RaftCore core) {
    return ReadPermit.of(core, news.heardAt(), environment.clock().nanos());
  }

  /** There is work, so the leader sends heartbeats often. Passed on once for each heartbeat. */
  void busy() {
    if (!reportedBusy) {
      reportedBusy = true;
      actors.heartbeats().tell(new HeartbeatMonitor.Busy());
    }
  }

  /** Another node sent a request here, perhaps because the leader does not answer. */
  void leaderAwaited() {
    actors.heartbeats().tell(new HeartbeatMonitor.LeaderAwaited());
  }

  /** After a heartbeat: work that remains, or recent reads, keep the leader busy. */
  void afterHeartbeat(RaftCore core) {
    reportedBusy = false;
    boolean read = actors.reads().wereUsed();
    long now = environment.clock().nanos();
    if (core.isLeader() && (read || !core.isAtRest(now))) {
      busy();
    } else if (core.misses(HeartbeatSchedule.restInterval(environment.raft()), now)) {
      actors.heartbeats().tell(new HeartbeatMonitor.MemberMissing());
    }
  }

  /** Publishes the replica's state for direct reads, before any effect of it. */
  void permitReads(RaftCore core) {
    actors.reads().permit(readPermit(core));
  }

  /**
   * @param core the current state of the replica
   */
  void act(Effect effect, RaftCore core) {
    switch (effect) {
      case Effect.Send(NodeId to, Message.SnapshotChunk chunk) ->
          snapshots.fill(chunk, isMove(to, core)).ifPresent(whole -> send(to, whole));
      case Effect.Send send when holdback.drops(send.message(), core) -> {}
      case Effect.Send send -> send(send.to(), send.message());
      case Effect.Commit commit -> {
        applier.apply(core.log(), commit.index());
        noteIfEstablished(core);
      }
      case Effect.ServeReads serve ->
          reads.serve(serve.tokens(), actors.store(), core.shardTime(environment.clock().nanos()));
      case Effect.DropReads drop -> reads.drop(drop.tokens(), number -> rejection(number, core));
      case Effect.BecameLeader elected -> {
        log.info("shard {}: became leader (term {})", shard, elected.term());
        if (elected.lossy()) {
          log.error(
              "shard {}: continues from the longest remaining log, up to index {}: acknowledged"
                  + " writes after it are lost",
              shard,
              elected.lastIndex());
        }
        actors.store().tell(new Store.Lead(elected.clockOffsetMillis()));
        actors.heartbeats().tell(new HeartbeatMonitor.Lead());
        actors.elections().tell(new ElectionCoordinator.LeaderHeard());
      }
      case Effect.SteppedDown left -> {
        log.info("shard {}: stepped down as leader (term {})", shard, left.term());
        actors.store().tell(new Store.Follow());
        actors.heartbeats().tell(new HeartbeatMonitor.Follow());
        writes.dropRequesters();
      }
      case Effect.HeardLeader heard -> news.heard(heard.leader(), environment.clock().nanos());
      case Effect.Answer answer -> answer(answer);
      case Effect.TermBegun begun ->
          actors
              .elections()
              .tell(
                  new ElectionCoordinator.TermBegun(
                      begun.voteRequest(),
                      core.logComplete(),
                      addresses.locate(core.configuration())));
      case Effect.Campaign campaign ->
          actors.elections().tell(new ElectionCoordinator.CampaignNow(campaign.term()));
      case Effect.TakeSnapshot capture -> actors.store().tell(new Store.Capture(capturedTo));
      case Effect.KeepChunk keep -> snapshots.keep(keep.message());
      case Effect.InstallSnapshot install -> {
        ShardSnapshot snapshot = snapshots.assembled();
        install(snapshot);
        installed = Optional.of(snapshot);
      }
      case Effect.Reconfigured changed -> {
        changed.configuration().members().forEach(member -> addresses.introduce(member.peer()));
        log.info("shard {}: members {}", shard, changed.configuration().members());
      }
      case Effect.Departed departed ->
          log.info("shard {}: this replica was removed from the members", shard);
    }
  }

  /**
   * A voter whose membership is committed lacks nothing: its leader, elected by other voters, had
   * every committed entry, and promoted it once it had caught up.
   */
  private void noteIfEstablished(RaftCore core) {
    if (!established
        && core.commit() >= core.log().configurationIndex()
        && core.configuration().isVoter(core.self())) {
      established = true;
      actors.established().run();
    }
  }

  /**
   * Replaces the store's state with this snapshot. The entries that are committed after it come
   * next.
   */
  void install(ShardSnapshot snapshot) {
    actors.store().tell(new Store.Install(snapshot));
    applier.installed(snapshot.index());
  }

  void limitHistory(long bytes) {
    actors.store().tell(new Store.LimitHistory(bytes));
  }

  /** Returns the snapshot that was installed since the last call, so that the log can store it. */
  Optional<ShardSnapshot> takeInstalled() {
    Optional<ShardSnapshot> taken = installed;
    installed = Optional.empty();
    return taken;
  }

  private void answer(Effect.Answer answer) {
    addresses
        .peer(answer.voteRequest().candidate())
        .ifPresent(candidate ->
            actors
                .elections()
                .tell(
                    new ElectionCoordinator.VoteDecided(
                        candidate,
                        answer.voteRequest(),
                        answer.preVote(),
                        answer.granted(),
                        answer.logComplete(),
                        answer.term(),
                        answer.shardTime())));
  }

  /**
   * Sends the vote request that this replica would use in an election. A leader ends the campaign
   * first: its coordinator hears of no other leader.
   */
  void describeCandidate(RaftCore core) {
    if (core.role() instanceof Role.Leader) {
      actors.elections().tell(new ElectionCoordinator.LeaderHeard());
    }
    VoteRequest request =
        new VoteRequest(
            core.self(), core.term() + 1, core.log().lastTerm(), core.log().lastIndex(), false);
    actors
        .elections()
        .tell(
            new ElectionCoordinator.Candidate(
                request, core.logComplete(), addresses.locate(core.configuration())));
  }

  private boolean isMove(NodeId to, RaftCore core) {
    Configuration configuration = core.configuration();
    return !configuration.isVoter(to)
        && configuration.voterCount() >= environment.cluster().replicas();
  }

  private void send(NodeId to, Message message) {
    addresses
        .peer(to)
        .ifPresent(peer ->
            environment
                .post()
                .send(
                    refs.replicator(peer),
                    new Replicator.FromPeer(self, to, lineage, message),
                    MessageSize.of(message)));
  }

  /** The log was compacted beyond this snapshot in the meantime. */
  void tooOld(ShardSnapshot snapshot) {
    log.debug("shard {}: snapshot at {} is too old", shard, snapshot.index());
  }

  /** Keeps a snapshot for followers that lack compacted entries. */
  void offer(Log.Base base, ShardSnapshot snapshot) {
    snapshots.offer(base, snapshot);
  }

  void releaseSnapshotUnless(RaftCore core) {
    snapshots.releaseUnless(core);
  }

  RejectedBurst rejection(long number, RaftCore core) {
    return new RejectedBurst(
        shard,
        number,
        new RejectedBurst.Reason.NotLeader(
            core.leader().filter(id -> !id.equals(core.self())).flatMap(addresses::peer)));
  }

  /** Informs nodes that their replicas were removed. */
  void dismiss(List<Peer> nodes, long term) {
    for (Peer node : nodes) {
      refs.replica(node).tell(new ShardReplica.Dismiss(node.id(), lineage, term));
    }
  }

  /** Informs a node that the shard does not need its quarantined log. */
  void tellNotNeeded(Peer node) {
    refs.replica(node).tell(new ShardReplica.NotNeeded(node.id()));
  }

  /** Invites members that have never answered, because they may not know of the shard yet. */
  void invite(List<Peer> uninvited, ShardBootstrap.InitialVoters initialVoters) {
    for (Peer peer : uninvited) {
      refs.replica(peer).tell(new ShardReplica.Invite(initialVoters, self, peer.id()));
    }
  }
}
