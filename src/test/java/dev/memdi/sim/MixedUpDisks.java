package dev.memdi.sim;

import dev.memdi.cluster.admission.Identity;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;

/**
 * An operator who starts nodes with wrong directories during other faults: with an older copy, with
 * another node's directory, or with a copy on a spare machine. Later the operator corrects the
 * mistake.
 *
 * <p>A copy is used only when all other nodes have recorded a later version. Before that, no node
 * could detect it.
 */
final class MixedUpDisks {
  private final World world;
  private final Cluster cluster;
  private final SimDirectories directories;
  private final Coverage coverage;
  private final List<SimNode> nodes;
  private final SimNode spare;
  private final long until;
  private boolean isMistaken;

  MixedUpDisks(
      World world,
      Cluster cluster,
      SimDirectories directories,
      Coverage coverage,
      Duration trouble) {
    this.world = world;
    this.cluster = cluster;
    this.directories = directories;
    this.coverage = coverage;
    this.nodes = List.copyOf(world.nodes());
    this.spare = cluster.addMachine("spare");
    this.until = world.nanos() + trouble.toNanos();
  }

  /** Whether all directories are where they belong, and stay there. */
  boolean isOver() {
    return !isMistaken && world.nanos() >= until;
  }

  void play() {
    SimNode node = nodes.get(world.random().nextInt(nodes.size()));
    SimDirectories.Image copy = directories.copy(node);
    Identity copied = directories.identity(node);
    later(() -> whenOutdated(node, copy, copied));
  }

  private void later(Runnable step) {
    world.schedule(Duration.ofMillis(100 + world.random().nextInt(2_500)), step);
  }

  private void whenOutdated(SimNode node, SimDirectories.Image copy, Identity copied) {
    if (world.nanos() >= until) {
      return;
    }
    if (!nodes.stream().allMatch(other -> other == node || knowsLater(other, copied))) {
      later(() -> whenOutdated(node, copy, copied));
      return;
    }
    isMistaken = true;
    switch (world.random().nextInt(3)) {
      case 0 -> replace(node, copy, "older disk");
      case 1 ->
          replace(
              node, directories.copy(nodes.get((node.index() + 1) % nodes.size())), "swapped disk");
      default -> duplicate(node, copy);
    }
  }

  private boolean knowsLater(SimNode witness, Identity copied) {
    return directories.identity(witness).known().stream()
        .anyMatch(known ->
            known.directory().equals(copied.directory())
                && known.version().compareTo(copied.version()) > 0);
  }

  private void replace(SimNode node, SimDirectories.Image wrong, String fault) {
    end(node);
    SimDirectories.Image right = directories.copy(node);
    directories.restore(node, wrong);
    cluster.start(node);
    later(() -> {
      directories.refusal(node).ifPresent(_ -> coverage.count(fault + " refused"));
      end(node);
      directories.restore(node, right);
      cluster.start(node);
      next();
    });
  }

  private void duplicate(SimNode node, SimDirectories.Image copy) {
    directories.options(spare.name()).node = node.name();
    directories.restore(spare, copy);
    cluster.start(spare);
    later(() -> {
      directories.refusal(spare).ifPresent(_ -> coverage.count("copied disk refused"));
      end(spare);
      cluster.leave(spare);
      next();
    });
  }

  private void next() {
    isMistaken = false;
    play();
  }

  private static void end(SimNode machine) {
    if (machine.alive()) {
      machine.kill();
    }
  }
}
