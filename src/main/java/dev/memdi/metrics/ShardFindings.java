package dev.memdi.metrics;

import dev.memdi.admin.LeaderlessReport;
import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Status;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.durable.disk.RecoveryProgress.Phase;
import dev.memdi.durable.disk.RecoveryProgress.Step;
import dev.memdi.store.capacity.DataMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects the problems of a node's replicas at one moment. */
final class ShardFindings {
  /** A batch holds its locks for milliseconds, and a new coordinator drops them within seconds. */
  private static final Duration LONG_LOCK = Duration.ofSeconds(10);

  private final String self;
  private final DataMemory memory;
  private final List<Finding> findings = new ArrayList<>();
  private final Lack heap = new Lack(Room.FULL);
  private final Lack disk = new Lack(Room.DISK_FULL);

  ShardFindings(String self, DataMemory memory) {
    this.self = self;
    this.memory = memory;
  }

  void add(Keyspace keyspace, ReplicaBoard replica) {
    String name = keyspace.name();
    addFaults(replica);
    if (replica.faults().leaderMissing().isPresent() || replica.faults().hasLostMajority()) {
      add(Finding.Kind.NO_LEADER, "a shard has had no leader for long", name);
    }
    boolean leads = replica.role() == Status.Role.LEADER;
    if (leads && replica.isReplaying()) {
      add(Finding.Kind.REPLAYING, "a leader is still replaying its log", name);
    }
    if (leads && replica.lockStandstill().compareTo(LONG_LOCK) > 0) {
      add(
          Finding.Kind.LOCK_HELD,
          ("a transaction has locked keys for over %d seconds; it needs shard %d, so give that a"
                  + " leader, or else restart its leader's node")
              .formatted(LONG_LOCK.toSeconds(), replica.lockHome(keyspace)),
          name);
    }
    if (leads && replica.isOverQuota()) {
      add(
          Finding.Kind.QUOTA_FULL,
          "keyspace %s has reached its quota; delete keys, or raise it with memdi keyspace quota"
              .formatted(name),
          name);
    }
    addShortage(name, replica.shard());
  }

  /** Leaves out the phases that the creation or the move of a replica has too. */
  void addStart(List<Step> steps) {
    Set<Phase> routine = Set.of(Phase.OPENING, Phase.RECEIVING);
    Step.slowest(steps.stream().filter(step -> !routine.contains(step.phase())).toList())
        .ifPresent(text -> findings.add(new Finding(Finding.Kind.REPLAYING, text)));
  }

  /** Clients don't need the catalog, but its log shares their disk. */
  void addCatalog(ReplicaBoard replica) {
    addFaults(replica);
    if (replica.faults().leaderMissing().isPresent()) {
      findings.add(
          new Finding(
              Finding.Kind.NO_CATALOG,
              "the catalog has no leader, so settings, moves and keyspaces can't change"));
    }
  }

  /** The other replicas carry on, so these alone make no request fail. */
  void addFaults(ReplicaBoard replica) {
    replica.log().failure(List.of()).ifPresent(findings::add);
    if (replica.faults().failure().isPresent()) {
      findings.add(
          new Finding(Finding.Kind.REPLICA_FAILED, "a replica has failed; restart the node"));
    }
  }

  void add(LeaderlessReport keyspace) {
    findings.addAll(keyspace.findings(_ -> true));
    keyspace.partitions().forEach(partition -> addShortage(keyspace.keyspace(), partition));
  }

  private void addShortage(String keyspace, int shard) {
    heap.add(keyspace, shard);
    disk.add(keyspace, shard);
  }

  private void add(Finding.Kind kind, String text, String keyspace) {
    findings.add(new Finding(kind, text, List.of(keyspace)));
  }

  List<Finding> all() {
    heap.report(
        Finding.Kind.MEMORY_FULL, "memory is full on %s, so writes that add data are refused");
    disk.report(
        Finding.Kind.DISK_FULL,
        "the disk is full on %s, so writes that add data are refused; add disk space, or with"
            + " a storage engine delete keys or add a node");
    return findings;
  }

  /** The nodes that lack one kind of capacity, and the keyspaces that they limit. */
  private final class Lack {
    private final Room lack;
    private final SortedSet<String> nodes = new TreeSet<>();
    private final SortedSet<String> keyspaces = new TreeSet<>();

    Lack(Room lack) {
      this.lack = lack;
    }

    void add(String keyspace, int shard) {
      List<String> full = new ArrayList<>(memory.nodesThatLack(lack, shard));
      if (memory.lacksHere(lack, shard)) {
        full.add(self);
      }
      if (!full.isEmpty()) {
        nodes.addAll(full);
        keyspaces.add(keyspace);
      }
    }

    void report(Finding.Kind kind, String text) {
      if (!nodes.isEmpty()) {
        findings.add(
            new Finding(
                kind, text.replace("%s", String.join(", ", nodes)), List.copyOf(keyspaces)));
      }
    }
  }
}
