package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.config.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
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
public final class Members {
  public sealed interface Command {}

  /** The cluster has changed. The state that is requested next contains the change. */
  private record Changed() implements Command {}

  private record Current(CurrentClusterState state) implements Command {}

  private Members() {}

  public static Behavior<Command> create(ActorRef<ClusterView> receiver) {
    return Behaviors.setup(context -> {
      Cluster cluster = Cluster.get(context.getSystem());
      ActorRef<CurrentClusterState> states =
          context.messageAdapter(CurrentClusterState.class, Current::new);
      cluster
          .subscriptions()
          .tell(
              Subscribe.create(
                  context.messageAdapter(MemberEvent.class, event -> new Changed()),
                  MemberEvent.class));
      cluster
          .subscriptions()
          .tell(
              Subscribe.create(
                  context.messageAdapter(ReachabilityEvent.class, event -> new Changed()),
                  ReachabilityEvent.class));
      cluster.subscriptions().tell(new GetCurrentState(states));
      ActorRef<GossipPace.Command> pace =
          context.spawn(GossipPace.create(Adapter.toClassic(context.getSystem())), "gossip-pace");
      context.spawn(Introduction.create(context.getSystem()), "introduction");
      return following(
          context,
          cluster,
          states,
          pace,
          receiver,
          new SharedSettingsRole.Differences(),
          ClusterView.EMPTY,
          List.of());
    });
  }

  private static Behavior<Command> following(
      ActorContext<Command> context,
      Cluster cluster,
      ActorRef<CurrentClusterState> states,
      ActorRef<GossipPace.Command> pace,
      ActorRef<ClusterView> receiver,
      SharedSettingsRole.Differences differences,
      ClusterView last,
      List<String> lastConflicts) {
    return Behaviors.receiveMessage(command ->
        switch (command) {
          case Changed changed -> {
            // The sender of the event answers, so the state is at least as new as the event.
            // Cluster.state may be older, because it follows the same events.
            cluster.subscriptions().tell(new GetCurrentState(states));
            pace.tell(new GossipPace.Changed());
            yield Behaviors.same();
          }
          case Current current -> {
            Member self = cluster.selfMember();
            List<Member> members = new ArrayList<>();
            current.state().getMembers().forEach(members::add);
            List<String> conflicts = KeyspacesRole.conflicts(self, members);
            members.removeIf(member -> KeyspacesRole.conflict(self, member).isPresent());
            ClusterView view = view(members, current.state().getUnreachable());
            if (view.equals(last) && conflicts.equals(lastConflicts)) {
              yield Behaviors.same();
            }
            differences.next(self, members).forEach(context.getLog()::warn);
            conflicts.stream()
                .filter(why -> !lastConflicts.contains(why))
                .forEach(context.getLog()::error);
            ViewChangeLog.between(last, view)
                .forEach(line -> context.getLog().atLevel(line.level()).log(line.text()));
            receiver.tell(view);
            yield following(context, cluster, states, pace, receiver, differences, view, conflicts);
          }
        });
  }

  /**
   * The nodes among {@code members}: those with a {@link NodeRole}. If a node has several
   * incarnations, one that is leaving is omitted as soon as there is another, because it is over
   * then.
   */
  static ClusterView view(Iterable<Member> members, Set<Member> unreachable) {
    List<ClusterView.Node> nodes = new ArrayList<>();
    for (Member member : members) {
      role(member)
          .ifPresent(role ->
              nodes.add(
                  new ClusterView.Node(
                      role.id(),
                      hostAndPort(member),
                      role.http(),
                      role.resp(),
                      !unreachable.contains(member),
                      isLeaving(member.status()),
                      role.memory(),
                      isStopping(member.status()),
                      role.level())));
    }
    Set<String> alive =
        nodes.stream()
            .filter(n -> !n.leaving())
            .map(n -> n.id().name())
            .collect(Collectors.toSet());
    nodes.removeIf(n -> n.leaving() && alive.contains(n.id().name()));
    return new ClusterView(nodes);
  }

  private static Optional<NodeRole> role(Member member) {
    return member.getRoles().stream().map(NodeRole::decode).flatMap(Optional::stream).findFirst();
  }

  private static String hostAndPort(Member member) {
    return member.address().getHost().orElse("") + ":" + member.address().getPort().orElse(0);
  }

  private static boolean isStopping(MemberStatus status) {
    return status.equals(MemberStatus.leaving()) || status.equals(MemberStatus.exiting());
  }

  private static boolean isLeaving(MemberStatus status) {
    return isStopping(status)
        || status.equals(MemberStatus.down())
        || status.equals(MemberStatus.removed());
  }

  public static Address address(Member member) {
    return new Address(member.address().getHost().orElse(""), member.address().getPort().orElse(0));
  }
}
