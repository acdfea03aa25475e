package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Outcome;
import dev.memdi.command.Popped;
import dev.memdi.routing.Delivery;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Workers pop jobs, and some of their connections close. No acknowledged job may be lost. */
final class JobWorkers implements ExtraClients {
  private static final List<String> POPS =
      List.of(
          "BRPOP high low 0.5",
          "BLPOP low 0",
          "LPOP high 2",
          "LMPOP 2 low high LEFT",
          "BZPOPMIN stream 0.5");

  final Set<String> acknowledged = new TreeSet<>();

  /** Without tickets, the workers use only the producer's node, which must not die. */
  boolean tickets = true;

  boolean reportsFailures = true;

  private final World world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final Supplier<Optional<Cluster.Life>> producer;
  private final QueueClients clients;
  private final List<String> received = new ArrayList<>();
  private final Set<Long> withWorkers = new TreeSet<>();
  private boolean calm; // no more jobs, closed connections or slow clients
  private boolean finished;
  private int count;

  JobWorkers(World world, Cluster cluster) {
    this(world, cluster, world.random().split(), () -> cluster.lives().stream().findFirst());
  }

  JobWorkers(
      World world,
      Cluster cluster,
      RandomGenerator random,
      Supplier<Optional<Cluster.Life>> producer) {
    this.world = world;
    this.cluster = cluster;
    this.random = random;
    this.producer = producer;
    this.clients = new QueueClients(world);
  }

  @Override
  public void play() {
    if (calm) {
      return;
    }
    startWorkers();
    String job = "#" + ++count;
    String push = List.of("LPUSH high ", "RPUSH low ", "ZADD stream 1 ").get(count % 3) + job;
    Consumer<Outcome> note =
        outcome -> acknowledged.addAll(outcome instanceof Outcome.Done ? List.of(job) : List.of());
    producer
        .get()
        .ifPresent(life -> clients.submit(life, push, cluster.responses().observe(push, note)));
    world.schedule(Duration.ofMillis(1 + random.nextInt(100)), this::play);
  }

  private void startWorkers() {
    for (Cluster.Life life : tickets ? cluster.lives() : producer.get().stream().toList()) {
      if (withWorkers.add(life.id().incarnation())) {
        POPS.forEach(pop -> work(life, pop));
      }
    }
  }

  /** A worker and its edge. A reply takes a while to be sent, and the node may die meanwhile. */
  private void work(Cluster.Life life, String pop) {
    BiConsumer<Integer, Runnable> later =
        (millis, task) ->
            world.schedule(
                Duration.ofMillis(millis),
                () -> {
                  if (!finished && cluster.lives().contains(life)) {
                    task.run();
                  }
                });
    clients.pop(
        life,
        pop,
        tickets ? random.nextLong() | 1 : Popped.NO_TICKET,
        (outcome, popped) -> {
          cluster.responses().check(pop, outcome);
          later.accept(random.nextInt(calm && popped != null ? 10 : 500), () -> work(life, pop));
          if (popped == null) {
            return;
          }
          int fate = calm ? 9 : random.nextInt(10);
          later.accept(
              fate == 0 ? 7000 : random.nextInt(300),
              () -> {
                if (fate == 1 || fate == 2) {
                  report(life, reportsFailures ? popped : null, Delivery.FAILED);
                  return;
                }
                received.addAll(QueueClients.elements(QueueClients.reply(outcome)));
                report(life, popped, Delivery.SENT);
                report(life, fate > 5 ? popped : null, Delivery.RECEIVED);
              });
        });
  }

  static void report(Cluster.Life life, Popped popped, Delivery delivery) {
    if (popped != null) {
      life.routers().byDefault().report(List.of(popped), delivery);
    }
  }

  @Override
  public void stop() {
    startWorkers();
    calm = true;
  }

  @Override
  public void finish() {
    stop();
    world.run(Duration.ofSeconds(12));
    finished = true;
    Set<String> lost = new TreeSet<>(acknowledged);
    received.forEach(lost::remove);
    assertThat(lost).as("no acknowledged job is lost").isEmpty();
  }

  void assertNoneDoubled() {
    assertThat(received).as("no job is doubled").doesNotHaveDuplicates();
  }
}
