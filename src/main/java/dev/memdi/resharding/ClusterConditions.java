package dev.memdi.resharding;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.AssignmentEntries;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.config.ClusterSettings;
import dev.memdi.resharding.core.ClusterSurvey;
import dev.memdi.resharding.core.NodeSpace;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds what in the cluster delays a resharding, from the catalog, the membership and a survey. */
record ClusterConditions(ClusterCatalog catalog, ClusterView view, ClusterSettings settings) {

  ClusterSurvey survey(Keyspace initial, List<NodeSpace> answers) {
    Set<String> answered =
        answers.stream().map(NodeSpace::name).collect(Collectors.toCollection(TreeSet::new));
    SortedSet<String> receivers =
        view.holders()
            .ids()
            .filter(view::reaches)
            .map(NodeId::name)
            .collect(Collectors.toCollection(TreeSet::new));
    receivers.removeAll(catalog.draining());
    boolean isComplete =
        view.nodes().stream()
            .allMatch(node -> !node.reachable() || answered.contains(node.id().name()));
    Optional<String> outage = outage(initial, answered, receivers.size());
    return new ClusterSurvey(
        answers,
        receivers,
        settings.replicas(),
        catalog.assignments(),
        isComplete,
        outage.isPresent(),
        upgrade(answers).or(() -> outage).or(this::drain).or(() -> otherResharding(initial)));
  }

  private static Optional<String> upgrade(List<NodeSpace> answers) {
    return answers.stream().map(NodeSpace::version).distinct().count() <= 1
        ? Optional.empty()
        : Optional.of("the nodes run different releases: finish the upgrade");
  }

  /** A node that has left delays nothing once other nodes have taken its replicas. */
  private Optional<String> outage(Keyspace initial, Set<String> answered, int receivers) {
    ShardGeneration serving = catalog.keyspaces().shardsOf(initial).serving();
    SortedSet<String> needed = catalog.holders();
    if (receivers >= settings.replicas()) {
      needed.retainAll(
          catalog.shards().subMap(serving.first(), serving.end()).values().stream()
              .flatMap(shard -> AssignmentEntries.assignment(shard).nodes().stream())
              .toList());
    }
    view.holders().nodes().forEach(node -> needed.add(node.id().name()));
    return needed.stream()
        .filter(name ->
            !answered.contains(name)
                || view.named(name).filter(node -> view.reaches(node.id())).isEmpty())
        .findFirst()
        .map("node %s does not answer: start it, or remove it"::formatted);
  }

  private Optional<String> drain() {
    return catalog.draining().stream()
        .filter(name -> !NodeEntries.isDrained(catalog.node(name)))
        .findFirst()
        .map("node %s is draining"::formatted);
  }

  /** One copy at a time, since each plan counts on the same free space. */
  private Optional<String> otherResharding(Keyspace initial) {
    CreatedKeyspaces all = catalog.keyspaces();
    return ReshardingEntries.keyspaces(catalog, settings).stream()
        .filter(
            other -> other.first() != initial.first() && all.shardsOf(other).loading().isPresent())
        .findFirst()
        .map(other -> "keyspace %s is resharded first".formatted(other.name()));
  }

  /** Why the cluster can't have that many shards of the keyspace. */
  Optional<String> excess(Keyspace initial, int shards) {
    CreatedKeyspaces all = catalog.keyspaces();
    int total = all.shards(settings.keyspaces()) - all.serving(initial).shards() + shards;
    if (all.next() + shards > Keyspaces.SYSTEM_SHARD) {
      return Optional.of("the cluster's shard numbers are used up");
    }
    return total <= Keyspaces.MOST_SHARDS
        ? Optional.empty()
        : Optional.of(
            "the cluster would have %d shards; the maximum is %d"
                .formatted(total, Keyspaces.MOST_SHARDS));
  }
}
