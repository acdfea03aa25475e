package dev.memdi.cluster;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.config.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.GetCurrentState;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * Sends its receiver a view of the cluster's nodes, at once and after every change, and logs the
 * changes.
 */
public final class Members extends Actor<Members.Command> {
  public sealed interface Command permits Changed, Current, LinksChanged, HealthChanged {}

  /** The cluster has changed. The state that is requested next contains the change. */
  private record Changed() implements Command {}

  private record Current(CurrentClusterState state) implements Command {}

  private final Cluster cluster;
  private final ActorRef<ClusterView> receiver;
  private final ActorRef<CurrentClusterState> states;
  private final ActorRef<GossipPace.Command> pace;
  private final ActorRef<EndedMembers.Command> ended;
  private final SharedSettingsRole.Differences differences = new SharedSettingsRole.Differences();
  private ClusterView last = ClusterView.EMPTY;
  private LinksChanged links = LinksChanged.NONE;
  private HealthChanged health = HealthChanged.NONE;
  private List<String> lastConflicts = List.of();

  private Members(ActorContext<Command> context, Clock clock, ActorRef<ClusterView> receiver) {
    super(context);
    this.cluster = Cluster.get(context.getSystem());
    this.receiver = receiver;
    this.states = context.messageAdapter(CurrentClusterState.class, Current::new);
    var events = context.getSystem().eventStream();
    events.tell(new EventStream.Subscribe<>(LinksChanged.class, context.getSelf().narrow()));
    events.tell(new EventStream.Subscribe<>(HealthChanged.class, context.getSelf().narrow()));
    subscribe(MemberEvent.class);
    subscribe(ReachabilityEvent.class);
    cluster.subscriptions().tell(new GetCurrentState(states));
    this.pace =
        context.spawn(GossipPace.create(Adapter.toClassic(context.getSystem())), "gossip-pace");
    this.ended = context.spawn(EndedMembers.create(clock), "ended-members");
    context.spawn(Introduction.create(context.getSystem()), "introduction");
  }

  public static Behavior<Command> create(Clock clock, ActorRef<ClusterView> receiver) {
    return Behaviors.setup(context -> new Members(context, clock, receiver));
  }

  private <E extends ClusterDomainEvent> void subscribe(Class<E> events) {
    cluster
        .subscriptions()
        .tell(Subscribe.create(context.messageAdapter(events, _ -> new Changed()), events));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Changed _ -> {
        // The sender of the event answers, so the state is at least as new as the event.
        // Cluster.state may be older, because it follows the same events.
        cluster.subscriptions().tell(new GetCurrentState(states));
        pace.tell(new GossipPace.Changed());
      }
      case LinksChanged changed -> {
        links = changed;
        cluster.subscriptions().tell(new GetCurrentState(states));
      }
      case HealthChanged changed -> {
        health = changed;
        cluster.subscriptions().tell(new GetCurrentState(states));
      }
      case Current(CurrentClusterState state) -> {
        ended.tell(new EndedMembers.Changed(state));
        publish(state);
      }
    }
    return this;
  }

  private void publish(CurrentClusterState state) {
    Member self = cluster.selfMember();
    List<Member> members = in(state);
    List<String> conflicts =
        members.stream().flatMap(other -> KeyspacesRole.conflict(self, other).stream()).toList();
    members.removeIf(member -> KeyspacesRole.conflict(self, member).isPresent());
    // For Pekko, a node is unreachable as soon as any one member can't reach it.
    Set<Member> unreachable = new HashSet<>(state.getUnreachable());
    unreachable.removeIf(member ->
        NodeRole.of(member).filter(role -> links.linked().contains(role.id())).isPresent());
    ClusterView view =
        health.addTo(new ClusterView(view(members, unreachable).nodes(), links.reach()));
    if (view.equals(last) && conflicts.equals(lastConflicts)) {
      return;
    }
    differences.next(self, members).forEach(context.getLog()::warn);
    conflicts.stream().filter(why -> !lastConflicts.contains(why)).forEach(context.getLog()::error);
    ViewChangeLog.between(last, view)
        .forEach(line -> context.getLog().atLevel(line.level()).log(line.text()));
    receiver.tell(view);
    last = view;
    lastConflicts = conflicts;
  }

  /**
   * The nodes among {@code members}: those with a {@link NodeRole}. If a node has several
   * incarnations, one that is leaving is omitted as soon as there is another, because it is over
   * then.
   */
  static ClusterView view(Iterable<Member> members, Set<Member> unreachable) {
    List<ClusterView.Node> nodes = new ArrayList<>();
    for (Member member : members) {
      NodeRole.of(member)
          .ifPresent(role ->
              nodes.add(
                  new ClusterView.Node(
                      role.id(),
                      address(member).toString(),
                      role.http(),
                      role.resp(),
                      !unreachable.contains(member),
                      isLeaving(member.status()),
                      role.memory(),
                      isStopping(member.status()),
                      role.level(),
                      role.holdsData(),
                      role.commandMemory())));
    }
    Set<String> alive =
        nodes.stream()
            .filter(n -> !n.leaving())
            .map(n -> n.id().name())
            .collect(Collectors.toSet());
    nodes.removeIf(n -> n.leaving() && alive.contains(n.id().name()));
    return new ClusterView(nodes);
  }

  private static boolean isStopping(MemberStatus status) {
    return status.equals(MemberStatus.leaving()) || status.equals(MemberStatus.exiting());
  }

  static boolean isLeaving(MemberStatus status) {
    return isStopping(status)
        || status.equals(MemberStatus.down())
        || status.equals(MemberStatus.removed());
  }

  public static Address address(Member member) {
    return address(member.address());
  }

  /** Converts an address of Pekko, in which an IPv6 host has brackets. */
  public static Address address(org.apache.pekko.actor.Address node) {
    String host = node.getHost().orElse("");
    return new Address(host.replaceAll("^\\[|]$", ""), node.getPort().orElse(0));
  }

  /** The members in that state, in Pekko's order, as a list of the caller's own. */
  public static List<Member> in(CurrentClusterState state) {
    List<Member> members = new ArrayList<>();
    state.getMembers().forEach(members::add);
    return members;
  }
}
