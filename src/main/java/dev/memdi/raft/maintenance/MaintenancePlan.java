package dev.memdi.raft.maintenance;

import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.Sickness;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.config.ClusterSettings;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.MembershipPlan;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.ReplicaView;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Plans the leader's periodic work: the shard's members, the balance of leaders over the nodes, and
 * the sessions of dead edges. The core checks each proposal.
 */
public final class MaintenancePlan {
  /** For this long after a change of the preference, one transfer needs no pause. */
  private static final long HURRY_NANOS = Duration.ofSeconds(5).toNanos();

  private final Supplier<ClusterSettings> settings;
  private final Durability durability;
  private final int shard;
  private final NodeId self;
  private final Predicate<NodeId> lacksIndex;
  private final DeadSessions deadSessions;
  private ClusterView view = ClusterView.EMPTY;
  private SortedSet<NodeId> unwanted = Collections.emptySortedSet();
  private Seats assignment = Seats.ANYWHERE;
  private final TreeSet<NodeId> blank = new TreeSet<>();
  private Optional<ReplicaView> replicas = Optional.empty(); // for this configuration:
  private Configuration replicasFor = Configuration.NONE;
  private final TreeMap<NodeId, Long> asking = new TreeMap<>(); // and since when
  private boolean steppingAside;
  private long chosenFor = RaftCore.NEVER;
  private long unevenSince = RaftCore.NEVER;
  private long unevenTerm = RaftCore.NEVER;
  private LeaderPreference preference = LeaderPreference.SPREAD;
  private long preferredAt = RaftCore.NEVER; // unless a transfer has followed that change
  private long leftSickIn = RaftCore.NEVER; // the last term in which that needed no pause
  private long heldBackAt = RaftCore.NEVER; // first, since the shard last had a leader
  private final RebalancePause pause = new RebalancePause();
  private final RemovalCheck removals = new RemovalCheck();

  public MaintenancePlan(
      Supplier<ClusterSettings> settings,
      Durability durability,
      int shard,
      NodeId self,
      Predicate<NodeId> lacksIndex) {
    this.lacksIndex = lacksIndex;
    this.settings = settings;
    this.durability = durability;
    this.shard = shard;
    this.self = self;
    this.deadSessions = new DeadSessions(self);
  }

  public void viewChanged(
      ClusterView view, SortedSet<NodeId> unwanted, Seats assignment, long now) {
    this.view = view;
    this.unwanted = unwanted;
    this.assignment = assignment;
    replicas = Optional.empty();
    deadSessions.viewChanged(view, now);
    blank.removeIf(
        id -> view.named(id.name()).filter(node -> ReplicaIdentity.isOf(node.id(), id)).isEmpty());
    asking.keySet().removeIf(id -> view.node(id).isEmpty());
  }

  /** Whether the replicas belong where they did at the last change of the cluster's view. */
  public boolean isFor(Seats same) {
    return assignment.equals(same);
  }

  /** Returns whether the preference has changed. */
  public boolean prefer(LeaderPreference changed, long now) {
    boolean isNews = !changed.equals(preference);
    preference = changed;
    preferredAt = isNews ? now : preferredAt;
    return isNews;
  }

  public void blankSeen(NodeId replica) {
    blank.removeIf(earlier -> ReplicaIdentity.isLater(replica, earlier));
    if (blank.add(replica)) {
      replicas = Optional.empty();
    }
  }

  /**
   * Whether the shard has all its replicas, and needs nothing from the log that this node had
   * quarantined before it asked.
   */
  public boolean isCompleteWithout(NodeId node, RaftCore core, long now) {
    asking.putIfAbsent(node, now);
    return core.isCompleteWithout(node.name(), settings.get().replicas(), asking.get(node));
  }

  /**
   * The cluster as the shard sees it, with each node under the identity of its replica. Rebuilt
   * only after a change, since every heartbeat needs it, and there may be many nodes.
   */
  ReplicaView replicas(RaftCore core) {
    Configuration configuration = core.log().configuration();
    if (replicas.isEmpty() || !configuration.equals(replicasFor)) {
      boolean lasting = durability != Durability.MEMORY;
      replicas = Optional.of(ReplicaView.of(view, unwanted, configuration, blank, lasting));
      replicasFor = configuration;
    }
    return replicas.get();
  }

  /** The current addresses of the replicas. */
  public List<Peer> currentAddresses(RaftCore core) {
    return replicas(core).view().nodes().stream()
        .map(node -> new Peer(node.id(), node.address()))
        .toList();
  }

