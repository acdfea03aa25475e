package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A job queue like BullMQ: scripts add and take jobs, and workers wait for a marker. */
class WastedRunsTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard();
  private static final List<Key> KEYS =
      List.of(Key.utf8("jobs"), Key.utf8("marker"), Key.utf8("count"));
  private static final String MARK = " redis.call('zadd', 'marker', 0, 0) ";
  private static final String ADD =
      "redis.call('rpush', 'jobs', redis.call('incr', 'count'))" + MARK;
  private static final String TAKE =
      "if redis.call('lpop', 'jobs') then" + MARK + "return 1 end return 0";
  private static final int JOBS = 30;

  private final World world = new World(1, RunTrace.ofHash());
  private final Coverage coverage = new Coverage();
  private final Cluster cluster =
      new Cluster(world, SCENARIO, new Watchers(world, coverage, SCENARIO.bug().lossRules()));
  private final QueueClients clients = new QueueClients(world);
  private Cluster.Life node;
  private List<Key> declared = KEYS;
  private String work = "";
  private int added;
  private int taken;

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void blockingPopsAtDeclaredKeysWasteNoRun() {
    assertThat(wastedRuns()).isZero();
  }

  @Test
  void popsAtUndeclaredKeysConflictWithScripts() {
    declared = List.of();
    assertThat(wastedRuns()).isGreaterThan(5);
  }

  @Test
  void batchesThatAreTooLongForTheEventLoopDoNotStartThere() {
    work = "for i = 1, 100000 do end ";
    assertThat(wastedRuns()).isZero();
  }

  private long wastedRuns() {
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(5));
    node = cluster.life(cluster.leaderOf(0).orElseThrow()).orElseThrow();
    for (int i = 0; i < 5; i++) {
      take();
    }
    world.run(Duration.ofMillis(100));
    long before = coverage.of("RERUN") + coverage.of("ABORT");
    add();
    add();
    assertThat(world.runUntil(() -> taken == JOBS, Duration.ofSeconds(20))).isTrue();
    world.run(Duration.ofMillis(100));
    assertThat(clients.call(node, "INCRBY count 0")).isEqualTo(ReplyValue.integer(JOBS));
    return coverage.of("RERUN") + coverage.of("ABORT") - before;
  }

  private void add() {
    if (added++ < JOBS) {
      eval(ADD, _ -> add());
    }
  }

  private void take() {
    eval(
        TAKE,
        reply -> {
          if (reply.equals(ReplyValue.integer(1))) {
            taken++;
            take();
          } else {
            var _ = clients.block(node, "BZPOPMIN marker 0", _ -> take());
          }
        });
  }

  private void eval(String text, Consumer<ReplyValue> then) {
    clients.submit(
        node,
        TransactionClients.script(work + text, declared, ""),
        outcome -> then.accept(QueueClients.reply(outcome)));
  }
}
