package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.ExecRouting;
import dev.memdi.sim.TransactionClients.Checked;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Runs {@link TransactionClients} in the first keyspace of a simulated cluster. Every other client
 * numbers its writes, and retries them through other nodes.
 */
final class SimTransactions implements TransactionClients.Nodes {
  private static final int CLIENTS = 4;

  /** Long enough for a request to time out, and then for a shard to report a lock that stays. */
  private static final Duration QUIET = Duration.ofSeconds(12);

  private final World world;
  private final Cluster cluster;
  private final Coverage coverage;
  private final RandomGenerator random;
  private final RoamingClients roaming;
  private final TransactionClients clients;
  private final Checked checked;
  private boolean running = true;

  SimTransactions(
      World world, Cluster cluster, Scenario scenario, Coverage coverage, Checked checked) {
    this.world = world;
    this.cluster = cluster;
    this.coverage = coverage;
    this.checked = checked;
    this.random = world.random().split();
    this.roaming = new RoamingClients(world, cluster, Edge.SOUND, coverage);
    this.clients = new TransactionClients(this, scenario.shards(), random, checked);
  }

  void play() {
    clients.start(CLIENTS, Integer.MAX_VALUE, 80);
    if (checked == Checked.COUNTS) {
      fillMemory();
    }
  }

  private void fillMemory() {
    if (running) {
      SimNode node = world.nodes().get(random.nextInt(world.nodes().size()));
      cluster.fillMemory(node, Duration.ofMillis(random.nextInt(200)));
      addKeys();
      world.schedule(Duration.ofMillis(random.nextInt(400)), this::fillMemory);
    }
  }

  /** The clients' own requests seldom add data, so a full shard would refuse none of them. */
  private void addKeys() {
    String prefix = "new" + world.nanos();
    List<Operation.Change> sets =
        IntStream.range(0, cluster.shards())
            .mapToObj(shard -> TransactionClients.keyIn(prefix, shard, cluster.shards()))
            .<Operation.Change>map(key -> Operation.Set.of(key, Bytes.EMPTY))
            .toList();
    var batch = new Operation.Batch(List.of(), sets);
    submit(0, TransactionClients.request(batch), _ -> {});
  }

  void stop() {
    running = false;
    clients.stop();
  }

  /** Stops the clients, and throws any violation. All faults must have ended. */
  void finish(Watchers watchers) {
    stop();
    world.run(QUIET);
    watchers.ended();
    clients.readEverything();
    assertThat(world.runUntil(clients::isIdle, QUIET.multipliedBy(2))).isTrue();
    clients.check();
    clients
        .done()
        .forEach((kind, count) -> IntStream.range(0, count).forEach(_ -> coverage.count(kind)));
  }

  @Override
  public void submit(int client, Request request, Consumer<Outcome> whenDone) {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    if (lives.isEmpty()) {
      return;
    }
    Consumer<Outcome> observed = cluster.responses().observe(request, whenDone);
    Consumer<Outcome> counting =
        outcome -> {
          if (outcome instanceof Outcome.Refused(Refusal.Busy busy) && busy.isLackOfRoom()) {
            coverage.count("refused for full memory");
          }
          observed.accept(outcome);
        };
    Cluster.Life life = lives.get(random.nextInt(lives.size()));
    if (client % 2 == 1 && request.operation() instanceof Operation.Write) {
      roaming.submit(client, life, node -> node.routers().byDefault(), request, counting);
    } else if (client == 0 && request.operation() instanceof Operation.Get(Key key)) {
      withScript(life, new Step.Look(key), key, it -> counting.accept(ExecRouting.ofRead(it)));
    } else if (client == 2 && request.operation() instanceof Operation.Delete delete) {
      withScript(life, new Step.Make(delete), delete.key(), counting);
    } else {
      life.routers().byDefault().submit(request, counting);
    }
  }

  /** The checker knows no scripts. An empty one makes the step take their path. */
  private static void withScript(
      Cluster.Life life, Step step, Key key, Consumer<Outcome> whenDone) {
    var script = (Operation.Exec) TransactionClients.script("return 0", List.of(key), "");
    var steps = new Operation.Steps(List.of(), List.of(step, script.steps().steps().getFirst()));
    life.routers()
        .byDefault()
        .submit(
            TransactionClients.request(new Operation.Exec(steps, true)),
            outcome ->
                whenDone.accept(
                    outcome instanceof Outcome.Done(Result.Many(var both), var assurance)
                        ? DataCommands.outcome(
                            new Outcome.Done(new Result.Many(both.subList(0, 1)), assurance))
                        : outcome));
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    world.schedule(delay, task);
  }

  @Override
  public long nanos() {
    return world.nanos();
  }
}
