package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.RandomCalls;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.store.StoreRules;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command in one of two shards takes several times the timeout of requests. */
@Tag("long")
class LongCommandSimulationTest {
  private static final int SHARDS = 2;
  private static final int ELEMENTS = 200;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(20);

  private World world;
  private Watchers watchers;
  private Cluster cluster;
  private int busy; // the shard
  private String list;

  private void start(long seed, StoreRules rules) {
    if (world != null) {
      stop();
    }
    world = new World(seed, RunTrace.ofHash());
    busy = (int) (seed % SHARDS);
    list = keyIn("l", busy).bytes().utf8();
    Scenario scenario =
        Scenario.threeNodes().onDisk().ofShards(SHARDS).withoutClients().with(Bug.of("", rules));
    watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    String settings = "memdi { store.loop-work = 100, cluster.rebalance-after = 1h }";
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(settings));
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(1));
    String push = "RPUSH " + list + " " + String.join(" ", Collections.nCopies(ELEMENTS, "x"));
    assertThat(await(submit(anyNode(), patient(calls(push))))).isInstanceOf(Outcome.Done.class);
    world.run(Duration.ofSeconds(1));
    long spread = LONG.toNanos() / 2; // followers may be slower than their leader
    for (SimNode node : world.nodes()) {
      long takes = LONG.toNanos() + world.random().nextLong(spread);
      node.delayActors(name -> name.equals("long-runs") ? takes : 0);
    }
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void longCommandRunsOnceAndBlocksOnlyItsShard() {
    for (long seed = 0; seed < TestProfile.count(2, 12); seed++) {
      start(seed, StoreRules.SOUND);
      assertRunsOnceAndBlocksOnlyItsShard();
    }
  }

  @Test
  void plantedBugsAreCaught() {
    assertCaught(
        "the length of the list",
        new StoreRules() {
          @Override
          public boolean undoesInterrupted() {
            return false;
          }
        });
    assertCaught(
        "the length of the list",
        new StoreRules() {
          @Override
          public boolean readsWaitForLongRuns() {
            return false;
          }
        });
    assertCaught(
        "entries in the log",
        new StoreRules() {
          @Override
          public boolean reportsLongRuns() {
            return false;
          }
        });
  }

  private void assertCaught(String check, StoreRules bug) {
    start(1, bug);
    assertThatThrownBy(this::assertRunsOnceAndBlocksOnlyItsShard).hasMessageContaining(check);
  }

  private void assertRunsOnceAndBlocksOnlyItsShard() {
    List<Long> terms = terms();
    long entries = cluster.committed(busy);
    List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
    waiting.add(submit(anyNode(), patient(longWrite())));
    world.run(Duration.ofSeconds(1));

    List<CompletableFuture<Outcome>> lengths = new ArrayList<>();
    for (SimNode node : world.nodes()) {
      lengths.add(submit(node, patient(length())));
      waiting.add(submit(node, request(set(busy)).with(Request.Patience.LONG_COMMANDS)));
    }
    CompletableFuture<Outcome> hasty = submit(anyNode(), request(length()));
    world.run(LONG.dividedBy(2));
    assertThat(hasty.getNow(null)).as("a request with its own timeout").isNotNull();
    assertThat(cluster.committed(busy) - entries)
        .as("entries in the log")
        .isEqualTo(waiting.size());

    Operation both = new Operation.Batch(List.of(), List.of(set(0), set(1)));
    waiting.add(submit(anyNode(), patient(both)));
    for (int i = 0; i < 8; i++) {
      CompletableFuture<Outcome> other = submit(anyNode(), request(set(1 - busy)));
      assertThat(world.runUntil(other::isDone, Duration.ofSeconds(2)))
          .as("the other shard")
          .isTrue();
      assertThat(other.join()).isInstanceOf(Outcome.Done.class);
      world.run(Duration.ofSeconds(1));
    }

    waiting.addAll(lengths);
    assertThat(waiting.stream().map(this::await))
        .as("what has waited")
        .allMatch(Outcome.Done.class::isInstance);
    assertThat(lengths.stream().map(this::number))
        .as("the length of the list")
        .containsOnly(ELEMENTS + 2L);
    assertThat(terms()).as("terms").isEqualTo(terms);
  }

  /** The commit takes long in shard 0, and the list stays locked in shard 1 meanwhile. */
  @Test
  void longTransactionEndsNoRequestThatWaitsForIt() {
    start(1, StoreRules.SOUND);
    String target = keyIn("target", 0).bytes().utf8();
    List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
    waiting.add(submit(anyNode(), waits(calls("RENAME " + list + " " + target))));
    world.run(Duration.ofSeconds(1));

    List<CompletableFuture<Outcome>> lengths = new ArrayList<>();
    for (SimNode node : world.nodes()) {
      lengths.add(submit(node, waits(length())));
      waiting.add(submit(node, waits(new Operation.Batch(List.of(), List.of(set(0), set(1))))));
    }
    world.run(LONG.dividedBy(2));

    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    assertThat(await(submit(anyNode(), request(set(1))))).isInstanceOf(Outcome.Done.class);
    assertThat(waiting.stream().map(this::await)).allMatch(Outcome.Done.class::isInstance);
    assertThat(lengths.stream().map(this::number)).containsOnly(0L);
  }

  private static Request waits(Operation operation) {
    return request(operation).with(Request.Patience.LONG_COMMANDS);
  }

  @Test
  void longReadGetsItsAnswerAfterOneRun() {
    start(0, StoreRules.SOUND);
    Operation read = new Operation.Call(RandomCalls.of("LPOS " + list + " absent").call());

    Outcome outcome = await(submit(anyNode(), patient(read)));
    CompletableFuture<Outcome> next = submit(anyNode(), request(set(busy)));
    world.run(Duration.ofSeconds(1));

    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(next.getNow(null)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void longReadThatHasTimedOutInTheQueueNeverRuns() {
    start(0, StoreRules.SOUND);
    Operation read = new Operation.Call(RandomCalls.of("LPOS " + list + " absent").call());
    CompletableFuture<Outcome> first = submit(anyNode(), patient(read));
    world.run(Duration.ofSeconds(1));

    Outcome late = await(submit(anyNode(), request(read)));
    await(first);
    CompletableFuture<Outcome> next = submit(anyNode(), request(set(busy)));
    world.run(Duration.ofSeconds(1));

    assertThat(late).matches(it -> it instanceof Outcome.Refused(Refusal.Unavailable _));
    assertThat(next.getNow(null)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void commandIsDoneOnceIfItsLeaderDiesOrStopsInItsMiddle() {
    for (long seed = 0; seed < TestProfile.count(2, 6); seed++) {
      start(seed, StoreRules.SOUND);
      SimNode leader = cluster.leaderOf(busy).orElseThrow();
      SimNode asked = world.nodes().get((leader.index() + 1) % 3);
      CompletableFuture<Outcome> write = submit(asked, patient(longWrite()));
      world.run(TIMEOUT.plusSeconds(2));

      if (seed % 2 == 0) {
        leader.kill();
      } else {
        cluster.stop(leader, () -> {});
        assertThat(world.runUntil(() -> !leader.alive(), Duration.ofSeconds(2))).isTrue();
      }

      assertThat(await(write)).isInstanceOf(Outcome.Done.class);
      assertThat(number(submit(asked, patient(length())))).isEqualTo(ELEMENTS + 2);
    }
  }

  @Test
  void requestsAtNodesThatAreCutOffEndAtTheirTimeout() {
    start(0, StoreRules.SOUND);
    var _ = submit(anyNode(), patient(longWrite()));
    world.run(Duration.ofSeconds(1));
    List<CompletableFuture<Outcome>> waiting =
        world.nodes().stream().map(node -> submit(node, patient(set(busy)))).toList();
    world.run(Duration.ofSeconds(1));

    world.nodes().forEach(node -> world.network().split(List.of(node)));
    world.run(TIMEOUT.multipliedBy(2));

    assertThat(waiting).allMatch(it -> it.getNow(null) instanceof Outcome.Unknown);
  }

  /** It is interrupted after it has changed the list. */
  private Operation longWrite() {
    return calls("RPUSH " + list + " a", "LREM " + list + " 0 absent", "RPUSH " + list + " b");
  }

  private Operation length() {
    return new Operation.Call(RandomCalls.of("LLEN " + list).call());
  }

  private long number(CompletableFuture<Outcome> outcome) {
    return ((ReplyValue.Int) ((Result.Replied) ((Outcome.Done) await(outcome)).result()).value())
        .value();
  }

  private List<Long> terms() {
    List<Long> terms = new ArrayList<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      watchers.of(shard).forEach(replica -> terms.add(replica.core().term()));
    }
    return terms;
  }

  private static Key keyIn(String name, int shard) {
    return TransactionClients.keyIn(name, shard, SHARDS);
  }

  private static Operation.Set set(int shard) {
    return Operation.Set.of(keyIn("k", shard), Bytes.EMPTY);
  }

  private static Operation calls(String... lines) {
    return new Operation.Steps(List.of(), Stream.of(lines).<Step>map(RandomCalls::of).toList());
  }

  private static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT);
  }

  private static Request patient(Operation operation) {
    return request(operation).patiently();
  }

  private SimNode anyNode() {
    return world.nodes().get(world.random().nextInt(3));
  }

  private CompletableFuture<Outcome> submit(SimNode node, Request request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    cluster.life(node).orElseThrow().routers().byDefault().submit(request, outcome::complete);
    return outcome;
  }

  private Outcome await(CompletableFuture<Outcome> outcome) {
    assertThat(world.runUntil(outcome::isDone, LONG.multipliedBy(2))).as("an outcome").isTrue();
    return outcome.join();
  }
}