  /** Nodes whose replicas do not know yet that they were removed. */
  public List<Peer> forgotten(RaftCore core) {
    boolean sure = core.isLeader() && core.commit() >= core.log().configurationIndex();
    return sure ? replicas(core).forgotten() : List.of();
  }

  public boolean isSick() {
    return view.isSick(self.name());
  }

  /**
   * Whether this replica lets sound ones campaign first. It campaigns if they elect no leader in
   * that time, since it may have the only complete log.
   *
   * @param ledAt when the shard last had a leader, as far as this replica knows
   */
  public boolean holdsBack(RaftCore core, long ledAt, long now) {
    if (heldBackAt == RaftCore.NEVER || ledAt > heldBackAt) {
      heldBackAt = now;
    }
    return isSick()
        && !core.isLeader()
        && core.configuration().voterCount() > 1
        && now - heldBackAt < 2 * core.parameters().quorumNanos();
  }

  /** From here on, this replica does not want leadership. */
  public void stepAside() {
    steppingAside = true;
  }

  public boolean isSteppingAside() {
    return steppingAside;
  }

  /** The next change of members or of leadership, if one is due. */
  public Optional<Input> change(RaftCore core, long now) {
    ReplicaView replicas = replicas(core);
    boolean followsAssignment = followsAssignment(core);
    Optional<MembershipPlan.Action> next =
        followsAssignment
            ? MembershipPlan.next(core, now, replicas.view(), assignment.nodes())
            : Optional.empty();
    if (next.isEmpty() && core.rules().mayAddAnyNode(followsAssignment)) {
      next =
          MembershipPlan.next(
              core,
              now,
              replicas.view(),
              replicas.unwanted(),
              assignment.draining(),
              settings.get().replicas());
    }
    return removals
        .confirmed(next, core, now)
        .map(action ->
            switch (action) {
              case MembershipPlan.Action.ChangeMembers change -> new Input.Change(change.change());
              case MembershipPlan.Action.TransferLeadership transferLeadership ->
                  new Input.Transfer(withIndexes(core, now, transferLeadership.target()));
            });
  }

  /**
   * Whether the replicas belong on certain nodes. While one of these is not in the cluster, or an
   * operator removes one of these or a member, any other node may get its replica.
   */
  private boolean followsAssignment(RaftCore core) {
    return !assignment.nodes().isEmpty()
        && assignment.nodes().stream()
            .allMatch(
                name -> view.named(name).filter(node -> !unwanted.contains(node.id())).isPresent())
        && core.log().configuration().members().stream()
            .noneMatch(member -> isUnwanted(core, member));
  }

  private boolean isUnwanted(RaftCore core, Member member) {
    ReplicaView cluster = replicas(core);
    return MembershipPlan.isUnwanted(cluster.view(), cluster.unwanted(), member.id());
  }

  /** Ends a transfer of leadership whose target has left, is leaving or has fallen sick. */
  public Optional<Input> giveUp(RaftCore core) {
    return core.role() instanceof Role.Leader leader
        ? leader
            .transfer()
            .filter(transfer ->
                !MembershipPlan.mayTakeOver(core, replicas(core).view(), transfer.target()))
            .map(transfer -> new Input.GiveUpTransfer())
        : Optional.empty();
  }

  /** A transfer of leadership, if another node should lead. */
  public Optional<Input> transfer(RaftCore core, long now) {
    if (steppingAside) {
      return transferLeadership(core, now);
    }
    return isSick() ? leaveSickNode(core, now) : rebalance(core, now);
  }

  /** Why {@link #transfer} has chosen another leader, as a clause. */
  public String reasonFor(RaftCore core, NodeId target) {
    Sickness sickness = view.sick().get(self.name());
    if (steppingAside) {
      return "this node stops";
    } else if (sickness != null) {
      return "this node is sick: " + sickness.text();
    } else if (isAvoided(core, self)) {
      return "this node does not reach all nodes";
    }
    return preference.gathersAt(target) ? "that is the primary" : "the leaders are rebalanced";
  }

