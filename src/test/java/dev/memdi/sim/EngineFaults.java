package dev.memdi.sim;

import dev.memdi.api.Durability;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.SimEngine;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** Injects the faults of storage engines, one after the other, until the trouble is over. */
final class EngineFaults {
  private static final List<SimEngine.Call> RARE_CALLS =
      List.of(SimEngine.Call.OPEN, SimEngine.Call.VIEW, SimEngine.Call.DELETE);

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
    if (isOver()) {
      return;
    }
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    switch (random.nextInt(12)) {
      case 0 -> damage(nodes.getFirst()); // the node whose log rots: a majority keeps its data
      case 1 -> fail(node, SimEngine.Call.READ, 0.05);
      case 2 -> fail(node, SimEngine.Call.WRITE, 0.1);
      case 3 -> fail(node, SimEngine.Call.SYNC, 0.5);
      case 4 -> fail(node, RARE_CALLS.get(random.nextInt(RARE_CALLS.size())), 1);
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
          if (writes && !isOver() && random.nextInt(10) == 0 && cluster.mayDie(node)) {
            coverage.count(
                engines.of(node).isMarked(store)
                    ? "power cut in a flush"
                    : "power cut in a new store");
            engines.heal(node);
            losingPower.add(node);
            throw EngineException.failure("the power is cut", null);
          }
        });
  }

  /** Watches for transfers, since random faults would rarely hit their few milliseconds. */
  Invariant transfers() {
    return new Invariant() {
      @Override
      public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas all) {
        for (Effect effect : step.now()) {
          if (effect instanceof Effect.InstallSnapshot) {
            installs(world.node(before.self().name()));
          } else if (effect instanceof Effect.KeepChunk && random.nextInt(40) == 0) {
            cutPowerInWrite(world.node(before.self().name()));
          }
        }
      }
    };
  }

  /** May cut the power at about the time when the leader's snapshot replaces a store. */
  private void installs(SimNode node) {
    boolean inMemory = engines.of(node).names().isEmpty();
    coverage.count(inMemory ? "transfer into memory" : "transfer into an engine");
    if (!isOver() && random.nextInt(3) == 0) {
      world.schedule(
          Duration.ofNanos(random.nextLong(8_000_000)),
          () -> {
            if (node.alive() && cluster.mayDie(node)) {
              coverage.count("power cut after a transfer");
              restart(node);
            }
          });
    }
  }

  private boolean isOver() {
    return world.nanos() >= scenario.trouble().toNanos();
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
