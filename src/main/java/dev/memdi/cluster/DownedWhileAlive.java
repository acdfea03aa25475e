package dev.memdi.cluster;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;

/**
 * Stops a node that was marked as down while it was alive but cut off. When the network recovers,
 * the other nodes reject every message of this incarnation and report that. Only a new incarnation
 * can join.
 *
 * <p>The node that reports this may be the one that was cut off. So a node that reaches a majority
 * of the nodes with data stays, and logs the problem once.
 */
public final class DownedWhileAlive {
  private DownedWhileAlive() {}

  /** Marks its own node as down, so that it stops like a node that learned of its state in time. */
  public static Behavior<ThisActorSystemQuarantinedEvent> create(PekkoMembership membership) {
    return Behaviors.setup(context -> {
      context
          .getSystem()
          .eventStream()
          .tell(
              new EventStream.Subscribe<>(
                  ThisActorSystemQuarantinedEvent.class, context.getSelf()));
      Set<UniqueAddress> reported = new HashSet<>();
      return Behaviors.receiveMessage(
          event -> refused(context, event.remoteAddress(), reported, membership));
    });
  }

  private static Behavior<ThisActorSystemQuarantinedEvent> refused(
      ActorContext<ThisActorSystemQuarantinedEvent> context,
      UniqueAddress by,
      Set<UniqueAddress> reported,
      PekkoMembership membership) {
    Cluster cluster = Cluster.get(context.getSystem());
    CurrentClusterState state = cluster.state();
    if (!isMember(state, by)) {
      return Behaviors.same();
    }
    if (reachesMajority(holders(state.getMembers()), holders(state.getUnreachable()))) {
      if (reported.add(by)) {
        context
            .getLog()
            .warn(
                "{} rejects this node's messages until one of the two starts again: restart that"
                    + " node, unless it does so by itself",
                by.address().hostPort());
      }
      return Behaviors.same();
    }

    context
        .getLog()
        .error(
            "this node stops: it was marked as down while it did not answer, and {} rejects its"
                + " messages; start it again to rejoin",
            by.address().hostPort());
    membership.down(membership.self().toString());
    return Behaviors.stopped();
  }

  private static boolean isMember(CurrentClusterState state, UniqueAddress node) {
    return state
        .members()
        .exists(member ->
            member.address().equals(node.address())
                && member.uniqueAddress().longUid() == node.uid());
  }

  /** Nodes without data must not outvote nodes that would lose data by stopping. */
  static int holders(Iterable<Member> members) {
    return (int)
        StreamSupport.stream(members.spliterator(), false)
            .filter(member -> NodeRole.of(member).map(NodeRole::holdsData).orElse(true))
            .count();
  }

  /** Whether this node reaches more than half of the members. */
  static boolean reachesMajority(int members, int unreachable) {
    return members - unreachable > members / 2;
  }
}
