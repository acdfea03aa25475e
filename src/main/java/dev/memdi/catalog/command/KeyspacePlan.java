package dev.memdi.catalog.command;

import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Quota;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.catalog.entry.QuotaEntries;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.Administration.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides how an operator's order to create or drop a keyspace changes the catalog. Each write is
 * on condition that no other keyspace was created or dropped since the catalog was read.
 */
final class KeyspacePlan {
  /** What no number of a shard may reach. */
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
   * The answer to the operator.
   *
   * @param write what has to be written first; empty if nothing changes
   */
  record Step(Verdict verdict, Optional<Operation.Write> write) {
    static Step impossible(String message) {
      return new Step(new Verdict.Impossible(message), Optional.empty());
    }

    private static Step accepted(String message, Optional<Operation.Write> write) {
      return new Step(new Verdict.Accepted(message), write);
    }
  }

  /**
   * @param wanted the numbers of its shards are chosen here
   * @param expect the number of nodes that found its shards. A majority of them is enough: the
   *     shards add the others when these return.
   */
  Step create(Keyspace wanted, Status.Cluster cluster, int expect) {
    String name = wanted.name();
    Optional<Step> same =
        same(
            name,
            there ->
                there.leaderless().isEmpty()
                    && there.keyspace().equals(wanted.from(there.number())));
    if (same.isPresent()) {
      return same.get();
    }
    int shards = configured.shards() + present.shards() + wanted.shards();
    if (shards > Keyspaces.MOST_SHARDS || present.next() + wanted.shards() > END) {
      return Step.impossible(
          "the cluster would have %d shards; the maximum is %d"
              .formatted(shards, Keyspaces.MOST_SHARDS));
    }
    if (wanted.isOnDisk() && !configured.areOnDisk()) {
      return onlyInMemory(name);
    }
    List<CreatedKeyspace.InitialVoter> initialVoters = InitialVoters.of(catalog, cluster, expect);
    int least = expect / 2 + 1;
    if (initialVoters.size() < least) {
      return Step.impossible(
          "a keyspace needs %d nodes that answer (a majority of memdi.cluster.expect), not %d"
              .formatted(least, initialVoters.size()));
    }
    return created(new CreatedKeyspace(wanted.from(present.next()), initialVoters));
  }

  /** What to answer if there is a keyspace of that name. */
  private Optional<Step> same(String name, Predicate<CreatedKeyspace> isWanted) {
    if (configured.named(name).isPresent()) {
      return Optional.of(
          Step.impossible("keyspace %s is in memdi.keyspaces already".formatted(name)));
    }
    return present
        .named(name)
        .map(there ->
            isWanted.test(there)
                ? Step.accepted("keyspace %s exists already".formatted(name), Optional.empty())
                : Step.impossible(
                    "keyspace %s exists already with other settings: drop it first, or choose another"
                            .formatted(name)
                        + " name"));
  }

  private static Step onlyInMemory(String name) {
    return Step.impossible(
        "keyspace %s can only be in memory, because no keyspace with leaders in memdi.keyspaces is on disk"
            .formatted(name));
  }

  private Step created(CreatedKeyspace created) {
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
    changes.add(
        new Operation.Set(
            ClusterCatalog.keyOfKeyspace(name),
            created.toEntry().toBytes(),
            Expiry.NEVER,
            Condition.ABSENT));
    return Step.accepted(
        "keyspace %s is created".formatted(name), Optional.of(counted(after, changes)));
  }

  /**
   * All processes that are there are founders: they have lost nothing of the keyspace, and may
   * count in quorums at once.
   *
   * @param wanted its number is chosen here
   */
  Step create(LeaderlessKeyspace wanted, Status.Cluster cluster) {
    String name = wanted.name();
    Optional<Step> same =
        same(name, there -> there.leaderless().equals(Optional.of(wanted.from(there.number()))));
    if (same.isPresent()) {
      return same.get();
    }
    if (present.next() >= END) {
      return Step.impossible("there were too many keyspaces: the numbers are used up");
    }
    if (wanted.isOnDisk() && !configured.areOnDisk()) {
      return onlyInMemory(name);
    }
    List<CreatedKeyspace.InitialVoter> initialVoters =
        InitialVoters.of(catalog, cluster, cluster.nodes().size());
    return initialVoters.isEmpty()
        ? Step.impossible("no node answers")
        : created(new CreatedKeyspace(wanted.from(present.next()), initialVoters));
  }

  /** A keyspace that is created again must not find settings of the one before. */
  private static List<Operation.Change> withoutSettings(String name) {
    return LiveSettings.ofKeyspace(name).stream()
        .<Operation.Change>map(
            setting -> new Operation.Delete(SettingEntries.keyOf(setting), Condition.ALWAYS))
        .toList();
  }

  /** Also drops a created keyspace whose name this node has in its configuration too. */
  Step drop(String name) {
    Optional<CreatedKeyspace> found = present.named(name);
    if (found.isEmpty()) {
      return configured.named(name).isEmpty()
          ? notFound(name)
          : Step.impossible(
              "keyspace %s is in memdi.keyspaces: only keyspaces that were created at run time can"
                      .formatted(name)
                  + " be dropped");
    }
    List<Operation.Change> changes = new ArrayList<>(withoutSettings(name));
    changes.add(new Operation.Delete(ClusterCatalog.keyOfKeyspace(name), Condition.PRESENT));
    for (Key seats : seatsOf(found.get())) {
      if (found.get().leaderless().isPresent() || catalog.entries().containsKey(seats)) {
        changes.add(new Operation.Delete(seats, Condition.ALWAYS));
      }
    }
    return Step.accepted(
        "keyspace %s is dropped".formatted(name), Optional.of(counted(present, changes)));
  }

  private static List<Key> seatsOf(CreatedKeyspace keyspace) {
    return keyspace
        .leaderless()
        .map(LeaderlessKeyspace::id)
        .map(PartitionEntries::keysOf)
        .orElseGet(() ->
            IntStream.range(keyspace.number(), keyspace.end())
                .mapToObj(ClusterCatalog::keyOfShard)
                .toList());
  }

  Step limit(String name, Quota quota) {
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
      return Step.impossible("keyspace %s has no leaders, and so no quota".formatted(name));
    }
    return created
        .map(found ->
            limited(
                name,
                quota,
                counted(
                    present,
                    List.of(
                        new Operation.Set(
                            ClusterCatalog.keyOfKeyspace(name),
                            found.with(quota).toEntry().toBytes(),
                            Expiry.NEVER,
                            Condition.PRESENT)))))
        .orElseGet(() -> notFound(name));
  }

  private static Step limited(String name, Quota quota, Operation.Write write) {
    return Step.accepted("keyspace %s has %s".formatted(name, text(quota)), Optional.of(write));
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

  private static Step notFound(String name) {
    return new Step(new Verdict.NotFound("there is no keyspace " + name), Optional.empty());
  }

  /** Makes these changes and writes the counter, unless somebody else has written it since. */
  private Operation.Write counted(CreatedKeyspaces after, List<Operation.Change> changes) {
    ClusterCatalog.Stored counter = catalog.entries().get(ClusterCatalog.KEYSPACES);
    List<Operation.Change> all = new ArrayList<>(changes);
    all.add(
        new Operation.Set(
            ClusterCatalog.KEYSPACES,
            after.toCounter().toBytes(),
            Expiry.NEVER,
            counter == null ? Condition.ABSENT : new Condition.AtRevision(counter.revision())));
    return new Operation.Batch(List.of(), all);
  }
}
