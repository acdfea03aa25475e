package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterOperation;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes crash, restart and get partitioned while operators send commands to all of them. */
class CatalogSimulationTest {
  private static final Duration TROUBLE = Duration.ofSeconds(30);
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final Duration LOOK = Duration.ofMillis(100);

  /** The operation that any node has had at each revision. */
  private final TreeMap<Long, ClusterOperation> seen = new TreeMap<>();

  /** The commands that were sent, each with the process that must record it. */
  private final TreeMap<String, Cluster.Life> commands = new TreeMap<>();

  static LongStream seeds() {
    return Seeds.fixed(1, 4, 12);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void cachedCatalogsAgreeAndEveryCommandIsRecordedOnce(long seed) {
    Scenario scenario = Scenario.threeNodes().onDisk();
    try (World world = new World(seed, RunTrace.ofHash())) {
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers, true);
      cluster.remind();
      look(world, cluster);
      Nemesis nemesis = new Nemesis(world, cluster::start).mayCrash(cluster::mayDie);
      nemesis.play(
          FaultScript.draw(
              FaultPlan.of(TROUBLE)
                  .without(FaultKind.CLOCK_STEP)
                  .clockRateBound(Scenario.DRIFT)
                  .lasting(Duration.ofMillis(10), Duration.ofSeconds(15)),
              world.nodes().stream().map(SimNode::name).toList(),
              world.random().split()));
      sendCommands(world, cluster);
      world.run(TROUBLE);
      nemesis.heal();
      world.network().heal();

      assertThat(world.runUntil(() -> isRight(cluster), WITHIN))
          .as("%s%n%s%ncommands %s", cachedCatalogs(cluster), cluster.describe(), commands.keySet())
          .isTrue();
    }
  }

  private void sendCommands(World world, Cluster cluster) {
    world.schedule(
        Duration.ofMillis(1 + world.random().nextInt(500)),
        () -> {
          if (world.nanos() < TROUBLE.toNanos()) {
            List<Cluster.Life> lives = List.copyOf(cluster.lives());
            if (!lives.isEmpty()) {
              Cluster.Life life = lives.get(world.random().nextInt(lives.size()));
              String command = "order " + commands.size();
              commands.put(command, life);
              life.catalog()
                  .orElseThrow()
                  .writer()
                  .tell(new CatalogWriter.RecordOperation("", command, ""));
            }
            sendCommands(world, cluster);
          }
        });
  }

  /** Cached catalogs may differ in age, but never contradict each other. */
  private void look(World world, Cluster cluster) {
    world.schedule(
        LOOK,
        () -> {
          cachedCatalogs(cluster).stream()
              .flatMap(copy -> copy.operations(0).stream())
              .forEach(operation -> {
                ClusterOperation before = seen.putIfAbsent(operation.revision().index(), operation);
                if (before != null && !before.equals(operation)) {
                  world.fail(new AssertionError(before + " has become " + operation));
                }
              });
          look(world, cluster);
        });
  }

  private static List<ClusterCatalog> cachedCatalogs(Cluster cluster) {
    return cluster.lives().stream()
        .map(life -> life.catalog().orElseThrow().cached().get())
        .toList();
  }

  private boolean isRight(Cluster cluster) {
    return cluster.lives().size() == 3
        && cachedCatalogs(cluster).stream().allMatch(copy -> isRight(copy, cluster));
  }

  /**
   * Whether the catalog lists the current process of each node, and has each command of a running
   * process exactly once.
   */
  private boolean isRight(ClusterCatalog copy, Cluster cluster) {
    List<String> recorded = new ArrayList<>();
    TreeSet<String> joined = new TreeSet<>();
    for (ClusterOperation operation : copy.operations(0)) {
      if (operation.action().startsWith("order")) {
        recorded.add(operation.action());
      } else if (operation.action().equals("join")) {
        joined.add(operation.target());
      }
    }
    assertThat(recorded).doesNotHaveDuplicates();
    return joined.size() == 3
        && cluster.lives().stream().allMatch(life -> copy.has(life.id()))
        && commands.entrySet().stream()
            .filter(command -> isAlive(command.getValue(), cluster))
            .allMatch(command -> recorded.contains(command.getKey()));
  }

  private static boolean isAlive(Cluster.Life life, Cluster cluster) {
    return cluster.life(life.machine()).equals(Optional.of(life));
  }
}
