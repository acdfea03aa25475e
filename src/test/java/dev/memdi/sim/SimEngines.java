package dev.memdi.sim;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.engine.SimEngine;
import dev.memdi.node.parts.KeyspaceEngines;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.StoresStayIntact;
import dev.memdi.table.layered.ReplicaStores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The storage engines of a simulated cluster. Each lives on the disk of its node's journal. All
 * keyspaces use it, except the catalog and the configured ones without a log.
 */
final class SimEngines {
  /** The one delay that is not random: no message is served within a test. */
  static final Duration STALLED = Duration.ofDays(7);

  private static final Path DATA = Path.of("/data");

  /**
   * The actors that wait for the engine take up to this long for a message, even without faults.
   */
  private static final Duration USUAL_DELAY = Duration.ofMillis(2);

  /** Within this time, the replica of a failed engine has stopped, even with slow workers. */
  private static final Duration FAILURE_IS_KNOWN = Duration.ofSeconds(1);

  /** Far from the seeds of everything else, which must not change because there are engines. */
  private static final long STREAM = 0x656E67696E6573L;

  private final World world;
  private final Scenario scenario;
  private final Watchers watchers;
  private final Keyspaces keyspaces;
  private final SplittableRandom random;
  private final StoresStayIntact intact;
  private final Map<SimNode, SimEngine.Faults> faults = new HashMap<>();
  private final Map<SimNode, Map<String, Duration>> delays = new HashMap<>();
  private final Set<SimNode> switched = new HashSet<>();
  private final Set<String> damaged = new HashSet<>();
  private long failureKnownAt;

  SimEngines(World world, Scenario scenario, Watchers watchers, Keyspaces keyspaces) {
    this.world = world;
    this.scenario = scenario;
    this.watchers = watchers;
    this.keyspaces = keyspaces;
    this.random = new SplittableRandom(world.seed() ^ STREAM);
    this.intact = new StoresStayIntact(Math.min(scenario.nodes(), scenario.replicas()));
    if (scenario.hasEngines()) {
      watchers.checkAlso(intact);
    }
  }

  /** The engines for a process that starts on that machine. */
  KeyspaceEngines start(SimNode machine) {
    Optional<SimEngine> engine = hasEngine(machine) ? Optional.of(of(machine)) : Optional.empty();
    engine.ifPresent(it -> {
      it.setFaults((call, store) -> before(machine, call, store));
      machine.delayActors(actor -> delay(machine, actor));
    });
    return new KeyspaceEngines() {
      @Override
      public Optional<ReplicaStores> storesOf(String keyspace, int number) {
        return engine
            .filter(_ -> !Keyspace.isInternal(keyspace))
            .filter(_ -> keyspaces.named(keyspace).filter(known -> !known.isOnDisk()).isEmpty())
            .map(it ->
                new ReplicaStores(
                    "sim", it, "r" + number, random::nextLong, scenario.bug().flushRules()));
      }

      @Override
      public void starting(CreatedKeyspace created) {}

      @Override
      public void dropped(CreatedKeyspace created) {}
    };
  }

  SimEngine of(SimNode machine) {
    return machine.disks().at(DATA).engine();
  }

  /** Replaces the faults of a machine's engine. They outlast its restarts. */
  void setFaults(SimNode machine, SimEngine.Faults ofMachine) {
    faults.put(machine, ofMachine);
  }

  /**
   * Lets each message of some actors take up to that long.
   *
   * @param actors {@code store}, {@code flushes} or {@code transfers}
   */
  void slow(SimNode machine, String actors, Duration max) {
    delays.computeIfAbsent(machine, _ -> new HashMap<>()).put(actors, max);
  }

  /** Ends the faults and the delays of a machine. Damage stays. */
  void heal(SimNode machine) {
    faults.remove(machine);
    delays.remove(machine);
  }

  /** From now on, each read of that store reports damage. */
  void damage(String store) {
    damaged.add(store);
  }

  /** An engine is about to fail, so that its replica will restart. */
  void failing() {
    failureKnownAt = world.nanos() + FAILURE_IS_KNOWN.toNanos();
  }

  /** Whether a replica that still seems to run may be about to restart. */
  boolean haveJustFailed() {
    return world.nanos() < failureKnownAt;
  }

  /** Whether no view is open, and each node has at most one store for each of its replicas. */
  boolean areTidy() {
    return world.nodes().stream()
        .filter(machine -> scenario.hasEngines() && machine.alive())
        .allMatch(machine -> {
          List<String> stores = of(machine).names();
          List<Integer> shards = stores.stream().map(SimEngines::shardOf).distinct().toList();
          return of(machine).openViews() == 0
              && shards.size() == stores.size()
              && shards.stream()
                  .allMatch(shard -> watchers.replicaOn(shard, machine.name()).isPresent());
        });
  }

  private static int shardOf(String store) {
    return Integer.parseInt(store.substring(1, store.indexOf('.')));
  }

  private boolean hasEngine(SimNode machine) {
    return switch (scenario.tables()) {
      case IN_MEMORY -> false;
      case IN_ENGINE -> true;
      case MIXED -> !machine.name().equals("n2");
      case MOVING_TO_ENGINE -> {
        if (machine.incarnation() > 0 && random.nextBoolean() && switched.add(machine)) {
          watchers.coverage().count("changed to an engine");
        }
        yield switched.contains(machine);
      }
    };
  }

  private void before(SimNode machine, SimEngine.Call call, String store) {
    if (watchers.isChecking()) {
      return;
    }
    if (call == SimEngine.Call.OPEN && of(machine).names().contains(store)) {
      watchers.coverage().count("recovery from an engine");
    }
    // Before its first flush, a store has nothing that the log lacks. A restart replaces it.
    if (call == SimEngine.Call.DELETE && intact.needs(store) && of(machine).isMarked(store)) {
      world.fail(
          new AssertionError(
              "StoresStayIntact: %s deletes %s too early".formatted(machine, store)));
    }
    if (call == SimEngine.Call.READ && damaged.contains(store)) {
      failing();
      throw StoresStayIntact.planted(store);
    }
    faults.getOrDefault(machine, SimEngine.Faults.NONE).before(call, store);
  }

  private long delay(SimNode machine, String actor) {
    for (String kind : List.of("store", "flushes", "transfers")) {
      if (actor.startsWith(kind + "-")) {
        Duration max = delays.getOrDefault(machine, Map.of()).getOrDefault(kind, USUAL_DELAY);
        if (max.equals(STALLED)) {
          return max.toNanos();
        }
        return random.nextBoolean() ? 0 : random.nextLong(max.toNanos() + 1);
      }
    }
    return 0;
  }
}
