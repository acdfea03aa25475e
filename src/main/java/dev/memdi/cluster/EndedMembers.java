package dev.memdi.cluster;

import dev.memdi.api.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Gossip;
import org.apache.pekko.cluster.GossipEnvelope;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * Removes incarnations that have ended, also while another member is silent.
 *
 * <p>Pekko admits a restarted node only after its previous incarnation is removed. But it removes a
 * member only when all others have seen that, so one silent machine keeps out every node that
 * restarts. This actor does not wait. It hands Pekko a gossip with the incarnation's tombstone,
 * which Pekko merges and spreads. The silent member stays, and gets the tombstone when it returns.
 * See docs/decisions/0035-membership.md.
 */
final class EndedMembers {
  sealed interface Command {}

  record Changed(CurrentClusterState state) implements Command {}

  private record Look() implements Command {}

  /** Pekko's own removal takes less, if all members answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final TimerScheduler<Command> timers;
  private final Clock clock;
  private final UniqueAddress self;
  private final ActorSelection daemon;
  private List<Member> members = List.of();
  private List<Member> ended = List.of();
  private int removals;

  private EndedMembers(ActorSystem<?> system, TimerScheduler<Command> timers, Clock clock) {
    this.clock = clock;
    this.timers = timers;
    this.self = Cluster.get(system).selfUniqueAddress();
    this.daemon = Adapter.toClassic(system).actorSelection(Introduction.DAEMON);
  }

  static Behavior<Command> create(Clock clock) {
    return Behaviors.setup(context -> {
      ActorSystem<?> system = context.getSystem();
      if (PekkoMembership.hasDowningProvider(system)) {
        return Behaviors.ignore();
      }
      return Behaviors.withTimers(
          timers -> Behaviors.receiveMessage(new EndedMembers(system, timers, clock)::on));
    });
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case Changed(CurrentClusterState state) -> {
        members = new ArrayList<>();
        state.getMembers().forEach(members::add);
        Set<Member> unreachable = state.getUnreachable();
        ended = members.stream().filter(member -> hasEnded(member, self, unreachable)).toList();
      }
      case Look _ -> remove();
    }
    if (ended.isEmpty()) {
      timers.cancel(Look.class);
    } else if (!timers.isTimerActive(Look.class)) {
      timers.startSingleTimer(Look.class, new Look(), PATIENCE);
    }
    return Behaviors.same();
  }

  /**
   * Another member has this node's address only if two clusters have merged. The application's own
   * members are left to Pekko.
   */
  static boolean hasEnded(Member member, UniqueAddress self, Set<Member> unreachable) {
    if (member.address().equals(self.address())) {
      return !member.uniqueAddress().equals(self);
    }
    return member.status().equals(MemberStatus.down())
        && unreachable.contains(member)
        && NodeRole.of(member).isPresent();
  }

  /**
   * The gossip must be concurrent with Pekko's, or one would replace the other. So its vector clock
   * has a single entry, which only this actor counts up.
   */
  private void remove() {
    Gossip gossip = Gossip.empty();
    for (Member member : members) {
      gossip = gossip.$colon$plus(member);
    }
    for (Member member : ended) {
      gossip = gossip.remove(member.uniqueAddress(), clock.epochMillis());
    }
    removals++;
    for (int i = 0; i < removals; i++) {
      gossip = gossip.$colon$plus("memdi-" + Long.toHexString(self.longUid()));
    }
    daemon.tell(
        GossipEnvelope.apply(self, self, gossip), org.apache.pekko.actor.ActorRef.noSender());
  }
}
