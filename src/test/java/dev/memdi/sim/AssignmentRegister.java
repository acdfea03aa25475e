package dev.memdi.sim;

import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Stands in for the catalog: changes the replica assignment, and notifies the nodes with a delay.
 */
final class AssignmentRegister {
  private static final int COPIES = 3;

  private final World world;
  private final RandomGenerator random;
  private final Set<String> members;
  private final Supplier<Collection<ActorRef<PartitionCommand>>> partitions;
  private PartitionAssignment assignment;
  private TargetAssignment target;

  /**
   * @param partitions the actors that run
   */
  AssignmentRegister(
      World world,
      RandomGenerator random,
      Set<String> members,
      Supplier<Collection<ActorRef<PartitionCommand>>> partitions) {
    this.world = world;
    this.random = random;
    this.members = members;
    this.partitions = partitions;
    List<String> first = List.of("n1", "n2", "n3");
    this.assignment = new PartitionAssignment(1, first, List.of());
    this.target = new TargetAssignment(first, Set.copyOf(first));
  }

  PartitionAssignment assignment() {
    return assignment;
  }

  void move(PartitionAssignment now, PartitionAssignment next) {
    world.schedule(
        Duration.ofMillis(random.nextInt(20)),
        () -> {
          if (now.epoch() == assignment.epoch()) {
            assignment =
                new PartitionAssignment(
                    assignment.epoch() + 1, next.nodes(), next.former(), next.after());
            spread();
          }
        });
  }

  /** The replicas belong elsewhere from now on. */
  void draw() {
    List<String> nodes = new ArrayList<>(members);
    while (nodes.size() > COPIES) {
      nodes.remove(random.nextInt(nodes.size()));
    }
    moveTo(nodes);
  }

  void moveTo(List<String> nodes) {
    target = new TargetAssignment(nodes, members);
    spread();
  }

  private void spread() {
    partitions.get().forEach(this::tell);
  }

  /** A node that starts gets the assignment as it is then, or a later one. */
  void tell(ActorRef<PartitionCommand> partition) {
    Partition.AssignmentChanged changed = new Partition.AssignmentChanged(assignment, target);
    world.schedule(Duration.ofMillis(random.nextInt(1_000)), () -> partition.tell(changed));
  }
}
