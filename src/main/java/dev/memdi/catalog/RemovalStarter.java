package dev.memdi.catalog;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.PartitionHoldings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Removes the nodes that are leaving and drained, and have handed over their partitions. Acts on
 * the node that leads the catalog's shard, whose cached catalog is never stale. Repeats the command
 * until the node has left, because all nodes may have restarted since.
 */
public final class RemovalStarter {
  public sealed interface Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** Whether this node leads the catalog's shard. */
  public record LeaderChanged(boolean isThisNode) implements Command {}

  private record Repeat() implements Command {}

  static final Duration PAUSE = Duration.ofSeconds(2);

  private final TimerScheduler<Command> timers;
  private final Clock clock;
  private final List<LeaderlessKeyspace> configured;
  private final Consumer<String> removal;
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private final AwayTimes away = new AwayTimes();
  private ClusterView view = ClusterView.EMPTY;
  private boolean leads;

  private RemovalStarter(
      TimerScheduler<Command> timers,
      Clock clock,
      List<LeaderlessKeyspace> configured,
      Consumer<String> removal) {
    this.timers = timers;
    this.clock = clock;
    this.configured = configured;
    this.removal = removal;
  }

  /**
   * @param configured the leaderless keyspaces in memdi.keyspaces
   * @param removal removes the node of that name at once, or continues with that
   */
  public static Behavior<Command> create(
      Clock clock, List<LeaderlessKeyspace> configured, Consumer<String> removal) {
    return Behaviors.withTimers(timers ->
        Behaviors.receiveMessage(new RemovalStarter(timers, clock, configured, removal)::on));
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case CatalogChanged changed -> {
        catalog = changed.catalog();
        away.follow(catalog, clock.nanos());
      }
      case ViewChanged changed -> view = changed.view();
      case LeaderChanged changed -> leads = changed.isThisNode();
      case Repeat _ -> {}
    }
    List<String> leaving = leads ? leaving() : List.of();
    if (!leaving.isEmpty() && !timers.isTimerActive(Repeat.class)) {
      timers.startSingleTimer(Repeat.class, new Repeat(), PAUSE);
      Set<String> lost = away.lost(catalog, clock.nanos());
      for (String node : leaving) {
        if (lost.contains(node)
            || (view.named(node).isPresent()
                && !new PartitionHoldings(node, catalog, configured).canMove())) {
          removal.accept(node);
        }
      }
    }
    return Behaviors.same();
  }

  private List<String> leaving() {
    return catalog.nodes().entrySet().stream()
        .filter(node ->
            NodeEntries.isLeaving(node.getValue()) && NodeEntries.isDrained(node.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