  /**
   * Hands over at once, whatever an operator chose. Only a repeated attempt waits, since each one
   * pauses the writes. Without a sound majority it stays, or the shard would lose its reads too.
   */
  private Optional<Input> leaveSickNode(RaftCore core, long now) {
    ClusterView cluster = replicas(core).view();
    if (!(core.role() instanceof Role.Leader leader)
        || !MembershipPlan.hasSoundMajority(core.configuration(), core, leader, now, cluster)) {
      return Optional.empty();
    }
    Optional<NodeId> target =
        preferredLeader(core, now)
            .or(() -> MembershipPlan.successor(core, leader, now, cluster).filter(core::keepsUp))
            .map(successor -> withIndexes(core, now, successor));
    if (target.isPresent() && leftSickIn != core.term()) {
      leftSickIn = core.term();
      unevenSince = RaftCore.NEVER;
      return target.map(Input.Transfer::new);
    }
    return target.flatMap(successor -> afterPause(core, successor, now));
  }

  /**
   * Transfers leadership to the preferred leader once it has been preferred for long enough. A new
   * primary and a broken link need no such pause. A leader that an operator chose stays, until an
   * election that nobody requested ends that choice.
   */
  private Optional<Input> rebalance(RaftCore core, long now) {
    Optional<NodeId> preferred =
        core.term() == chosenFor ? Optional.empty() : preferredLeader(core, now);
    boolean isNews = preferredAt != RaftCore.NEVER && now - preferredAt < HURRY_NANOS;
    if (preferred.isEmpty()) {
      unevenSince = RaftCore.NEVER;
    } else if (lacksIndex.test(preferred.get()) && !lacksIndex.test(core.self())) {
      unevenSince = now;
    } else if (isNews && (preference.gathersAt(preferred.get()) || isAvoided(core, core.self()))) {
      preferredAt = RaftCore.NEVER;
      unevenSince = RaftCore.NEVER;
      return Optional.of(new Input.Transfer(preferred.get()));
    } else {
      return afterPause(core, preferred.get(), now);
    }
    return Optional.empty();
  }

  private Optional<Input> afterPause(RaftCore core, NodeId target, long now) {
    if (unevenSince == RaftCore.NEVER || unevenTerm != core.term()) {
      unevenSince = now;
      unevenTerm = core.term();
    } else if (now - unevenSince
        > pause.of(settings.get().rebalanceAfter(), target, now).toNanos()) {
      unevenSince = RaftCore.NEVER;
      pause.transferred(target, now);
      return Optional.of(new Input.Transfer(target));
    }
    return Optional.empty();
  }

  /**
   * The other voter that should lead, and is ready for it. No end of a broken link should: a leader
   * that reaches all nodes needs no relay, neither for requests nor for its followers.
   */
  private Optional<NodeId> preferredLeader(RaftCore core, long now) {
    List<String> names = new ArrayList<>();
    if (isSick() || isAvoided(core, core.self())) {
      core.log().configuration().voters().forEach(voter -> names.add(voter.id().name()));
      Collections.rotate(names, shard); // so that not all shards choose the same one
    }
    usualLead(core).ifPresent(names::addFirst);
    ReplicaView replicas = replicas(core);
    for (String name : names) {
      Optional<NodeId> ready =
          MembershipPlan.preferredLeader(
              core, now, replicas.view(), replicas.unwanted(), name, shard);
      if (ready.filter(id -> !isAvoided(core, id)).isPresent()) {
        return ready;
      }
    }
    return Optional.empty();
  }

  /** The name of the node that leads while all is well; that name is empty for each in turn. */
  private Optional<String> usualLead(RaftCore core) {
    if (preference.gathers() && preference.primary().isEmpty()) {
      return Optional.empty();
    }
    boolean gathers =
        core.log().configuration().members().stream()
            .anyMatch(member -> preference.gathersAt(member.id()));
    return gathers
        ? Optional.of(preference.primary())
        : deputy(core).or(() -> Optional.of(assignment.lead()));
  }

  /**
   * If the primary is the only node without this shard, all such shards have the same voters. They
   * gather at one of these, so a request for many keys asks only one other node. Larger clusters
   * give up their even load for that only if the settings say so.
   */
  private Optional<String> deputy(RaftCore core) {
    List<Member> voters = core.log().configuration().voters();
    boolean isSmall = view.holders().nodes().size() <= voters.size() + 1;
    if (!preference.gathers()
        || !(isSmall || settings.get().leaders() == ClusterSettings.Leaders.PRIMARY)) {
      return Optional.empty();
    }
    ReplicaView replicas = replicas(core);
    return voters.stream()
        .map(Member::id)
        .filter(id ->
            MembershipPlan.mayTakeOver(core, replicas.view(), id)
                && !replicas.unwanted().contains(id)
                && !isAvoided(core, id))
        .map(NodeId::name)
        .filter(name -> assignment.nodes().contains(name))
        .min(Comparator.naturalOrder());
  }

