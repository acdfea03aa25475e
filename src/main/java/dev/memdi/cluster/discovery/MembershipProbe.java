package dev.memdi.cluster.discovery;

import dev.memdi.cluster.Introduction;
import dev.memdi.cluster.Members;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.config.Address;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterSettings;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.JoinConfigCompatChecker$;

/**
 * Asks other nodes whether they are in a cluster, as Pekko's nodes do before they join one. So
 * nodes of any release answer.
 */
final class MembershipProbe {
  /**
   * The answer of a node.
   *
   * @param isMember whether it is in a cluster, even if that admits no node at the moment
   */
  record Answer(Address node, boolean isMember) {}

  private final ActorLocator actors;
  private final ActorRef receiver;
  private final InternalClusterAction.InitJoin question;

  /**
   * @param received makes an answer a message of the asking actor
   */
  <T> MembershipProbe(ActorContext<T> context, Function<Answer, T> received) {
    this.actors = new ActorLocator(context.getSystem());
    this.question = question(Adapter.toClassic(context.getSystem()));
    context.messageAdapter(
        InternalClusterAction.InitJoinAck.class,
        yes -> received.apply(new Answer(Members.address(yes.address()), true)));
    this.receiver =
        Adapter.toClassic(
            context.messageAdapter(
                InternalClusterAction.InitJoinNack.class,
                no -> received.apply(new Answer(Members.address(no.address()), false))));
  }

  /**
   * With the same settings as Pekko's question. A node compares them, and fails if some are
   * missing.
   */
  private static InternalClusterAction.InitJoin question(ActorSystem system) {
    ClusterSettings settings = Cluster.get(system).settings();
    JoinConfigCompatChecker$ checks = JoinConfigCompatChecker$.MODULE$;
    return new InternalClusterAction.InitJoin(
        checks.filterWithKeys(
            checks.removeSensitiveKeys(
                checks.load((ExtendedActorSystem) system, settings).requiredKeys(), settings),
            system.settings().config()));
  }

  void ask(Address node) {
    Adapter.toClassic(actors.actorAt(node.toString(), Introduction.DAEMON))
        .tell(question, receiver);
  }
}
