package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Clients that repeat requests at random nodes of the default keyspace. */
abstract class LoopingClients implements ExtraClients {
  static final Duration WITHIN = Duration.ofSeconds(30);

  final World world;
  final Cluster cluster;
  final RandomGenerator random;
  private boolean running = true;
  private int loops;

  LoopingClients(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().split();
  }

  /** Repeats a task until the clients stop. The task calls its argument when it has ended. */
  final void loop(int maxPauseMillis, Consumer<Runnable> task) {
    if (running) {
      loops++;
      task.accept(() -> {
        loops--;
        later(maxPauseMillis, () -> loop(maxPauseMillis, task));
      });
    }
  }

  final void later(int maxMillis, Runnable task) {
    world.schedule(Duration.ofMillis(1 + random.nextInt(maxMillis)), task);
  }

  @Override
  public final void stop() {
    running = false;
  }

  final void awaitLoops() {
    stop();
    assertThat(world.runUntil(() -> loops == 0, WITHIN)).as("the clients end").isTrue();
  }

  /** Waits if all nodes are down. */
  final void atAnyNode(Consumer<Cluster.Life> task) {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    if (lives.isEmpty()) {
      later(100, () -> atAnyNode(task));
    } else {
      task.accept(any(lives));
    }
  }

  /** Continues exactly once, also if the node dies. */
  final void send(Operation operation, Consumer<Outcome> then) {
    Request request = TransactionClients.request(operation);
    atAnyNode(life -> {
      AtomicBoolean over = new AtomicBoolean();
      Consumer<Outcome> once =
          outcome -> {
            if (!over.getAndSet(true)) {
              world.schedule(Duration.ZERO, () -> then.accept(outcome));
            }
          };
      world.schedule(
          request.timeout().plusSeconds(1), () -> once.accept(new Outcome.Unknown("no answer")));
      life.routers().byDefault().submit(request, cluster.responses().observe(operation, once));
    });
  }

  /** Repeats an idempotent operation until it is done. */
  final void untilDone(Operation operation, Consumer<Result> then) {
    send(
        operation,
        outcome -> {
          if (outcome instanceof Outcome.Done done) {
            then.accept(done.result());
          } else {
            later(200, () -> untilDone(operation, then));
          }
        });
  }

  /** Runs the world until an idempotent operation is done. */
  final Result call(Operation operation) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    untilDone(operation, result::complete);
    assertThat(world.runUntil(result::isDone, WITHIN)).as("%s is done", operation).isTrue();
    return result.resultNow();
  }

  final <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
