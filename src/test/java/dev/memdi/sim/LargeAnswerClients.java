package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.Allowance;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ConnectionAccount;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Clients whose writes increment a counter of their own, and read a value whose size keeps
 * changing. So a retry may fit an allowance that the original has exceeded. Slow clients fill the
 * memory now and then.
 */
final class LargeAnswerClients implements ExtraClients {
  private static final Key VALUE = Key.utf8("{large}value");
  private static final Outcome NO_ANSWER = new Outcome.Unknown("its node has died");

  private final World world;
  private final Cluster cluster;
  private final RandomGenerator random;
  private final long session;
  private final Map<Key, Outcome> outcomes = new LinkedHashMap<>();
  private boolean running = true;

  LargeAnswerClients(World world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = world.random().split();
    this.session = ClientSession.first(random);
  }

  @Override
  public void play() {
    if (!running) {
      return;
    }
    switch (random.nextInt(40)) {
      case 0 -> anyNode(this::fillMemory);
      case 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 -> anyNode(this::resize);
      default -> anyNode(this::write);
    }
    world.schedule(Duration.ofMillis(random.nextInt(100)), this::play);
  }

  private void anyNode(Consumer<Cluster.Life> action) {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    if (!lives.isEmpty()) {
      action.accept(lives.get(random.nextInt(lives.size())));
    }
  }

  private void fillMemory(Cluster.Life life) {
    ConnectionAccount slow = Accounts.connection(memory(life).account());
    slow.hold(memory(life).limit(), 0);
    world.schedule(Duration.ofMillis(random.nextInt(1000)), slow::close);
  }

  private ClientMemory memory(Cluster.Life life) {
    return ClientMemory.of(life.machine().system(), cluster.settings());
  }

  private void resize(Cluster.Life life) {
    Bytes value = Bytes.wrap(new byte[random.nextBoolean() ? 1 : 2000]);
    life.routers().byDefault().submit(request(Operation.Set.of(VALUE, value)), _ -> {});
  }

  private void write(Cluster.Life life) {
    Key counter = Key.utf8("{large}" + outcomes.size());
    outcomes.put(counter, NO_ANSWER);
    List<Step> steps = new ArrayList<>(Collections.nCopies(20, new Step.Look(VALUE)));
    steps.addFirst(new Step.Make(new Operation.Increment(counter, 1)));
    Operation.Steps all = new Operation.Steps(List.of(), steps);
    Request exec = request(new Operation.Exec(all, random.nextBoolean()));
    switch (random.nextInt(4)) {
      case 0 -> submit(life, exec, counter);
      case 1 -> { // the Java client retries it at another node
        Request numbered = exec.with(new WriteNumber(session, outcomes.size(), 1));
        life.routers().byDefault().submit(numbered, outcome -> noteIfDone(counter, outcome));
        world.schedule(
            Duration.ofMillis(random.nextInt(500)),
            () ->
                anyNode(other ->
                    other.routers().byDefault().submit(numbered, it -> noteIfDone(counter, it))));
      }
      default -> submit(life, request(all), counter);
    }
  }

  private void noteIfDone(Key counter, Outcome outcome) {
    if (outcome instanceof Outcome.Done || Allowance.excess(outcome) != null) {
      outcomes.put(counter, outcome);
    }
  }

  private void submit(Cluster.Life life, Request request, Key counter) {
    life.routers()
        .byDefault()
        .submit(new Submission(request, it -> outcomes.put(counter, it)).with(Pacing.WAIT));
  }

  private static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(4));
  }

  @Override
  public void finish() {
    running = false;
    world.run(Duration.ofSeconds(10));
    Map<Key, Outcome> counts = new LinkedHashMap<>();
    Cluster.Life life = cluster.lives().iterator().next();
    for (Key key : outcomes.keySet()) {
      life.routers().byDefault().submit(request(new Operation.Get(key)), it -> counts.put(key, it));
    }
    assertThat(world.runUntil(() -> counts.size() == outcomes.size(), Duration.ofSeconds(10)))
        .isTrue();
    outcomes.forEach((key, outcome) -> check(key, outcome, (Outcome.Done) counts.get(key)));
    assertThat(outcomes.values().stream().filter(it -> SizeEstimate.of(it) > 32 << 10).count())
        .as("answers above any allowance")
        .isGreaterThan(5);
    cluster.lives().forEach(each -> assertThat(memory(each).used()).as("reserved").isZero());
  }

  private static void check(Key key, Outcome outcome, Outcome.Done read) {
    String count = read.result() instanceof Result.Found found ? found.value().utf8() : "0";
    assertThat(count).as("%s was done twice", key).isIn("0", "1");
    assertThat(Allowance.excess(outcome)).as("a client sees the allowance of %s", key).isNull();
    if (!(outcome instanceof Outcome.Unknown)) {
      assertThat(count).as("%s", key).isEqualTo(outcome instanceof Outcome.Done ? "1" : "0");
    }
  }
}
