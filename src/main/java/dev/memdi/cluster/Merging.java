package dev.memdi.cluster;

import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.InternalClusterAction.Welcome;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;

/**
 * Adds the members of another membership of this cluster to this node's. Once both sides have done
 * so, they accept each other's gossip.
 *
 * <p>A gossip must never hold two incarnations at one address. Pekko compares addresses in many
 * places, so the live one would take the other's removal for its own. Hence this node adds nothing
 * while the two lists differ at an address. It asks who runs there, and removes its own member if
 * another incarnation answers. The other side does the same.
 *
 * <p>On the wire, the question is the path for the answer, and the answer is Pekko's welcome.
 */
public final class Merging {
  /**
   * Takes one step towards a merge with the membership of that node.
   *
   * @param ended processes that are known to have a successor, which may be silent
   */
  public record With(Address node, List<NodeId> ended) {}

  /**
   * @param before this node's members when it asked
   * @param merges false if the node was only asked who it is: it may be of another cluster
   */
  private record Answered(Welcome answer, List<Member> before, boolean merges) {}

  private record Unanswered() {}

  private static final String NAME = "memdi-merging";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ActorContext<Object> context;
  private final Cluster cluster;
  private final ActorLocator actors;
  private final ActorRefResolver paths;
  private final GossipEdits edits;

  private Merging(ActorContext<Object> context, Clock clock) {
    this.context = context;
    this.cluster = Cluster.get(context.getSystem());
    this.actors = new ActorLocator(context.getSystem());
    this.paths = ActorRefResolver.get(context.getSystem());
    this.edits = new GossipEdits(context.getSystem(), clock, NAME);
  }

  /** Starts the actor where other nodes find it. */
  public static ActorRef<With> start(ActorSystem<?> system, Clock clock) {
    Behavior<Object> behavior =
        Behaviors.setup(context -> Behaviors.receiveMessage(new Merging(context, clock)::on));
    return system.systemActorOf(behavior, NAME, Props.empty()).narrow();
  }

  private Behavior<Object> on(Object message) {
    switch (message) {
      case With(Address node, List<NodeId> ended) -> {
        remove(member -> NodeRole.of(member).filter(role -> ended.contains(role.id())).isPresent());
        ask(node, true);
      }
      case String asker ->
          paths
              .resolveActorRef(asker)
              .tell(new Welcome(cluster.selfUniqueAddress(), GossipEdits.gossip(members())));
      case Answered answered -> take(answered);
      default -> {}
    }
    return Behaviors.same();
  }

  /** Each question has its own receiver, so a late answer is never taken for a newer one. */
  private void ask(Address node, boolean merges) {
    List<Member> before = members();
    ActorRef<Object> self = context.getSelf();
    ActorRef<Object> receiver =
        context.spawnAnonymous(
            Behaviors.withTimers(timers -> {
              timers.startSingleTimer(new Unanswered(), TIMEOUT);
              return Behaviors.receiveMessage(message -> {
                if (message instanceof Welcome answer) {
                  self.tell(new Answered(answer, before, merges));
                }
                return Behaviors.stopped();
              });
            }));
    actors.actorAt(node.toString(), "/system/" + NAME).tell(paths.toSerializationFormat(receiver));
  }

  private void take(Answered answered) {
    List<Member> ours = members();
    // A member that is newer than the question may be the successor of the one that answered.
    List<Member> ended = rivals(answered.before(), answered.answer().from());
    remove(ended::contains);
    if (!answered.merges()) {
      return;
    }

    List<Member> theirs = new ArrayList<>();
    answered.answer().gossip().members().foreach(theirs::add);
    List<Member> disputed =
        theirs.stream().flatMap(member -> rivals(ours, member.uniqueAddress()).stream()).toList();
    for (Member member : disputed) {
      if (!ended.contains(member) && !member.address().equals(cluster.selfAddress())) {
        ask(Members.address(member), false);
      }
    }
    if (disputed.isEmpty() && !ours.containsAll(theirs)) {
      edits.apply(Stream.concat(ours.stream(), theirs.stream()).toList(), List.of());
    }
  }

  private void remove(Predicate<Member> hasEnded) {
    List<Member> members = members();
    List<Member> ended = members.stream().filter(hasEnded).toList();
    if (!ended.isEmpty()) {
      edits.apply(members, ended);
    }
  }

  /** The other incarnations at that node's address. */
  private static List<Member> rivals(List<Member> members, UniqueAddress node) {
    return members.stream()
        .filter(member -> member.address().equals(node.address()))
        .filter(member -> !member.uniqueAddress().equals(node))
        .toList();
  }

  private List<Member> members() {
    return Members.in(cluster.state());
  }
}
