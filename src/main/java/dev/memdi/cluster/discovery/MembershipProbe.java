package dev.memdi.cluster.discovery;

import com.typesafe.config.Config;
import dev.memdi.cluster.Introduction;
import dev.memdi.cluster.Members;
import dev.memdi.cluster.PekkoMembership;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.config.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterSettings;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.JoinConfigCompatChecker$;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other nodes whether they are in a cluster, and joins through one that is. The question is
 * Pekko's own, so nodes of any release answer.
 *
 * <p>A member reads its whole configuration for each question, which takes long. So a node gets no
 * new question while one is open, and an answer counts however late it is. Pekko's own way to join
 * through seeds does neither.
 */
final class MembershipProbe {
  /**
   * The answer of a node.
   *
   * @param isMember whether it is in a cluster, even if that admits no node at the moment
   */
  record Answer(Address node, boolean isMember) {}

  private record Ask(Address node) {}

  private record Join(List<Address> nodes) {}

  private static final Logger LOG = LoggerFactory.getLogger(MembershipProbe.class);

  private final ActorRef asker;

  /**
   * @param received called on another thread
   */
  MembershipProbe(ActorContext<?> context, Consumer<Answer> received) {
    ActorSystem<?> system = context.getSystem();
    this.asker =
        Adapter.actorOf(context, Props.create(Asker.class, () -> new Asker(system, received)));
  }

  /** Messages may be lost, so call it again and again. */
  void ask(Address node) {
    asker.tell(new Ask(node), ActorRef.noSender());
  }

  /** Asks these other nodes, and makes one attempt to join through the first that is a member. */
  void join(List<Address> nodes) {
    asker.tell(new Join(nodes), ActorRef.noSender());
  }

  private static final class Asker extends AbstractActor {
    private final ActorSystem<?> system;
    private final Consumer<Answer> received;
    private final ActorLocator actors;
    private final PekkoMembership membership;
    private final ClusterSettings settings;
    private final JoinConfigCompatChecker checker;
    private final InternalClusterAction.InitJoin question;
    private final Map<Address, Long> open = new HashMap<>(); // the numbers of the questions
    private long questions;
    private List<Address> contacts = List.of();

    Asker(ActorSystem<?> system, Consumer<Answer> received) {
      this.system = system;
      this.received = received;
      this.actors = new ActorLocator(system);
      this.membership = new PekkoMembership(system);
      this.settings = Cluster.get(system).settings();
      JoinConfigCompatChecker$ checks = JoinConfigCompatChecker$.MODULE$;
      this.checker = checks.load((ExtendedActorSystem) Adapter.toClassic(system), settings);
      // With the same settings as Pekko's question. A member fails if some are missing.
      this.question =
          new InternalClusterAction.InitJoin(
              checks.filterWithKeys(
                  checks.removeSensitiveKeys(checker.requiredKeys(), settings),
                  system.settings().config()));
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Ask.class, ask -> ask(ask.node()))
          .match(Join.class, join -> join(join.nodes()))
          .match(ActorIdentity.class, this::repeatIfLost)
          .match(InternalClusterAction.InitJoinAck.class, this::hearMember)
          .match(
              InternalClusterAction.InitJoinNack.class,
              no -> hear(new Answer(Members.address(no.address()), false)))
          .build();
    }

    private void join(List<Address> nodes) {
      membership.stopJoining();
      contacts = nodes;
      nodes.forEach(this::ask);
    }

    /** An open question is followed by an {@link Identify}, which costs the node almost nothing. */
    private void ask(Address node) {
      Long number = open.get(node);
      if (number == null) {
        open.put(node, ++questions);
      }
      Adapter.toClassic(actors.actorAt(node.toString(), Introduction.DAEMON))
          .tell(number == null ? question : new Identify(number), getSelf());
    }

    /** A node answers in order. So if the question before is still open, a message was lost. */
    private void repeatIfLost(ActorIdentity identity) {
      for (Address node : List.copyOf(open.keySet())) {
        if (open.remove(node, identity.correlationId())) {
          ask(node);
        }
      }
    }

    private void hear(Answer answer) {
      open.remove(answer.node());
      received.accept(answer);
    }

    private void hearMember(InternalClusterAction.InitJoinAck yes) {
      Address member = Members.address(yes.address());
      hear(new Answer(member, true));
      if (!contacts.contains(member) || membership.isMember()) {
        return;
      }
      contacts = List.of();
      Optional<String> difference = difference(yes.configCheck());
      if (difference.isPresent() && !settings.ByPassConfigCompatCheck()) {
        LOG.error("can't join through {}: {}", member, difference.get());
        var _ =
            CoordinatedShutdown.get(system)
                .runAll(CoordinatedShutdown.incompatibleConfigurationDetectedReason());
        getContext().stop(getSelf());
        return;
      }
      difference.ifPresent(
          why -> LOG.warn("joins through {}, since enforce-on-join is off: {}", member, why));
      membership.join(member);
    }

    /** The member has compared the settings, and now this node does. */
    private Optional<String> difference(InternalClusterAction.ConfigCheck verdict) {
      Config own = system.settings().config();
      return switch (verdict) {
        case InternalClusterAction.IncompatibleConfig$ _ ->
            Optional.of("that node finds the settings incompatible, and logs why");
        case InternalClusterAction.CompatibleConfig theirs
            when checker.check(theirs.clusterConfig(), own) instanceof Invalid invalid ->
            Optional.of("incompatible settings: " + invalid.errorMessages().mkString(", "));
        default -> Optional.empty();
      };
    }
  }
}
