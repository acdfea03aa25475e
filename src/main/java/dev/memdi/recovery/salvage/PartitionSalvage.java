package dev.memdi.recovery.salvage;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.leaderless.log.PartitionReplay;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.log.StoredPartition;
import dev.memdi.recovery.salvage.Survivors.StoredKeyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Merges all replicas that are left of one leaderless partition. It holds two at a time. */
final class PartitionSalvage extends ReplicaAttempts.Candidates<PartitionSalvage.Replica> {

  /**
   * @param isWhole whether its log has no damage, and the partition belongs on its node
   */
  record Replica(Survivors.Node node, ReadOnlyLogs.Copy copy, boolean isWhole)
      implements ReplicaAttempts.Candidate {}

  private final StoredKeyspace keyspace;
  private final LeaderlessKeyspace leaderless;
  private final SalvageOutput out;
  private final List<String> assigned;
  final String name;

  PartitionSalvage(Survivors survivors, StoredKeyspace keyspace, int partition, SalvageOutput out)
      throws IOException {
    this.keyspace = keyspace;
    this.leaderless = keyspace.leaderless().orElseThrow();
    this.out = out;
    this.name = "partition %d of %s".formatted(partition, keyspace.name());
    CatalogEntry entry =
        survivors.catalog().entry(PartitionEntries.keyOf(leaderless.id(), partition));
    this.assigned = PartitionEntries.assigned(entry);
    for (Survivors.Node node : survivors.nodes()) {
      boolean belongs =
          assigned.isEmpty()
              || assigned.contains(node.name())
              || PartitionEntries.former(entry).contains(node.name());
      String log = PartitionStorage.logName(node.name(), leaderless.id(), partition);
      for (ReadOnlyLogs.Copy copy : node.logs().copiesOf(log)) {
        ReadOnlyLogs.Contents<StoredPartition> read = copy.read(PartitionReplay.FORMAT);
        read.damage().ifPresent(why -> flaws.add(node.place() + ": " + why));
        if (read.recovered().state().hasBegun()) {
          replicas.add(new Replica(node, copy, belongs && read.damage().isEmpty()));
        }
      }
    }
  }

  /** Whether no replica is left that has no damage. */
  @Override
  boolean isLost() {
    return replicas.stream().noneMatch(Replica::isWhole);
  }

  List<String> flaws() {
    return flaws.isEmpty() && isLost() && !assigned.isEmpty()
        ? List.of("it belongs on " + String.join(", ", assigned))
        : List.copyOf(flaws);
  }

  /** Passes on the merged keys, and returns their number. */
  long salvage(int number, long nowMillis) throws IOException {
    List<Replica> all = List.copyOf(replicas);
    ReplicaAttempts attempts = new ReplicaAttempts(out, number);
    var _ =
        attempts.run(
            this,
            first ->
                merge(first, all.subList(all.indexOf(first) + 1, all.size()), attempts, nowMillis));
    return out.endShard();
  }

  private void merge(Replica first, List<Replica> others, ReplicaAttempts to, long nowMillis)
      throws IOException {
    try (Survivors.Copies copies = first.node.stores().of(keyspace)) {
      PartitionReplay merged = load(first, copies);
      List<Replica> unmerged = new ArrayList<>();
      List<String> reasons = new ArrayList<>();
      for (Replica other : others) {
        try (Survivors.Copies its = other.node.stores().of(keyspace)) {
          merged.merge(load(other, its), progress(other));
        } catch (RuntimeException e) {
          unmerged.add(other);
          reasons.add(other.node.place() + ": " + ReplicaAttempts.damageIn(e));
        }
      }
      export(merged, to, nowMillis);
      // Only now is it certain that the first replica has not caused these failures.
      replicas.removeAll(unmerged);
      flaws.addAll(reasons);
    }
  }

  private PartitionReplay load(Replica replica, Survivors.Copies copies) {
    var log = replica.copy.read(PartitionReplay.FORMAT).recovered();
    return new PartitionReplay(log, copies.stores(), progress(replica));
  }

  private Runnable progress(Replica replica) {
    String work = "%s: merging the replica in %s".formatted(name, replica.node.place());
    return () -> out.progress(work);
  }

  private void export(PartitionReplay merged, ReplicaAttempts to, long nowMillis)
      throws IOException {
    to.begin(0);
    PartitionSnapshot keys = merged.snapshot(nowMillis, leaderless.siblings().shown());
    try {
      PartitionSnapshot.Page page;
      do {
        page = keys.next();
        if (!page.entries().isEmpty()) {
          to.page(page.entries(), page.collections());
        }
      } while (!page.last());
    } finally {
      keys.release();
    }
  }
}
