package dev.memdi.node.storage;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceLayout;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Quota;
import dev.memdi.api.Siblings;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.recovery.salvage.Survivors.StoredKeyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the keyspaces of a cluster in its data directories, of which some may be outdated. */
final class SurvivingKeyspaces {
  private final List<StoppedNode> nodes;
  private final List<StoredKeyspace> found = new ArrayList<>();
  private final List<String> warnings;

  private SurvivingKeyspaces(List<StoppedNode> nodes, List<String> warnings) {
    this.nodes = nodes;
    this.warnings = warnings;
  }

  /**
   * Returns them in the order of a backup: first those with leaders. Like a backup, it leaves out
   * the internal ones.
   *
   * @param nodes the one with the newest catalog first
   */
  static List<StoredKeyspace> of(List<StoppedNode> nodes, List<String> warnings)
      throws IOException {
    SurvivingKeyspaces all = new SurvivingKeyspaces(nodes, warnings);
    all.addConfigured();
    all.addCreated();
    all.addConfiguredLeaderless();
    List<String> guessed =
        all.found.stream()
            .filter(it -> !it.id().startsWith("created-") && !it.name().equals(Keyspace.DEFAULT))
            .map(StoredKeyspace::name)
            .toList();
    if (!guessed.isEmpty()) {
      warnings.add(
          ("the directories lack some settings of %s. Give the new cluster the same"
                  + " memdi.keyspaces")
              .formatted(String.join(", ", guessed)));
    }
    all.found.sort(Comparator.comparing(keyspace -> keyspace.leaderless().isPresent()));
    return all.found;
  }

  private void addConfigured() throws IOException {
    StoppedNode longest =
        nodes.stream().max(Comparator.comparingInt(it -> it.layout().parts().size())).orElseThrow();
    if (longest.layout().parts().isEmpty()) {
      throw new IOException(
          longest.path() + " lists no keyspaces: its node never joined a cluster");
    }
    for (StoppedNode node : nodes) {
      Optional<String> conflict =
          node.layout().conflict(longest.layout(), "in " + longest.path(), "in " + node.path());
      if (conflict.isPresent()) {
        throw new IOException("the directories are of different clusters: " + conflict.get());
      }
    }
    int first = 0;
    for (KeyspaceLayout.Part part : longest.layout().parts()) {
      Keyspace keyspace =
          new Keyspace(
              part.name(),
              first,
              part.shards(),
              part.durability(),
              OnMajorityLoss.WAIT,
              Ack.QUORUM,
              Consistency.LINEARIZABLE,
              nodes.getFirst().catalog().quotas().getOrDefault(part.name(), Quota.NONE));
      add(EngineNotes.shardsId(part.name()), keyspace, Optional.empty(), EngineNames.MEMORY);
      first += part.shards();
    }
  }

  private void addCreated() {
    SortedMap<Integer, CreatedKeyspace> byNumber = new TreeMap<>();
    for (StoppedNode node : nodes) {
      for (CreatedKeyspaces list : List.of(node.catalog().keyspaces(), node.created())) {
        list.inOrder().stream()
            .filter(created -> !Keyspace.isInternal(created.keyspace().name()))
            .filter(created -> !isDropped(created, list))
            .forEach(created -> byNumber.putIfAbsent(created.number(), created));
      }
    }
    for (CreatedKeyspace created : byNumber.values()) {
      add(EngineNotes.id(created), created.keyspace(), created.leaderless(), created.engine());
    }
  }

  /** Whether a node knew of the keyspace's number, and no longer had the keyspace. */
  private boolean isDropped(CreatedKeyspace created, CreatedKeyspaces list) {
    return nodes.stream()
        .map(StoppedNode::created)
        .anyMatch(other ->
            other.origin().equals(list.origin())
                && other.next() >= created.end()
                && !other.lists(created.keyspace().first())
                && !other.mayLack(created.number()));
  }

  private void addConfiguredLeaderless() {
    for (String name :
        nodes.stream().flatMap(node -> node.leaderless().stream()).distinct().sorted().toList()) {
      LeaderlessKeyspace keyspace =
          new LeaderlessKeyspace(
              name,
              0,
              Durability.SYNC,
              Ack.QUORUM,
              Consistency.ONE,
              Siblings.HIDDEN,
              LeaderlessKeyspace.EVERYWHERE);
      add(
          EngineNotes.leaderlessId(name),
          keyspace.view(),
          Optional.of(keyspace),
          EngineNames.MEMORY);
    }
  }

  /**
   * @param engine unless a node has noted one
   */
  private void add(
      String id, Keyspace keyspace, Optional<LeaderlessKeyspace> leaderless, String engine) {
    String name = keyspace.name();
    for (int number = 2; isTaken(name); number++) {
      name = keyspace.name().substring(0, Math.min(60, keyspace.name().length())) + "-" + number;
    }
    if (!name.equals(keyspace.name())) {
      warnings.add("two keyspaces had the name %s, so one is %s".formatted(keyspace.name(), name));
    }
    String noted =
        nodes.stream()
            .flatMap(node -> Optional.ofNullable(node.engines().get(id)).stream())
            .findFirst()
            .orElse(engine);
    List<KeyspaceShards> generations =
        nodes.stream()
            .flatMap(node -> Stream.of(node.created(), node.catalog().keyspaces()))
            .flatMap(list -> list.generations().values().stream())
            .filter(note -> note.id() == keyspace.first())
            .toList();
    found.add(new StoredKeyspace(name, id, keyspace, leaderless, noted, generations));
  }

  private boolean isTaken(String name) {
    return found.stream().anyMatch(keyspace -> keyspace.name().equals(name));
  }
}
