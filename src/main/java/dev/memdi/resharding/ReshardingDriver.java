package dev.memdi.resharding;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.command.ReshardingPlanner;
import dev.memdi.catalog.command.ReshardingPlanner.Preview;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.ReshardingSettings;
import dev.memdi.resharding.copy.CopyService;
import dev.memdi.resharding.core.CapacityPlan;
import dev.memdi.resharding.core.ClusterSurvey;
import dev.memdi.resharding.core.Growth;
import dev.memdi.resharding.core.NodeSpace;
import dev.memdi.resharding.core.Remedy;
import dev.memdi.resharding.core.ShardSizes;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Gives each keyspace the number of shards that the catalog asks for. Every node runs this actor,
 * but only the one on the catalog's leader drives. The others answer its surveys, and check the
 * commands that their nodes receive. Without work it has no timer.
 */
public final class ReshardingDriver extends Actor<ReshardingDriver.Command> {
  private static final Duration RESTART_DELAY = Duration.ofSeconds(5);

  public sealed interface Command {}

  public record CatalogChanged(ClusterCatalog catalog) implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** Whether this node leads the catalog's shard. */
  public record LeaderChanged(boolean isThisNode) implements Command {}

  private record Check(
      ClusterCatalog catalog,
      Keyspace initial,
      int shards,
      CompletableFuture<CompletionStage<Preview>> result)
      implements Command {}

  record Task(Runnable work) implements Command {}

  /**
   * The dependencies of a driver.
   *
   * @param catalog the router of the catalog's keyspace
   * @param routers returns the router of a generation, if this node has started it
   * @param space measures this node, with the shards that a catalog lists
   * @param needsRecord whether the first shards of a keyspace are unknown until the catalog has
   *     them
   */
  public record Parts(
      Clock clock,
      ClusterSettings cluster,
      ReshardingSettings settings,
      ReshardingRules rules,
      Router catalog,
      Peers peers,
      Function<ShardGeneration, Optional<ShardRouter>> routers,
      CopyService copies,
      Function<ClusterCatalog, NodeSpace> space,
      Predicate<Keyspace> needsRecord) {}

  private final Parts parts;
  private final Mailbox mailbox;
  private final NodeSurveys surveys;
  private final SortedMap<Integer, DriverLoop> loops = new TreeMap<>();
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private ClusterView view = ClusterView.EMPTY;
  private boolean leads;

  private ReshardingDriver(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.parts = parts;
    this.mailbox = new Mailbox(context.getSelf(), timers);
    this.surveys = new NodeSurveys(parts.peers(), mailbox, () -> parts.space().apply(catalog));
  }

  public static Behavior<Command> create(Parts parts) {
    return TimedActor.setup((context, timers) -> new ReshardingDriver(context, timers, parts));
  }

  /** Lets that driver check the commands of operators. */
  public static ReshardingPlanner planner(ActorRef<Command> driver) {
    return (catalog, initial, shards) -> {
      Check check = new Check(catalog, initial, shards, new CompletableFuture<>());
      driver.tell(check);
      return check.result.thenCompose(preview -> preview);
    };
  }

  @Override
  protected Behavior<Command> on(Command command) {
    try {
      handle(command);
    } catch (RuntimeException e) {
      // a restarted actor would lack the catalog and the view
      context.getLog().error("the resharding driver failed, and starts again", e);
      stopAllBut(List.of());
      mailbox.schedule("restart", RESTART_DELAY, this::updateLoops);
    }
    return this;
  }

  private void handle(Command command) {
    switch (command) {
      case CatalogChanged changed -> {
        if (changed.catalog().generation() != catalog.generation()) {
          stopAllBut(List.of()); // a rebuilt catalog counts its revisions from the start
        }
        catalog = changed.catalog();
        updateLoops();
      }
      case ViewChanged changed -> {
        view = changed.view();
        updateLoops();
      }
      case LeaderChanged changed -> {
        leads = changed.isThisNode();
        updateLoops();
      }
      case Check check -> check.result.complete(preview(check));
      case Task(Runnable work) -> work.run();
    }
  }

  private void updateLoops() {
    List<Keyspace> active = leads && catalog.isKnown() ? withWork() : List.of();
    stopAllBut(active);
    for (Keyspace keyspace : active) {
      loops
          .computeIfAbsent(
              keyspace.first(),
              _ ->
                  new DriverLoop(
                      keyspace,
                      parts,
                      mailbox,
                      surveys,
                      () -> new ClusterConditions(catalog, view, parts.cluster())))
          .wake();
    }
  }

  private List<Keyspace> withWork() {
    CreatedKeyspaces all = catalog.keyspaces();
    return ReshardingEntries.keyspaces(catalog, parts.cluster()).stream()
        .filter(keyspace ->
            all.generations().containsKey(keyspace.first()) || !parts.needsRecord().test(keyspace))
        .filter(keyspace ->
            all.shardsOf(keyspace).listed().size() > 1
                || ReshardingEntries.read(catalog, keyspace.name()).target() > 0
                || ReshardingEntries.isAuto(catalog, parts.cluster(), keyspace))
        .toList();
  }

  private void stopAllBut(List<Keyspace> active) {
    SortedMap<Integer, DriverLoop> ended = new TreeMap<>(loops);
    active.forEach(keyspace -> ended.remove(keyspace.first()));
    ended.values().forEach(DriverLoop::stop);
    loops.keySet().removeAll(ended.keySet());
  }

  private static int automatic(Growth growth) {
    int fitting = growth.fitting(growth.target());
    return fitting > 0 ? fitting : growth.target();
  }

  private CompletionStage<Preview> preview(Check check) {
    ClusterConditions cluster = new ClusterConditions(check.catalog, view, parts.cluster());
    KeyspaceShards present = check.catalog.keyspaces().shardsOf(check.initial);
    String hint =
        present.retired().isEmpty()
            ? ""
            : ". The shards from before the last resharding still take space, and are dropped within minutes";
    ReshardingRecord record = ReshardingEntries.read(check.catalog, check.initial.name());
    var obstacle = new ShardRequests(parts.routers()).obstacle(present.serving());
    return surveys
        .ask(view)
        .thenCompose(answers -> {
          ClusterSurvey survey = cluster.survey(check.initial, answers);
          int shards =
              check.shards > 0 ? check.shards : automatic(new Growth(survey, present.serving()));
          if (shards == 0) {
            return CompletableFuture.completedFuture(
                new Preview(0, Optional.empty(), List.of(), List.of()));
          }
          ShardSizes sizes =
              record.target() == shards
                  ? new ShardSizes(present.serving(), shards, record.failures().largeShards())
                  : ShardSizes.even(present.serving(), shards);
          CapacityPlan plan = CapacityPlan.of(survey, sizes);
          Optional<String> shortage =
              cluster
                  .excess(check.initial, shards)
                  .or(() ->
                      plan.shortage()
                          .map(why -> why + ". " + Remedy.of(survey, sizes).text() + hint));
          return obstacle.thenApply(own ->
              new Preview(
                  shards,
                  shortage,
                  plan.needs(),
                  survey.obstacle().or(() -> own).map("it waits, because "::concat).stream()
                      .toList()));
        });
  }
}
