package dev.memdi.sim;

import dev.memdi.api.Durability;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** Injects the faults of storage engines, one after the other, until the trouble is over. */
final class EngineFaults {
  private final World world;
  private final Cluster cluster;
  private final SimEngines engines;
  private final Scenario scenario;
  private final Coverage coverage;
  private final RandomGenerator random;
  private final List<SimNode> nodes;
  private final List<SimNode> losingPower = new ArrayList<>();

  EngineFaults(World world, Cluster cluster, Scenario scenario, Coverage coverage) {
    this.world = world;
    this.cluster = cluster;
    this.engines = cluster.engines();
    this.scenario = scenario;
    this.coverage = coverage;
    this.random = world.random().split();
    this.nodes = world.nodes().subList(0, scenario.nodes());
  }

  void play() {
    world.afterEachStep(_ -> {
      while (!losingPower.isEmpty()) {
        restart(losingPower.removeLast());
      }
    });
    next();
  }

  private void next() {
    if (world.nanos() >= scenario.trouble().toNanos()) {
      return;
    }
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    switch (random.nextInt(12)) {
      case 0 -> damage(nodes.getFirst()); // the node whose log rots: a majority keeps its data
      case 1 -> fail(node, SimEngine.Call.READ, 0.05);
      case 2 -> fail(node, SimEngine.Call.WRITE, 0.1);
      case 3 -> fail(node, SimEngine.Call.SYNC, 0.5);
      case 4 -> fail(node, random.nextBoolean() ? SimEngine.Call.OPEN : SimEngine.Call.DELETE, 1);
      case 5 -> engines.slow(node, "store", Duration.ofMillis(20));
      case 6 -> engines.slow(node, "flushes", Duration.ofMillis(800));
      case 7 -> engines.slow(node, "transfers", Duration.ofMillis(300));
      default -> cutPowerInWrite(node);
    }
    world.schedule(
        Duration.ofMillis(200 + random.nextInt(1_500)),
        () -> {
          engines.heal(node);
          next();
        });
  }

  /** With {@code async}, a replica that restarts is like a node that crashes. */
  private void fail(SimNode node, SimEngine.Call failing, double chance) {
    engines.setFaults(
        node,
        (call, store) -> {
          if (call == failing && random.nextDouble() < chance && mayRestart(node)) {
            coverage.count("engine fails to " + call.name().toLowerCase(Locale.ROOT));
            engines.failing();
            throw EngineException.failure("planted failure in " + store, null);
          }
        });
  }

  private boolean mayRestart(SimNode node) {
    return !scenario.needsMemory() || cluster.mayDie(node);
  }

  /** The node dies in the middle of a flush, or while it fills a store. */
  private void cutPowerInWrite(SimNode node) {
    engines.setFaults(
        node,
        (call, store) -> {
          boolean writes = call == SimEngine.Call.WRITE || call == SimEngine.Call.SYNC;
          if (writes && random.nextInt(10) == 0 && cluster.mayDie(node)) {
            coverage.count("power cut in a write");
            engines.heal(node);
            losingPower.add(node);
            throw EngineException.failure("the power is cut", null);
          }
        });
  }

  private void damage(SimNode node) {
    List<String> stores = engines.of(node).names();
    if (node.alive() && !stores.isEmpty() && cluster.mayDie(node)) {
      engines.damage(stores.get(random.nextInt(stores.size())));
      if (scenario.has(Durability.ASYNC) || random.nextBoolean()) {
        restart(node); // with async, it must be found while the others have all entries
      }
    }
  }

  private void restart(SimNode node) {
    node.kill();
    world.schedule(
        Duration.ofMillis(20 + random.nextInt(500)),
        () -> {
          if (!node.alive()) {
            cluster.start(node);
          }
        });
  }
}
