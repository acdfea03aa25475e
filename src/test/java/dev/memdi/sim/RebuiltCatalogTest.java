package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.rebuild.GenerationRules;
import dev.memdi.catalog.rebuild.Generations;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.testing.PlantedBug;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two of three disks with the catalog are lost, and it is rebuilt. Then the lost disks come back:
 * they are a majority of the earlier catalog's voters.
 */
class RebuiltCatalogTest {
  private static final Scenario SCENARIO =
      Scenario.withSpares().ofOneShard().onDisk().withoutClients();
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final Duration LOOK = Duration.ofMillis(20);

  private static final Bug ASKS_NOBODY =
      Bug.of(
          "takes part in a catalog without asking whether it is valid",
          new GenerationRules() {
            @Override
            public boolean asksFirst() {
              return false;
            }
          });
  private static final Bug FOLLOWS_ANY =
      Bug.of(
          "follows whatever generation it hears of",
          new GenerationRules() {
            @Override
            public boolean mayFollow(int accepted, int told) {
              return told != accepted;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void theEarlierCatalogNeverComesBack(long seed) {
    try (Run run = new Run(seed, SCENARIO)) {
      run.rebuildLost();
      run.findLost();
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  @Tag("long")
  void aCatalogInMemoryIsRebuiltToo(long seed) {
    try (Run run = new Run(seed, SCENARIO.with(Durability.MEMORY))) {
      run.rebuildLost();
    }
  }

  @Test
  @Tag("long")
  void nodeThatAsksNobodyIsNoticed() {
    assertCaught(ASKS_NOBODY, "the earlier catalog has a leader again", 1);
  }

  /** The node drops its replica of the rebuilt catalog, and later returns to it blank. */
  @Test
  @Tag("long")
  void nodeThatGoesBackIsNoticed() {
    assertCaught(FOLLOWS_ANY, "NoIdentityTwice", 8);
  }

  private static void assertCaught(Bug bug, String check, long notedSeed) {
    new PlantedBug(bug.name(), check, notedSeed)
        .assertCaught(
            50,
            seed -> {
              try (Run run = new Run(seed, SCENARIO.with(bug))) {
                run.rebuildLost();
                run.findLost();
              }
            });
  }

  private static final class Run implements AutoCloseable {
    private final World world;
    private final Watchers watchers;
    private final Cluster cluster;
    private final List<Cluster.Disks> disks = new ArrayList<>();
    private List<SimNode> lost = List.of();
    private boolean areReplaced;
    private boolean isRebuilt;

    Run(long seed, Scenario scenario) {
      world = new World(seed, RunTrace.ofHash());
      watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      cluster = new Cluster(world, scenario, watchers, true);
      cluster.remind();
    }

    @Override
    public void close() {
      world.close();
    }

    /** Two voters lose all their data. Other machines may take their names. */
    void rebuildLost() {
      look();
      await("the catalog is known", () -> cluster.lives().size() == 5 && allKnow(""));
      record("before");
      await("the command is known", () -> allKnow("before"));

      lost = cluster.voters(Keyspaces.SYSTEM_SHARD).stream().limit(2).map(world::node).toList();
      for (SimNode machine : lost) {
        machine.kill();
        disks.add(cluster.takeOut(machine));
      }
      areReplaced = world.random().nextBoolean();
      if (areReplaced) {
        lost.forEach(cluster::start);
        await("all nodes are there", () -> cluster.lives().size() == 5);
      }
      rebuild();
      record("after");
      await("the rebuilt catalog is known", () -> allKnow("before") && allKnow("after"));
      isRebuilt = true;
    }

    /**
     * The lost disks come back, both at once. Those that they replace may hold the majority of the
     * rebuilt catalog, which then has to be rebuilt again.
     */
    void findLost() {
      int rebuilt =
          Keyspaces.SYSTEM_SHARD + cachedCatalogs().getFirst().generation(); // from the clock
      boolean losesMajority =
          areReplaced
              && lost.stream().map(SimNode::name).allMatch(cluster.voters(rebuilt)::contains);
      for (int i = 0; i < lost.size(); i++) {
        if (areReplaced) {
          lost.get(i).kill();
          cluster.takeOut(lost.get(i));
        }
        cluster.putIn(lost.get(i), disks.get(i));
      }
      Disturbance split = world.network().split(lost); // for less than a node waits for answers
      lost.forEach(cluster::start);
      world.run(Duration.ofSeconds(3));
      split.heal();
      if (losesMajority) {
        await("all nodes are back", () -> cluster.lives().size() == 5);
        world.run(Duration.ofSeconds(10));
        rebuild();
      }
      await("all follow", () -> cluster.lives().size() == 5 && allKnow("after"));
      SimNode any = world.nodes().get(world.random().nextInt(5));
      any.kill();
      cluster.start(any);
      world.run(Duration.ofSeconds(10));
      await("all still follow", () -> cluster.lives().size() == 5 && allKnow("after"));
      record("last");
      await("the last command is known", () -> allKnow("last"));
    }

    private void await(String what, BooleanSupplier condition) {
      assertThat(world.runUntil(condition, WITHIN))
          .as("catalog: %s%n%s", what, cachedCatalogs())
          .isTrue();
    }

    private Cluster.Life anyLife() {
      List<Cluster.Life> lives = List.copyOf(cluster.lives());
      return lives.get(world.random().nextInt(lives.size()));
    }

    private void record(String command) {
      anyLife()
          .catalog()
          .orElseThrow()
          .writer()
          .tell(new CatalogWriter.RecordOperation("", command, ""));
    }

    private void rebuild() {
      AtomicReference<Optional<Verdict>> answer = new AtomicReference<>(Optional.empty());
      List<String> refusals = new ArrayList<>();
      for (int i = 0; i < 10 && !(answer.get().orElse(null) instanceof Verdict.Accepted); i++) {
        answer.set(Optional.empty());
        anyLife()
            .catalog()
            .orElseThrow()
            .generations()
            .tell(new Generations.Rebuild(verdict -> answer.set(Optional.of(verdict))));
        await("the command to rebuild is answered", () -> answer.get().isPresent());
        refusals.add(answer.get().toString());
      }
      assertThat(answer.get().orElseThrow())
          .as("catalog %s", refusals)
          .isInstanceOf(Verdict.Accepted.class);
    }

    private List<ClusterCatalog> cachedCatalogs() {
      return cluster.lives().stream()
          .map(life -> life.catalog().orElseThrow().cached().get())
          .toList();
    }

    private boolean allKnow(String command) {
      return cachedCatalogs().stream()
          .allMatch(copy ->
              copy.isKnown()
                  && (command.isEmpty()
                      || copy.operations(0).stream()
                          .anyMatch(any -> any.action().equals(command))));
    }

    /** Checks that no node leads an earlier catalog after a rebuild. */
    private void look() {
      world.schedule(
          LOOK,
          () -> {
            if (isRebuilt && cluster.leaderOf(Keyspaces.SYSTEM_SHARD).isPresent()) {
              world.fail(new AssertionError("the earlier catalog has a leader again"));
            }
            look();
          });
    }
  }
}
