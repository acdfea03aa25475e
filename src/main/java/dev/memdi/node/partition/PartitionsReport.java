package dev.memdi.node.partition;

import dev.memdi.admin.LeaderlessReport;
import dev.memdi.api.Ack;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.durable.LogHealth;
import dev.memdi.durable.disk.RecoveryProgress.Phase;
import dev.memdi.durable.disk.RecoveryProgress.Step;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.store.capacity.DataMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Collects what this node's partitions of one leaderless keyspace report. Thread-safe. */
final class PartitionsReport implements LeaderlessReport {
  /** One partition. Its actor writes it. */
  final class Part implements VersionTable.Listener {
    private final int number;
    private final LogHealth log;
    private final DataMemory.Share share;
    private volatile Predicate<String> assignment = _ -> true;
    private volatile ReadQuorum quorum = ReadQuorum.NONE;

    private Part(int number, Clock clock) {
      this.number = number;
      this.log = new LogHealth(clock::nanos);
      this.share = memory.share(number);
      limit();
    }

    LogHealth log() {
      return log;
    }

    @Override
    public void changed(long keys, long bytes, long heap) {
      sizes.changed(keys, bytes);
      share.changed(heap);
    }

    @Override
    public void ttlsChanged(long keys) {
      sizes.ttlsChanged(keys);
    }

    Room room() {
      return memory.room(number);
    }

    /** Sets the assigned nodes. */
    void assigned(List<String> nodes) {
      assignment = nodes::contains;
      limit();
    }

    void quorumChanged(ReadQuorum now) {
      if (!quorum.equals(now)) {
        quorum = now;
        limit();
      }
    }

    /** A node without a replica keeps writes itself while it reaches no node with one. */
    private void limit() {
      share.heldBy(assignment.test(self) || quorum.others().isEmpty(), assignment);
    }

    private boolean hasStarted() {
      return quorum.replicaCount() > 0 && quorum.replicaCount() < Integer.MAX_VALUE;
    }

    /**
     * How many replicas can take part in a request. An idle partition may not know that another
     * replica is complete by now. So it counts all, and each replica judges itself.
     */
    private long usable(Predicate<String> answers) {
      List<String> complete = quorum.others().stream().filter(answers).toList();
      if (!quorum.complete() && (assignment.test(self) || complete.isEmpty())) {
        return complete.size();
      }
      return view.nodes().stream()
          .filter(node -> node.reachable() || complete.contains(node.id().name()) || isSelf(node))
          .map(node -> node.id().name())
          .filter(assignment.and(answers))
          .distinct()
          .count();
    }
  }

  final PartitionSizes sizes = new PartitionSizes();
  private final String self;
  private final DataMemory memory;
  private final List<Part> parts;
  private final Supplier<Keyspace> keyspace;
  private volatile ClusterView view = ClusterView.EMPTY;

  /**
   * @param keyspace with its present name and defaults
   */
  PartitionsReport(String self, Supplier<Keyspace> keyspace, DataMemory memory, Clock clock) {
    this.self = self;
    this.keyspace = keyspace;
    this.memory = memory;
    int first = keyspace.get().first();
    this.parts =
        IntStream.range(0, LeaderlessKeyspace.PARTITIONS)
            .mapToObj(i -> new Part(first + i, clock))
            .toList();
  }

  Part part(int partition) {
    return parts.get(partition);
  }

  void viewChanged(ClusterView changed) {
    view = changed;
  }

  private boolean isSelf(ClusterView.Node node) {
    return node.id().name().equals(self);
  }

  @Override
  public String keyspace() {
    return keyspace.get().name();
  }

  @Override
  public List<Integer> partitions() {
    return parts.stream().map(part -> part.number).toList();
  }

  @Override
  public long withTtl() {
    return sizes.withTtl();
  }

  @Override
  public boolean isSpread() {
    return parts.stream().anyMatch(part -> part.quorum.replicaCount() < view.nodes().size());
  }

  @Override
  public Optional<String> progress() {
    return Step.slowest(
        parts.stream()
            .flatMap(part -> part.log.recovery().stream())
            .filter(step -> step.phase() != Phase.OPENING) // it may wait for the node to join
            .map(step -> new Step("keyspace " + keyspace(), step.phase(), step.percent()))
            .toList());
  }

  @Override
  public boolean takesWrites() {
    return !view.nodes().isEmpty() && parts.stream().allMatch(Part::hasStarted);
  }

  @Override
  public List<Finding> findings(Predicate<String> answers) {
    Keyspace now = keyspace.get();
    List<Finding> findings = new ArrayList<>();
    for (Part part : parts) {
      part.log.failure(List.of(now.name())).ifPresent(findings::add);
    }
    quarantine(now.name()).ifPresent(findings::add);
    boolean needsAll = now.ack() == Ack.ALL || now.read() == Consistency.ALL;
    if (!parts.stream().allMatch(Part::hasStarted)) {
      findings.add(noQuorum(now, "keyspace %s has not started yet"));
    } else if (parts.stream().anyMatch(part -> part.usable(answers) < part.quorum.size())) {
      findings.add(noQuorum(now, "keyspace %s has no quorum"));
    } else if (needsAll
        && parts.stream().anyMatch(part -> part.usable(answers) < part.quorum.replicaCount())) {
      findings.add(noQuorum(now, "keyspace %s lacks a replica, but its ack or read is all"));
    }
    return findings;
  }

  private Optional<Finding> quarantine(String name) {
    return parts.stream()
        .flatMap(part -> part.log.quarantine().stream())
        .findFirst()
        .map(place ->
            new Finding(
                Finding.Kind.UNUSED_DATA,
                ("keyspace %s has damaged logs in quarantine, such as %s. If they stay, they may"
                        + " have writes that all replicas lack: inspect them, then move them away")
                    .formatted(name, place)));
  }

  private static Finding noQuorum(Keyspace keyspace, String text) {
    return new Finding(
        Finding.Kind.NO_QUORUM, text.formatted(keyspace.name()), List.of(keyspace.name()));
  }
}
