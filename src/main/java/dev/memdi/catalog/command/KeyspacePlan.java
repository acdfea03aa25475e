package dev.memdi.catalog.command;

import dev.memdi.api.Condition;
import dev.memdi.api.EngineNames;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Quota;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.command.CatalogClient.Plan;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.catalog.entry.QuotaEntries;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.Administration.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides how a command on a keyspace changes the catalog. Each write fails if another keyspace was
 * created or dropped since the catalog was read.
 */
final class KeyspacePlan {
  /** Shard numbers stay below this. */
  private static final int END = Keyspaces.SYSTEM_SHARD;

  private final ClusterCatalog catalog;
  private final CreatedKeyspaces present;
  private final Keyspaces configured;

  /**
   * @param catalog with all entries of keyspaces
   * @param configured the keyspaces in this node's configuration
   */
  KeyspacePlan(ClusterCatalog catalog, Keyspaces configured) {
    this.catalog = catalog;
    this.present = catalog.keyspaces();
    this.configured = configured;
  }

  /**
   * @param wanted the numbers of its shards are chosen here
   * @param expect the number of initial voters of its shards. A majority of them is enough: the
   *     shards add the others when these return.
   */
  Plan create(
      Keyspace wanted,
      String engine,
      Optional<EvictionPolicy> policy,
      Status.Cluster cluster,
      int expect) {
    String name = wanted.name();
    Optional<Plan> same =
        same(
            name,
            engine,
            there ->
                there.leaderless().isEmpty()
                    && Stream.of(there.keyspace(), present.serving(there.keyspace()))
                        .anyMatch(it -> it.equals(wanted.from(it.first()))));
    if (same.isPresent()) {
      return same.get();
    }
    int shards = present.shards(configured) + wanted.shards();
    if (shards > Keyspaces.MOST_SHARDS || present.next() + wanted.shards() > END) {
      return Plan.impossible(
          "the cluster would have %d shards; the maximum is %d"
              .formatted(shards, Keyspaces.MOST_SHARDS));
    }
    if (wanted.isOnDisk() && !configured.areOnDisk()) {
      return onlyInMemory(name);
    }
    List<CreatedKeyspace.InitialVoter> initialVoters = initialVoters(cluster, expect);
    int min = expect / 2 + 1;
    if (initialVoters.size() < min) {
      return Plan.impossible(
          "a keyspace needs %d nodes that answer (a majority of memdi.cluster.expect), not %d"
              .formatted(min, initialVoters.size()));
    }
    return created(
        new CreatedKeyspace(wanted.from(present.next()), initialVoters).withEngine(engine), policy);
  }

  /** As {@link #create}, for {@code shards = auto}. An existing keyspace may have any shards. */
  Plan createGrowing(
      Keyspace wanted,
      String engine,
      Optional<EvictionPolicy> policy,
      Status.Cluster cluster,
      int expect) {
    int shards =
        present.named(wanted.name()).map(CreatedKeyspace::keyspace).orElse(wanted).shards();
    Keyspace sized = new ShardGeneration(wanted.first(), shards).applyTo(wanted);
    Plan plan = create(sized, engine, policy, cluster, expect);
    if (!(plan.write().orElse(null) instanceof Operation.Batch batch)) {
      return plan;
    }
    List<Operation.Change> changes = new ArrayList<>(batch.changes());
    changes.add(ReshardingEntries.createdAuto(wanted.name()));
    return new Plan(plan.verdict(), Optional.of(new Operation.Batch(batch.checks(), changes)));
  }

  /** The answer if a keyspace of that name exists. */
  private Optional<Plan> same(String name, String engine, Predicate<CreatedKeyspace> isWanted) {
    if (configured.named(name).isPresent()) {
      return Optional.of(
          Plan.impossible("keyspace %s is in memdi.keyspaces already".formatted(name)));
    }
    return present
        .named(name)
        .map(there ->
            isWanted.test(there) && there.engine().equals(engine)
                ? new Plan(
                    new Verdict.Accepted("keyspace %s exists already".formatted(name)),
                    Optional.empty())
                : Plan.impossible(
                    "keyspace %s exists already with other settings: drop it first, or choose another"
                            .formatted(name)
                        + " name"));
  }

  private static Plan onlyInMemory(String name) {
    return Plan.impossible(
        "keyspace %s can only be in memory, because no keyspace with leaders in memdi.keyspaces is on disk"
            .formatted(name));
  }

