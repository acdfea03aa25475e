package dev.memdi.placement;

import dev.memdi.api.Clock;
import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.placement.core.CatalogNode;
import dev.memdi.placement.core.Decision;
import dev.memdi.placement.core.PlacementCatalog;
import dev.memdi.placement.core.PlacementPlan;
import dev.memdi.placement.core.PlacementReports;
import dev.memdi.placement.core.PlacementSettings;
import dev.memdi.placement.core.ShardAssignment;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The state of a balancer from its start until another node takes over. Its time continues that of
 * earlier balancers, even if the clocks of their nodes differ. Setting a clock meanwhile changes
 * nothing: see {@link ChangeTimes}.
 */
final class BalancerTerm {
  /**
   * The goals of each plan.
   *
   * @param keyspaces those whose shards are placed
   * @param replicas how many replicas each shard should have
   */
  record Goals(
      Function<ClusterCatalog, List<Keyspace>> keyspaces,
      int replicas,
      Supplier<PlacementSettings> settings) {}

  /**
   * Something to write to the catalog.
   *
   * @param change what it means, for the log; empty if it moves nothing
   */
  record Planned(Operation.Write write, String change) {}

  private final String self;
  private final Goals goals;
  private final Clock clock;
  private final long startMillis;
  private final long startNanos;
  private final ChangeTimes times;
  private final SortedMap<String, NodeDescription> descriptions = new TreeMap<>();
  private PlacementReports reports;
  private Optional<Decision.Hold> last = Optional.empty();
  private boolean isBusy = true;

  /**
   * @param self the name of the balancer's node
   */
  BalancerTerm(String self, Goals goals, Clock clock, ClusterCatalog catalog) {
    this.self = self;
    this.goals = goals;
    this.clock = clock;
    this.startNanos = clock.nanos();
    this.startMillis = Math.max(clock.epochMillis(), PlacementEntries.lastChange(catalog));
    this.times = new ChangeTimes(catalog);
    this.reports = PlacementReports.startingAt(startMillis);
  }

  private long now() {
    return startMillis + TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startNanos);
  }

  void heard(NodeDescription node) {
    descriptions.put(node.report().node(), node);
    reports = reports.with(List.of(node.report()), now());
  }

  void areSick(Set<String> names) {
    reports = reports.withSick(names);
  }

  /** The catalog has changed: there may be something to do. */
  void wake() {
    isBusy = true;
  }

  /** Whether something is about to change, so that the nodes should be asked soon. */
  boolean isBusy() {
    return isBusy;
  }

  /**
   * The warnings about zones, by the reports so far.
   *
   * @param leaderless the leaderless keyspaces of the configuration
   */
  List<Finding> findings(ClusterCatalog catalog, List<LeaderlessKeyspace> leaderless) {
    Set<String> living = new TreeSet<>();
    for (CatalogNode node : PlacementEntries.nodes(catalog, times, now())) {
      if (NodeEntries.isIn(catalog.node(node.name()))
          && reports.silentSince(node, goals.settings().get(), now()) == 0) {
        living.add(node.name());
      }
    }
    return new ZoneFindings(catalog, living, descriptions.values())
        .of(goals.keyspaces().apply(catalog), goals.replicas(), leaderless);
  }

  /** The next write to the catalog, if any. */
  Optional<Planned> next(ClusterCatalog catalog) {
    for (Map.Entry<String, NodeDescription> node : descriptions.entrySet()) {
      NodeDescription said = node.getValue();
      Optional<Operation.Write> write =
          PlacementEntries.node(catalog, node.getKey(), said.zone(), said.capacity());
      if (write.isPresent()) {
        return write.map(facts -> new Planned(facts, ""));
      }
    }
    PlacementCatalog placement =
        PlacementEntries.read(
            catalog,
            goals.keyspaces().apply(catalog),
            goals.replicas(),
            goals.settings().get(),
            times,
            now());
    return switch (PlacementPlan.next(placement, reports, now())) {
      case Decision.Reassign decision -> {
        isBusy = true;
        Optional<String> move = describe(decision);
        Optional<Operation.Change> operation =
            move.map(
                text -> ClusterCatalog.recording(clock.epochMillis(), self, "move-replica", text));
        yield Optional.of(
            new Planned(PlacementEntries.reassign(catalog, decision, operation), move.orElse("")));
      }
      case Decision.Drained(String node) -> {
        isBusy = true;
        yield Optional.of(new Planned(PlacementEntries.drained(catalog, node), ""));
      }
      case Decision.Hold hold -> {
        Optional<Operation.Write> reason = hold(catalog, hold);
        yield PlacementEntries.silence(catalog, placement, reports, now())
            .or(() -> reason)
            .map(write -> new Planned(write, ""));
      }
    };
  }

  /** Operators read what holds for a while, not each step on the way. */
  private Optional<Operation.Write> hold(ClusterCatalog catalog, Decision.Hold hold) {
    boolean isSteady = last.equals(Optional.of(hold));
    isBusy =
        !isSteady || hold.cause() == Decision.Cause.BLIND || hold.cause() == Decision.Cause.MOVING;
    last = Optional.of(hold);
    return isSteady ? PlacementEntries.hold(catalog, self, hold) : Optional.empty();
  }

  /** An adopted assignment and a change of leader move no data, so they are not recorded. */
  private static Optional<String> describe(Decision.Reassign decision) {
    ShardAssignment before = decision.before();
    ShardAssignment after = decision.after();
    if (after.why() == Reason.ADOPTED || after.why().isOfLeader()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s from %s to %s: %s"
            .formatted(
                Keyspaces.nameOf(decision.shard()),
                without(before.nodes(), after.nodes()),
                without(after.nodes(), before.nodes()),
                after.why().name().toLowerCase(Locale.ROOT)));
  }

  private static String without(List<String> names, List<String> others) {
    List<String> rest = names.stream().filter(name -> !others.contains(name)).toList();
    return rest.isEmpty() ? "nobody" : String.join(", ", rest);
  }
}
