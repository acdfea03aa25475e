package dev.memdi.catalog;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.Departures;
import dev.memdi.catalog.entry.Departures.Departure;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Writes to the catalog: what operators do at this node, which keyspaces this node has that a
 * rebuilt catalog lacks and, if this node leads the catalog's shard, which nodes there are. One
 * write after the other, each retried until it is done.
 */
public final class CatalogWriter extends TimedActor<CatalogWriter.Command> {
  public sealed interface Command {}

  /** An operator did this; {@code user} is empty if the cluster has no users. */
  public record RecordOperation(String user, String action, String target) implements Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** That process has certainly ended. */
  public record ProcessEnded(NodeId node) implements Command {}

  /** Operators removed these nodes from the cluster. */
  public record NodesRemoved(Collection<NodeId> nodes) implements Command {}

  /** The created keyspaces of which this node has data, and the generations that it has noted. */
  public record KeyspacesHeld(List<CreatedKeyspace> keyspaces, List<KeyspaceShards> generations)
      implements Command {
    public KeyspacesHeld {
      keyspaces = List.copyOf(keyspaces);
      generations = List.copyOf(generations);
    }
  }

  /** Whether this node leads the catalog's shard. */
  public record LeaderChanged(boolean isThisNode) implements Command {}

  private record Answered(Outcome outcome) implements Command {}

  private record TryAgain() implements Command {}

  private record ViewSettled() implements Command {}

  private record Recheck() implements Command {}

  static final Duration PAUSE = Duration.ofSeconds(1);

  /** A view that has just changed may lack a node for a moment. */
  private static final Duration VIEW_SETTLES = Duration.ofSeconds(1);

  /** No message announces that a leaving node has been away for too long, so a timer checks. */
  private static final Duration LOST_NODES_ARE_NOTICED_IN = Duration.ofSeconds(30);

  /** The maximum number of operations that wait while the catalog can't be written. */
  static final int MAX_WAITING = 1_000;

  private final Router router;
  private final String node;
  private final Clock clock;
  private final Deque<ClusterOperation> waiting = new ArrayDeque<>();
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private final Departures departures = new Departures();
  private final Crashes crashes = new Crashes();
  private final AwayTimes away = new AwayTimes();
  private ClusterView view = ClusterView.EMPTY;
  private KeyspacesHeld held = new KeyspacesHeld(List.of(), List.of());
  private boolean leads;
  private boolean isWriting;
  private boolean writesWaiting; // the write in flight is that of the first waiting operation
  private long
      needed; // the cached catalog must include this revision before the next reconciliation

  private CatalogWriter(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Router router,
      String node,
      Clock clock) {
    super(context, timers);
    this.router = router;
    this.node = node;
    this.clock = clock;
  }

  /**
   * @param router of the catalog's keyspace
   * @param node the name of this node
   */
  public static Behavior<Command> create(Router router, String node, Clock clock) {
    return TimedActor.setup(
        (context, timers) -> new CatalogWriter(context, timers, router, node, clock));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case RecordOperation record -> add(record);
      case CatalogChanged changed -> {
        if (changed.catalog().generation() != catalog.generation()) {
          needed = 0; // a rebuilt catalog counts its revisions from the start
        }
        catalog = changed.catalog();
      }
      case ViewChanged changed -> {
        view = changed.view();
        departures.follow(view);
        crashes.follow(view, catalog, clock.epochMillis());
        timers.startSingleTimer(ViewSettled.class, new ViewSettled(), VIEW_SETTLES);
      }
      case ProcessEnded(NodeId process) -> crashes.ended(process, clock.epochMillis());
      case NodesRemoved(Collection<NodeId> nodes) -> departures.removed(nodes);
      case KeyspacesHeld keyspaces -> held = keyspaces;
      case LeaderChanged changed -> leads = changed.isThisNode();
      case Answered(Outcome outcome) -> answered(outcome);
      case TryAgain _, ViewSettled _, Recheck _ -> {}
    }
    away.follow(catalog, clock.nanos());
    if (leads && catalog.nodes().values().stream().anyMatch(NodeEntries::isLeaving)) {
      timers.startSingleTimer(Recheck.class, new Recheck(), LOST_NODES_ARE_NOTICED_IN);
    }
    writeNext();
    return this;
  }

  private void add(RecordOperation record) {
    if (waiting.size() == MAX_WAITING) {
      context
          .getLog()
          .warn(
              "the catalog can't be written, so it will lack this operation: {} {} {}",
              record.user(),
              record.action(),
              record.target());
      return;
    }
    waiting.add(
        new ClusterOperation(
            Revision.NONE,
            clock.epochMillis(),
            node,
            record.user(),
            record.action(),
            record.target()));
  }

  private void writeNext() {
    if (isWriting || timers.isTimerActive(TryAgain.class)) {
      return;
    }
    writesWaiting = !waiting.isEmpty();
    (writesWaiting ? Optional.of(CatalogReconciler.record(waiting.getFirst())) : reconcile())
        .ifPresent(this::write);
  }

  private Optional<Operation.Write> reconcile() {
    if (catalog.epoch() <= needed) {
      return Optional.empty();
    }
    long now = clock.epochMillis();
    return CatalogReconciler.recoveredKeyspace(catalog, held.keyspaces(), node, now)
        .or(() -> RecoveredGenerations.next(catalog, held.generations(), node, now))
        .or(() -> leads && !view.nodes().isEmpty() ? reconcileNodes(now) : Optional.empty());
  }

  private Optional<Operation.Write> reconcileNodes(long now) {
    boolean isSettled = !timers.isTimerActive(ViewSettled.class);
    SortedMap<NodeId, Long> crashed = crashes.found(isSettled);
    crashed.keySet().removeIf(id -> departures.of(id.name()) == Departure.REMOVED);
    return CatalogReconciler.crashed(catalog, crashed, node)
        .or(() ->
            isSettled
                ? CatalogReconciler.next(catalog, view, departures(), node, now)
                : CatalogReconciler.joined(catalog, view, node, now));
  }

  /** A node that was lost during its removal counts as removed. */
  private Function<String, Departure> departures() {
    Set<String> lost = away.lost(catalog, clock.nanos());
    return name -> lost.contains(name) ? Departure.REMOVED : departures.of(name);
  }

  private void write(Operation.Write write) {
    isWriting = true;
    router.submit(ClusterCatalog.request(write), outcome -> tellSelf(new Answered(outcome)));
  }

  private void answered(Outcome outcome) {
    isWriting = false;
    switch (outcome) {
      case Outcome.Done(Result result, var _) -> written(ClusterCatalog.revision(result));
      case Outcome.Refused(Refusal.ConditionFailed(var _, Revision present)) -> {
        written(present); // by another node, or this was a retry
        pause();
      }
      case Outcome.Refused _, Outcome.Unknown _ -> pause();
    }
  }

  private void pause() {
    timers.startSingleTimer(TryAgain.class, new TryAgain(), PAUSE);
  }

  private void written(Revision revision) {
    if (writesWaiting) {
      waiting.removeFirst();
    } else {
      needed = Math.max(needed, revision.index());
    }
  }
}
