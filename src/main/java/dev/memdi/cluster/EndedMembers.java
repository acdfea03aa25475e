package dev.memdi.cluster;

import dev.memdi.api.Clock;
import dev.memdi.cluster.actor.TimedActor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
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
final class EndedMembers extends TimedActor<EndedMembers.Command> {
  sealed interface Command {}

  record Changed(CurrentClusterState state) implements Command {}

  private record Look() implements Command {}

  /** Pekko's own removal takes less, if all members answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final UniqueAddress self;
  private final GossipEdits edits;
  private List<Member> members = List.of();
  private List<Member> ended = List.of();

  private EndedMembers(ActorContext<Command> context, TimerScheduler<Command> timers, Clock clock) {
    super(context, timers);
    this.self = Cluster.get(context.getSystem()).selfUniqueAddress();
    this.edits = new GossipEdits(context.getSystem(), clock, "memdi");
  }

  static Behavior<Command> create(Clock clock) {
    return TimedActor.setup((context, timers) ->
        PekkoMembership.hasDowningProvider(context.getSystem())
            ? Behaviors.ignore()
            : new EndedMembers(context, timers, clock));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Changed(CurrentClusterState state) -> {
        members = Members.in(state);
        Set<Member> unreachable = state.getUnreachable();
        ended = members.stream().filter(member -> hasEnded(member, self, unreachable)).toList();
      }
      case Look _ -> edits.apply(members, ended);
    }
    if (ended.isEmpty()) {
      timers.cancel(Look.class);
    } else {
      scheduleOnce(new Look(), PATIENCE);
    }
    return this;
  }

  /**
   * Another member has this node's address only if this node joined in the middle of a merge. The
   * application's own members are left to Pekko.
   */
  static boolean hasEnded(Member member, UniqueAddress self, Set<Member> unreachable) {
    if (member.address().equals(self.address())) {
      return !member.uniqueAddress().equals(self);
    }
    return member.status().equals(MemberStatus.down())
        && unreachable.contains(member)
        && NodeRole.of(member).isPresent();
  }
}
