package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.actor.Actor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Decides when Pekko Cluster marks an incarnation of a node as down. That is necessary, because no
 * node can leave while an unreachable member is not marked as down. A restarted node rejoins all
 * the same: see {@link EndedMembers}.
 *
 * <p>The decision is late and needs proof. A node that is marked as down while it is alive is
 * ignored until it restarts, and loses what it has in memory. Silence is no proof, because a
 * network partition is silent too. A refused connection is no proof either, because a firewall's
 * REJECT rule causes one. The proof is both signs of an ended process together: its system closed
 * the open connections and refuses new ones. Even then, a node stays as long as no other one waits
 * to join or leave.
 *
 * <p>A node without data marks itself as down when all nodes with data have ended or left. The
 * seeds don't look for it, so they start a new cluster, which only a new incarnation can join.
 */
public final class Downing extends Actor<Downing.Command> {
  public sealed interface Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** The node's connection closed, and nothing has listened at its port since. */
  public record Dead(NodeId node) implements Command {}

  private final Consumer<ClusterView.Node> down;
  private Optional<NodeId> withoutData;
  private boolean hasSeenHolder;
  private ClusterView view = ClusterView.EMPTY;
  private final Set<NodeId> dead = new TreeSet<>();

  private Downing(
      ActorContext<Command> context,
      Optional<NodeId> withoutData,
      Consumer<ClusterView.Node> down) {
    super(context);
    context.setLoggerName(Downing.class);
    this.withoutData = withoutData;
    this.down = down;
  }

  /**
   * @param withoutData this node, if it holds no data and has joined through seeds
   * @param down marks a node as down
   */
  public static Behavior<Command> create(
      Optional<NodeId> withoutData, Consumer<ClusterView.Node> down) {
    return Behaviors.setup(context -> new Downing(context, withoutData, down));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case ViewChanged changed -> {
        view = changed.view();
        dead.removeIf(node -> view.node(node).isEmpty());
      }
      case Dead said -> dead.add(said.node());
    }
    for (ClusterView.Node node : over(view, dead)) {
      context
          .getLog()
          .info(
              "node {} ({}) is marked as down: its process has ended, and other nodes wait to join"
                  + " or leave",
              node.id(),
              node.address());
      down.accept(node);
    }
    withoutData.flatMap(view::node).filter(self -> !self.leaving()).ifPresent(this::stopIfLast);
    return this;
  }

  private void stopIfLast(ClusterView.Node self) {
    List<ClusterView.Node> holders = view.holders().nodes();
    hasSeenHolder |= !holders.isEmpty();
    if (hasSeenHolder && holders.stream().allMatch(node -> dead.contains(node.id()))) {
      context
          .getLog()
          .error(
              "this node stops: it holds no data, and all nodes with data have ended; start it"
                  + " again to join their next cluster");
      withoutData = Optional.empty();
      down.accept(self);
    }
  }

  /** The nodes that are proved dead while others wait to join or leave. */
  static List<ClusterView.Node> over(ClusterView view, Set<NodeId> dead) {
    boolean somebodyWaits = view.nodes().stream().anyMatch(ClusterView.Node::leaving);
    return somebodyWaits
        ? view.nodes().stream().filter(n -> !n.leaving() && dead.contains(n.id())).toList()
        : List.of();
  }
}
