package dev.memdi.sim;

import dev.memdi.api.Sickness;
import dev.memdi.sim.disk.ActiveDiskFaults;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/** Makes nodes sick, and lets nodes believe in false verdicts. */
final class SickNodes {
  /** So little that a few writes keep a disk busy. */
  private static final long BANDWIDTH = 200_000;

  private static final Duration PAUSED = Duration.ofMillis(300);
  private static final Duration RUNNING = Duration.ofMillis(200);

  private final World world;
  private final Cluster cluster;
  private final RandomGenerator random;

  SickNodes(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().split();
    cluster.judgeHealth();
  }

  /** Gives all disks the bandwidth of which a slow one has a tenth. */
  void limitBandwidth() {
    world.nodes().forEach(node -> node.disks().troubles().bandwidth(BANDWIDTH));
  }

  Disturbance inflict(SimNode node, Sickness sickness) {
    ActiveDiskFaults disk = node.disks().troubles();
    return switch (sickness) {
      case HUNG_DISK -> {
        disk.hang(true);
        yield () -> disk.hang(false);
      }
      case SLOW_DISK -> {
        disk.bandwidth(BANDWIDTH / 10);
        yield () -> disk.bandwidth(BANDWIDTH);
      }
      case STARVED -> {
        AtomicBoolean isOver = new AtomicBoolean();
        cluster.links().starves(node, true);
        starve(node, isOver);
        yield () -> {
          isOver.set(true);
          cluster.links().starves(node, false);
        };
      }
    };
  }

  private void starve(SimNode node, AtomicBoolean isOver) {
    if (!isOver.get()) {
      node.pause();
      world.schedule(PAUSED, node::resume);
      world.schedule(PAUSED.plus(RUNNING), () -> starve(node, isOver));
    }
  }

  /** For that long, any nodes fall sick, and each node believes at times in any verdicts. */
  void play(Duration trouble) {
    long end = world.nanos() + trouble.toNanos();
    sicken(end);
    world.nodes().forEach(node -> mislead(node, end));
  }

  private void sicken(long end) {
    long lasting = Math.min(random.nextLong(Duration.ofSeconds(8).toNanos()), end - world.nanos());
    if (lasting > 0) {
      SimNode node = world.nodes().get(random.nextInt(world.nodes().size()));
      world.schedule(Duration.ofNanos(lasting), inflict(node, anySickness())::heal);
      world.schedule(Duration.ofMillis(random.nextInt(15_000)), () -> sicken(end));
    }
  }

  private void mislead(SimNode observer, long end) {
    Map<String, Sickness> claims = new TreeMap<>();
    if (world.nanos() < end) {
      world.nodes().stream()
          .filter(_ -> random.nextInt(3) == 0)
          .forEach(node -> claims.put(node.name(), anySickness()));
      world.schedule(Duration.ofMillis(random.nextInt(2_000)), () -> mislead(observer, end));
    }
    cluster.claimSick(observer, claims);
  }

  private Sickness anySickness() {
    return Sickness.values()[random.nextInt(Sickness.values().length)];
  }
}