  private Plan created(CreatedKeyspace created, Optional<EvictionPolicy> policy) {
    String name = created.name();
    CreatedKeyspaces after =
        new CreatedKeyspaces(
            present.isEmpty()
                ? Long.toHexString(created.initialVoters().getFirst().id().incarnation())
                : present.origin(),
            created.end(),
            present.inOrder(),
            present.unsure());
    List<Operation.Change> changes = new ArrayList<>(withoutSettings(name));
    if (policy.isPresent()) {
      Key key = SettingEntries.keyOf(LiveSettings.evictionKey(name));
      changes.remove(new Operation.Delete(key, Condition.ALWAYS));
      changes.add(Operation.Set.of(key, SettingEntries.entry(policy.get().text()).toBytes()));
    }
    changes.add(ClusterCatalog.setIfAbsent(ClusterCatalog.keyOfKeyspace(name), created.toEntry()));
    return Plan.accepted("keyspace %s is created".formatted(name), counted(after, changes));
  }

  /**
   * Plans a leaderless keyspace. All running nodes are its initial voters: they have lost none of
   * its data, so they count in quorums at once.
   *
   * @param wanted its number is chosen here
   */
  Plan create(LeaderlessKeyspace wanted, String engine, Status.Cluster cluster) {
    String name = wanted.name();
    Optional<Plan> same =
        same(
            name,
            engine,
            there -> there.leaderless().equals(Optional.of(wanted.from(there.number()))));
    if (same.isPresent()) {
      return same.get();
    }
    if (present.next() >= END) {
      return Plan.impossible("there were too many keyspaces: the numbers are used up");
    }
    if (wanted.isOnDisk() && !configured.areOnDisk()) {
      return onlyInMemory(name);
    }
    List<CreatedKeyspace.InitialVoter> initialVoters =
        initialVoters(cluster, cluster.nodes().size());
    return initialVoters.isEmpty()
        ? Plan.impossible("no node answers")
        : created(
            new CreatedKeyspace(wanted.from(present.next()), initialVoters).withEngine(engine),
            Optional.empty());
  }

  /** A keyspace that is created again must not find settings of the one before. */
  private static List<Operation.Change> withoutSettings(String name) {
    return LiveSettings.ofKeyspace(name).stream()
        .<Operation.Change>map(
            setting -> new Operation.Delete(SettingEntries.keyOf(setting), Condition.ALWAYS))
        .toList();
  }

  /** Also drops a created keyspace whose name this node has in its configuration too. */
  Plan drop(String name) {
    Optional<CreatedKeyspace> found = present.named(name);
    if (found.isEmpty()) {
      return configured.named(name).isEmpty()
          ? Plan.notFound("there is no keyspace " + name)
          : Plan.impossible(
              "keyspace %s is in memdi.keyspaces: only keyspaces that were created at run time can"
                      .formatted(name)
                  + " be dropped");
    }
    List<Operation.Change> changes = new ArrayList<>(withoutSettings(name));
    changes.add(new Operation.Delete(ClusterCatalog.keyOfKeyspace(name), Condition.PRESENT));
    if (present.generations().containsKey(found.get().number())) {
      changes.add(Operation.Delete.of(ClusterCatalog.keyOfShards(found.get().number())));
    }
    changes.add(Operation.Delete.of(ReshardingEntries.keyOf(name)));
    for (Key key : assignmentKeys(found.get())) {
      if (found.get().leaderless().isPresent() || catalog.entries().containsKey(key)) {
        changes.add(new Operation.Delete(key, Condition.ALWAYS));
      }
    }
    return Plan.accepted("keyspace %s is dropped".formatted(name), counted(present, changes));
  }

  private List<Key> assignmentKeys(CreatedKeyspace keyspace) {
    return keyspace
        .leaderless()
        .map(LeaderlessKeyspace::id)
        .map(PartitionEntries::keysOf)
        .orElseGet(() ->
            present.shardsOf(keyspace.keyspace()).listed().stream()
                .flatMapToInt(each -> IntStream.range(each.first(), each.end()))
                .mapToObj(ClusterCatalog::keyOfShard)
                .toList());
  }

  Plan limit(String name, Quota quota) {
    if (configured.named(name).isPresent()) {
      return limited(
          name,
          quota,
          quota.equals(Quota.NONE)
              ? Operation.Delete.of(QuotaEntries.keyOf(name))
              : Operation.Set.of(QuotaEntries.keyOf(name), QuotaEntries.entry(quota).toBytes()));
    }
    Optional<CreatedKeyspace> created = present.named(name);
    if (created.flatMap(CreatedKeyspace::leaderless).isPresent()) {
      return Plan.impossible("keyspace %s has no leaders, and so no quota".formatted(name));
    }
    return created
        .map(found -> limited(name, quota, replaced(found.with(quota))))
        .orElseGet(() -> Plan.notFound("there is no keyspace " + name));
  }

