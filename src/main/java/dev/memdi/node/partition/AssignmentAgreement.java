package dev.memdi.node.partition;

import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.catalog.CatalogFollower;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.RendezvousHashing;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps the replica assignments of a keyspace's partitions in the catalog, and passes changes on to
 * this node's partitions.
 *
 * <p>It starts from the catalog as it is after this node's start. So a restarted node never uses an
 * older assignment than before.
 */
final class AssignmentAgreement extends TimedActor<AssignmentAgreement.Command> {
  sealed interface Command {}

  private record CatalogChanged(ClusterCatalog catalog) implements Command {}

  /** A partition requests the next assignment. */
  record Move(int partition, PartitionAssignment now, PartitionAssignment next)
      implements Command {}

  private record Answered(Key key) implements Command {}

  private record TryAgain() implements Command {}

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final LeaderlessKeyspace keyspace;
  private final int expect;
  private final List<ActorRef<PartitionCommand>> partitions;
  private final Router router;
  private final Set<Key> inProgress = new HashSet<>();
  private ClusterCatalog catalog = ClusterCatalog.NONE;

  private AssignmentAgreement(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LeaderlessKeyspace keyspace,
      int expect,
      List<ActorRef<PartitionCommand>> partitions,
      Router router) {
    super(context, timers);
    this.keyspace = keyspace;
    this.expect = expect;
    this.partitions = List.copyOf(partitions);
    this.router = router;
    context.spawn(
        CatalogFollower.create(
            router, Optional.empty(), changed -> tellSelf(new CatalogChanged(changed))),
        "catalog-follower");
  }

  /**
   * @param expect how many nodes there must be before the first assignment is chosen
   * @param partitions those of this node, in order
   * @param router of the catalog's keyspace
   */
  static Behavior<Command> create(
      LeaderlessKeyspace keyspace,
      int expect,
      List<ActorRef<PartitionCommand>> partitions,
      Router router) {
    return TimedActor.setup((context, timers) ->
        new AssignmentAgreement(context, timers, keyspace, expect, partitions, router));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case CatalogChanged(ClusterCatalog changed) -> {
        catalog = changed;
        tellPartitions();
      }
      case Move move -> move(move);
      case Answered(Key key) -> inProgress.remove(key);
      case TryAgain _ -> tellPartitions();
    }
    return this;
  }

  /** The nodes that each partition should have. */
  static List<List<String>> targets(LeaderlessKeyspace keyspace, ClusterCatalog catalog) {
    Set<String> members = catalog.holders();
    Set<String> lasting = new TreeSet<>(members);
    lasting.removeAll(catalog.draining());
    return RendezvousHashing.of(
        keyspace.id(),
        LeaderlessKeyspace.PARTITIONS,
        keyspace.copies(),
        lasting.size() < keyspace.copies() ? members : lasting,
        catalog.zones());
  }

  private void tellPartitions() {
    Set<String> members = catalog.holders();
    List<List<String>> targets = targets(keyspace, catalog);
    if (catalog.ageOf(key(0)) == 0) {
      begin(targets);
      return;
    }
    Map<String, String> zones = catalog.zones();
    for (int i = 0; i < partitions.size(); i++) {
      CatalogEntry entry = catalog.entry(key(i));
      PartitionAssignment assignment =
          new PartitionAssignment(
              catalog.ageOf(key(i)),
              PartitionEntries.assigned(entry),
              PartitionEntries.former(entry),
              PartitionEntries.after(entry));
      partitions
          .get(i)
          .tell(
              new Partition.AssignmentChanged(
                  assignment, new TargetAssignment(targets.get(i), members, zones)));
    }
  }

  private Key key(int partition) {
    return PartitionEntries.keyOf(keyspace.id(), partition);
  }

  /** Chooses the first assignment, unless another node does. */
  private void begin(List<List<String>> targets) {
    if (catalog.size() < expect || !isThere() || !inProgress.add(key(0))) {
      return;
    }
    List<Operation.Change> changes = new ArrayList<>();
    for (int i = 0; i < partitions.size(); i++) {
      CatalogEntry entry =
          PartitionEntries.with(CatalogEntry.EMPTY, targets.get(i), List.of(), Map.of());
      changes.add(Operation.Set.of(key(i), entry.toBytes()));
    }
    write(
        key(0),
        new Operation.Batch(
            List.of(new Operation.Check(key(0), Condition.ABSENT), stillThere()), changes));
    timers.startSingleTimer(TryAgain.class, new TryAgain(), PAUSE);
  }

  /** Whether the keyspace is not one that was created and dropped. */
  private boolean isThere() {
    return !keyspace.isCreated() || catalog.keyspaces().lists(keyspace.view().first());
  }

  /** Without this check, a dropped keyspace could get an assignment again. */
  private Operation.Check stillThere() {
    Key key = ClusterCatalog.keyOfKeyspace(keyspace.name());
    return new Operation.Check(key, catalog.unchanged(key));
  }

  private void move(Move move) {
    Key key = key(move.partition());
    if (catalog.ageOf(key) == move.now().epoch() && inProgress.add(key)) {
      CatalogEntry entry =
          PartitionEntries.with(
              catalog.entry(key), move.next().nodes(), move.next().former(), move.next().after());
      write(key, catalog.setIfUnchanged(key, entry));
    }
  }

  /** Ignores the outcome: the requester sees it in the catalog, or asks again. */
  private void write(Key key, Operation write) {
    router.submit(ClusterCatalog.request(write), _ -> tellSelf(new Answered(key)));
  }
}