  /** Replaces a successor whose search indexes are not ready, if another voter can lead. */
  private NodeId withIndexes(RaftCore core, long now, NodeId successor) {
    ReplicaView all = replicas(core);
    return core.log().configuration().voters().stream()
        .map(voter -> voter.id().name())
        .filter(name -> !followsAssignment(core) || assignment.nodes().contains(name))
        .flatMap(name ->
            MembershipPlan.preferredLeader(core, now, all.view(), all.unwanted(), name, shard)
                .stream())
        .filter(other -> lacksIndex.test(successor) && !lacksIndex.test(other))
        .findFirst()
        .orElse(successor);
  }

  private boolean isAvoided(RaftCore core, NodeId node) {
    return preference.avoided().contains(node.name()) && core.rules().avoidsBrokenLinks();
  }

  /**
   * Whether another node should lead soon. Until then this leader must not rest: the answers to its
   * rare heartbeats would be too old to show that the other node lives.
   */
  public boolean isUneven() {
    return unevenSince != RaftCore.NEVER || isSick();
  }

  /**
   * Whether the shard should have other members. Until then this leader must not rest, for the same
   * reason: it changes members only if a majority has just answered.
   */
  public boolean isUnsettled(RaftCore core) {
    boolean followsAssignment = followsAssignment(core);
    return core.log().configuration().members().stream()
        .anyMatch(member ->
            !member.voter()
                || (followsAssignment && !assignment.nodes().contains(member.id().name()))
                || isUnwanted(core, member));
  }

  /**
   * Handles an operator's request that {@code target} should lead. The target's replica notes the
   * request, and the current leader starts the transfer. The request may reach the target before,
   * during or after its election. A candidate has already begun the term that it will lead.
   */
  public Optional<Input> choose(RaftCore core, NodeId target) {
    NodeId chosen = ReplicaView.memberOn(target, core.log().configuration()).orElse(target);
    boolean leads = core.role() instanceof Role.Leader;
    if (chosen.equals(core.self())) {
      chosenFor = core.role() instanceof Role.Follower ? core.term() + 1 : core.term();
      return Optional.empty();
    }
    boolean mayLead = core.rules().mayTakeOver(view.isSick(target.name()));
    return leads && mayLead ? Optional.of(new Input.Transfer(chosen)) : Optional.empty();
  }

  /**
   * A leader that transfers leadership accepts no writes, so that its successor can catch up
   * (thesis §3.10).
   */
  public static boolean isTransferring(RaftCore core) {
    return core.role() instanceof Role.Leader leader && leader.transfer().isPresent();
  }

  /** Transfers leadership to the best successor, if this replica leads. */
  public Optional<Input> transferLeadership(RaftCore core, long now) {
    return core.role() instanceof Role.Leader leader
        ? preferredLeader(core, now)
            .filter(preference::gathersAt)
            .or(() -> MembershipPlan.successor(core, leader, now, replicas(core).view()))
            .map(target -> new Input.Transfer(withIndexes(core, now, target)))
        : Optional.empty();
  }

  /**
   * Members that have never answered their leader, and those that are silent although their nodes
   * are there. The latter may have lost their data, and the leader the report.
   */
  public List<Peer> uninvited(RaftCore core, long now) {
    List<Peer> uninvited = new ArrayList<>();
    if (core.role() instanceof Role.Leader leader) {
      for (Member member : core.configuration().members()) {
        Progress progress = leader.peers().get(member.id());
        if (progress != null
            && (progress.confirmedAt() == RaftCore.NEVER
                || (now - progress.heardAt() >= core.parameters().quorumNanos()
                    && replicas(core).view().reaches(member.id())))) {
          uninvited.add(member.peer());
        }
      }
    }
    return uninvited;
  }

  /** The bursts that close the sessions of dead edges, to be proposed at once. */
  public List<Burst> forgetDeadEdges(RaftCore core, long now) {
    return core.isLeader() ? deadSessions.due(core, now) : List.of();
  }

  /** The bursts of {@link #forgetDeadEdges} are in the log of {@code core}. */
  public void proposed(RaftCore core) {
    deadSessions.proposed(core);
  }
}