  /** Data never leaves an engine by itself: it may not fit into the heap. */
  Plan changeEngine(String name, String engine) {
    CreatedKeyspace found = present.named(name).orElse(null);
    if (found == null) {
      return Plan.notFound("there is no keyspace " + name);
    }
    if (found.engine().equals(engine)) {
      String message = "keyspace %s has the engine %s already".formatted(name, engine);
      return new Plan(new Verdict.Accepted(message), Optional.empty());
    }
    if (!found.engine().equals(EngineNames.MEMORY)) {
      return Plan.impossible(
          "keyspace %s has the engine %s, which it can't leave: make a backup, drop the keyspace, and restore it with --create-keyspaces --engine %s"
              .formatted(name, found.engine(), engine));
    }
    return found.keyspace().isOnDisk()
        ? Plan.accepted(
            "keyspace %s changes to %s on each node at its next start: restart the nodes one by one"
                .formatted(name, engine),
            replaced(found.withEngine(engine)))
        : Plan.impossible(needsDisk(name, engine));
  }

  static String needsDisk(String name, String engine) {
    return "the engine %s needs the durability sync or async, and keyspace %s has memory"
        .formatted(engine, name);
  }

  private Operation.Write replaced(CreatedKeyspace changed) {
    Key key = ClusterCatalog.keyOfKeyspace(changed.name());
    return counted(
        present,
        List.of(
            new Operation.Set(key, changed.toEntry().toBytes(), Expiry.NEVER, Condition.PRESENT)));
  }

  private static Plan limited(String name, Quota quota, Operation.Write write) {
    return Plan.accepted("keyspace %s has %s".formatted(name, text(quota)), write);
  }

  private static String text(Quota quota) {
    List<String> limits = new ArrayList<>();
    if (quota.bytes() > 0) {
      limits.add(quota.bytes() + " bytes");
    }
    if (quota.keys() > 0) {
      limits.add(quota.keys() + (quota.keys() == 1 ? " key" : " keys"));
    }
    if (quota.writesPerSecond() > 0) {
      limits.add(quota.writesPerSecond() + " writes per second");
    }
    return limits.isEmpty() ? "no quota" : "a quota of " + String.join(", ", limits);
  }

  /** Makes these changes and writes the counter, unless another command has written it since. */
  private Operation.Write counted(CreatedKeyspaces after, List<Operation.Change> changes) {
    List<Operation.Change> all = new ArrayList<>(changes);
    all.add(catalog.setIfUnchanged(ClusterCatalog.KEYSPACES, after.toCounter()));
    return new Operation.Batch(List.of(), all);
  }

  /**
   * Chooses nodes in different zones, if there are enough; of each zone those with the fewest
   * replicas, and of these the first by name. Nodes that an operator empties come last.
   */
  private List<CreatedKeyspace.InitialVoter> initialVoters(Status.Cluster cluster, int expect) {
    List<Status.Member> others =
        cluster.nodes().stream()
            .filter(node -> node.holdsData() && node.reachable() && node.state().equals("up"))
            .sorted(
                Comparator.<Status.Member>comparingLong(node -> replicas(cluster, node.id()))
                    .thenComparing(Status.Member::id))
            .collect(Collectors.toCollection(ArrayList::new));
    List<String> zones = new ArrayList<>();
    List<CreatedKeyspace.InitialVoter> initialVoters = new ArrayList<>();
    while (initialVoters.size() < expect && !others.isEmpty()) {
      Status.Member next =
          Collections.min(
              others,
              Comparator.<Status.Member, Boolean>comparing(
                      node -> NodeEntries.isDraining(catalog.node(node.id().name())))
                  .thenComparingInt(node -> Collections.frequency(zones, zone(node.id()))));
      others.remove(next);
      zones.add(zone(next.id()));
      initialVoters.add(new CreatedKeyspace.InitialVoter(next.id(), next.address()));
    }
    return initialVoters;
  }

  private String zone(NodeId node) {
    return catalog.node(node.name()).field("zone");
  }

  private static long replicas(Status.Cluster cluster, NodeId node) {
    return cluster.shards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .filter(replica -> replica.node().name().equals(node.name()))
        .count();
  }
}
