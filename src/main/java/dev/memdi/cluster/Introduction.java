package dev.memdi.cluster;

import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Makes sure that all members of the cluster know this node after it has joined.
 *
 * <p>In Pekko Cluster, a node joins through a single member, and only that member tells the others.
 * If it dies before that, the others ignore the new node's gossip, because they don't know the
 * sender. The new node counts as a member of the cluster for itself, so it does not try again.
 *
 * <p>This actor does: it sends Pekko's request to join to a member that has not confirmed any state
 * with this node in it. That member adds this node and tells the others. If it knows this node
 * already, the request changes nothing.
 */
public final class Introduction {
  public record Look() {}

  static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The number of checks that normal gossip may take to reach all members. */
  private static final int GOSSIP_TAKES = 2;

  /** The path of the actor that lets others join. */
  public static final String DAEMON = "/system/cluster/core/daemon";

  private final ActorContext<Look> context;
  private final UniqueAddress self;
  private final Supplier<CurrentClusterState> states;
  private final Consumer<Member> join;
  private final Set<UniqueAddress> joinedWith = new HashSet<>();
  private final Set<UniqueAddress> aware = new HashSet<>(); // of this node
  private final Set<UniqueAddress> asked = new HashSet<>();
  private int looks;

  private Introduction(
      ActorContext<Look> context,
      UniqueAddress self,
      Supplier<CurrentClusterState> states,
      Consumer<Member> join) {
    this.context = context;
    context.setLoggerName(Introduction.class); // a timer would set a wrong name
    this.self = self;
    this.states = states;
    this.join = join;
    aware.add(self);
  }

  public static Behavior<Look> create(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    return create(cluster.selfMember().uniqueAddress(), cluster::state, requestToJoin(system));
  }

  /** Asks a member to add this node to its members. */
  private static Consumer<Member> requestToJoin(ActorSystem<?> system) {
    var classic = org.apache.pekko.cluster.Cluster.get(system);
    var request =
        new InternalClusterAction.Join(
            classic.selfUniqueAddress(), classic.selfRoles(), classic.settings().AppVersion());
    ActorLocator actors = new ActorLocator(system);
    return member -> {
      ActorRef itself =
          daemon(actors, Members.address(classic.selfAddress())); // ignores the answer
      daemon(actors, Members.address(member)).tell(request, itself);
    };
  }

  private static ActorRef daemon(ActorLocator actors, Address node) {
    return Adapter.toClassic(actors.actorAt(node.toString(), DAEMON));
  }

  /**
   * Ends when all members know this node.
   *
   * @param join asks a member to let this node join
   */
  static Behavior<Look> create(
      UniqueAddress self, Supplier<CurrentClusterState> states, Consumer<Member> join) {
    return TimedActor.setup((context, timers) -> {
      timers.startTimerWithFixedDelay(new Look(), INTERVAL);
      Introduction introduction = new Introduction(context, self, states, join);
      return Behaviors.receiveMessage(due -> introduction.look());
    });
  }

  private Behavior<Look> look() {
    CurrentClusterState state = states.get();
    List<Member> members = Members.in(state);
    if (members.stream().noneMatch(member -> member.uniqueAddress().equals(self))) {
      return Behaviors.same();
    }
    looks++;
    members.stream()
        .filter(member -> state.getSeenBy().contains(member.address()))
        .forEach(member -> aware.add(member.uniqueAddress()));
    if (looks <= GOSSIP_TAKES) { // Pekko adds the members one by one, so one look is not enough
      members.forEach(member -> joinedWith.add(member.uniqueAddress()));
      return Behaviors.same();
    }
    // A node that joins later learns of this one from the member that it joins through.
    List<Member> unaware =
        members.stream()
            .filter(member -> joinedWith.contains(member.uniqueAddress()))
            .filter(member -> !aware.contains(member.uniqueAddress()))
            .toList();
    if (unaware.isEmpty()) {
      return Behaviors.stopped();
    }
    introduce(unaware.stream().filter(m -> !state.getUnreachable().contains(m)).toList());
    return Behaviors.same();
  }

  /** One is enough, since it tells the others. If it does not answer, the next one is asked. */
  private void introduce(List<Member> unaware) {
    if (unaware.isEmpty()) {
      return;
    }
    Member member = unaware.get(looks % unaware.size());
    if (asked.add(member.uniqueAddress())) {
      context
          .getLog()
          .info(
              "asks {} to let this node join: it may not know this node yet",
              Members.address(member));
    }
    join.accept(member);
  }
}
