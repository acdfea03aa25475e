package dev.memdi.routing.generation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.SessionMarks;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.DirectReads;
import dev.memdi.routing.BlockedClients;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.Submission;
import dev.memdi.routing.command.CommandBatch;
import dev.memdi.routing.command.PipelineOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** The test plays the sessions. With two shards, "b" and "c" are in shard 0, and "a" in shard 1. */
class KeyspaceRouterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long SESSION = Long.MIN_VALUE + 7;
  private static final Outcome DONE = done(new Result.Counted(1));

  private final List<Runnable> timers = new ArrayList<>();
  private final List<ShardGeneration> named = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private long now;
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return now;
        }

        @Override
        public long epochMillis() {
          return 0;
        }
      };
  private final Shards old = new Shards(0, 2);
  private final Shards merged = new Shards(1024, 1);
  private final Shards split = new Shards(1025, 8);
  private final KeyspaceRouter router = routerOf(old);

  private final class Shards {
    final ShardGeneration generation;
    final List<TestInbox<ShardSession.Command>> sessions = new ArrayList<>();
    final ShardRouter own;

    Shards(int first, int count) {
      generation = new ShardGeneration(first, count);
      IntStream.range(0, count).forEach(_ -> sessions.add(TestInbox.create()));
      own =
          new ShardRouter(
              generation.applyTo(Keyspaces.single(1, Durability.MEMORY).byDefault()),
              sessions.stream().map(TestInbox::getRef).toList(),
              sessions.stream().map(_ -> new DirectReads(clock)).toList(),
              Long.MAX_VALUE,
              ClusterLimits.none(),
              Peers.none(),
              Optional.empty());
    }

    List<Submission> take() {
      return sessions.stream()
          .flatMap(session -> session.getAllReceived().stream())
          .filter(ShardSession.Submit.class::isInstance)
          .map(submit -> ((ShardSession.Submit) submit).submission())
          .toList();
    }

    Submission only() {
      List<Submission> all = take();
      assertThat(all).hasSize(1);
      return all.getFirst();
    }

    void answer(Operation expected, Outcome outcome) {
      List<Submission> all = take();
      assertThat(all)
          .extracting(Submission::operation)
          .containsOnly(expected)
          .hasSameSizeAs(sessions);
      all.forEach(each -> each.complete(outcome));
    }

    void open() {
      router.add(own);
      answer(new ReshardingMessage.Open().operation(), DONE);
    }

    void serve() {
      router.add(own);
      router.serve(generation);
    }

    void reportMark(Shards successor, long sequence) {
      var marks = new TreeMap<>(Map.of(SESSION, number(sequence).logged()));
      answer(
          ShardStatus.QUERY,
          status(
              ShardLifecycle.INITIAL.retire(successor.generation),
              new SessionMarks(marks, Collections.emptyNavigableSet())));
    }

    Refusal asSuccessor() {
      return Retirement.refusal(generation);
    }
  }

  @Test
  void refusedWriteFollowsAChainWithoutTheCatalog() {
    submit(set("a"));
    old.only().refuse(merged.asSuccessor());
    merged.open();
    merged.only().refuse(split.asSuccessor());
    split.open();
    split.only().complete(DONE);
    assertThat(outcomes).containsExactly(DONE);
    assertThat(named).containsExactly(merged.generation, split.generation);
    assertThat(router.shards()).isEqualTo(8);
  }

  @Test
  void writesKeepTheirOrderInWhateverOrderTheyAreRefused() {
    submit(set("{b}1"));
    submit(set("{b}2"));
    List<Submission> inFlight = old.take();
    inFlight.getLast().refuse(merged.asSuccessor());
    merged.open();
    submit(set("{b}3"));
    submit(new Operation.Get(Key.utf8("b")));
    assertThat(merged.only().operation()).isInstanceOf(Operation.Get.class);
    inFlight.getFirst().refuse(merged.asSuccessor());
    assertThat(merged.take())
        .extracting(Submission::operation)
        .containsExactly(set("{b}1"), set("{b}2"), set("{b}3"));
  }

  @Test
  void unansweredWriteStaysAndDelaysOthersOnlyForAWhile() {
    submit(set("a"));
    merged.serve();
    submit(set("b"));
    pass(Duration.ofSeconds(3));
    Submission sent = merged.only();
    assertThat(sent.operation()).isEqualTo(set("b"));
    assertThat(sent.request().timeout()).isEqualTo(TIMEOUT.minusSeconds(3));
  }

  @Test
  void queuedRequestIsRefusedAtItsOriginalTimeout() {
    submit(set("a"));
    pass(TIMEOUT.minusSeconds(1));
    old.only().refuse(merged.asSuccessor());
    assertThat(outcomes).isEmpty();
    pass(Duration.ofSeconds(1));
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Refused.class);
    assertThat(Retirement.successorIn(outcomes.getFirst())).isEmpty();
    merged.open();
    assertThat(merged.take()).isEmpty();
  }

  @Test
  void numberedWriteAsksEachGenerationWhoseMarkCoversIt() {
    merged.serve();
    split.serve();
    submit(set("a"), 5);
    old.reportMark(merged, 5);
    merged.reportMark(split, 6);
    old.only().refuse(merged.asSuccessor());
    merged.only().refuse(split.asSuccessor());
    split.only().complete(DONE);
    submit(set("a"), 6);
    merged.only().complete(DONE);
    submit(set("a"), 7);
    split.only().complete(DONE);
    assertThat(old.take()).isEmpty();
    assertThat(outcomes).containsExactly(DONE, DONE, DONE);
  }

  @Test
  void marksCountOnlyAfterTheRetirement() {
    merged.serve();
    submit(set("a"), 5);
    old.answer(ShardStatus.QUERY, status(ShardLifecycle.INITIAL, SessionMarks.NONE));
    old.take().forEach(read -> read.refuse(merged.asSuccessor()));
    old.reportMark(merged, 5);
    assertThat(old.only().operation()).isEqualTo(set("a"));
    assertThat(merged.take()).isEmpty();
  }

  @Test
  void retiredShardThatRestartedEmptyGetsNoWrite() {
    merged.serve();
    submit(set("a"), 5);
    old.answer(ShardStatus.QUERY, status(ShardLifecycle.INITIAL, SessionMarks.NONE));
    old.take().forEach(read -> read.complete(DONE));
    assertThat(merged.only().operation()).isEqualTo(set("a"));
  }

  @Test
  void waitForMarksEndsWhenTheirGenerationIsRemoved() {
    merged.serve();
    submit(set("a"), 5);
    assertThat(merged.take()).isEmpty();
    router.remove(old.generation);
    assertThat(merged.only().operation()).isEqualTo(set("a"));
  }

  @Test
  void refusedPartsAreForwardedAsOne() {
    submit(sets("b", "a", "c"), 1);
    old.take().forEach(part -> part.refuse(merged.asSuccessor()));
    merged.open();
    assertThat(merged.only().operation()).isEqualTo(sets("b", "a", "c"));
  }

  @Test
  void appliedPartIsNotForwarded() {
    submit(sets("b", "a", "c"), 1);
    List<Submission> parts = old.take();
    parts.getFirst().refuse(merged.asSuccessor());
    parts.getLast().complete(many(2));
    merged.open();
    Submission rest = merged.only();
    assertThat(rest.operation()).isEqualTo(sets("b", "c"));
    rest.complete(many(1, 3));
    assertThat(outcomes).containsExactly(many(1, 2, 3));
  }

  /** The client's retry might forward both parts, which would look like a duplicate of one. */
  @Test
  void nothingIsForwardedWhileAPartIsUnknown() {
    submit(sets("b", "a"), 1);
    List<Submission> parts = old.take();
    merged.serve();
    parts.getFirst().refuse(merged.asSuccessor());
    parts.getLast().complete(new Outcome.Unknown("silence"));
    assertThat(merged.take()).isEmpty();
    assertThat(outcomes).containsExactly(new Outcome.Unknown("silence"));
  }

  @Test
  void pipelineOfOneShardStaysOneOperationAfterASplit() {
    CommandBatch batch =
        new PipelineOrder()
            .batch(
                router,
                new CommandBatch.Options(
                    Ack.QUORUM, Consistency.LINEARIZABLE, _ -> false, TIMEOUT));
    List<Step> steps = List.of(new Step.Make(set("c")), new Step.Make(set("b")));
    steps.forEach(step -> batch.add(List.of(step)));
    batch.submit(() -> outcomes.add(batch.answers(1).outcome(0)));
    old.only().refuse(split.asSuccessor());
    split.open();
    Submission sent = split.only();
    assertThat(sent.operation())
        .isEqualTo(new Operation.Exec(new Operation.Steps(List.of(), steps), false));
    sent.complete(many(0, 1));
    assertThat(outcomes).containsExactly(DONE);
  }

  @Test
  void readsOfOneShardStaySimultaneousAfterASplit() {
    Router pinned = router.pinned();
    split.serve();
    pinned.submit(
        0, request(new Operation.GetMany(List.of(Key.utf8("b"), Key.utf8("c")))), outcomes::add);
    assertThat(split.take())
        .extracting(Submission::operation)
        .hasSize(2)
        .hasOnlyElementsOfType(Operation.ReadEach.class);
  }

  @Test
  void ticketsAreReportedToTheOldShardsAndElementsToTheNewOnes() {
    merged.serve();
    var _ = old.take();
    List<Bytes> push = List.of(Bytes.utf8("lpush"), Bytes.utf8("b"), Bytes.utf8("job"));
    List<Popped> pops =
        List.of(new Popped(DataCommands.of(push).step(push, 0, 1, 7).call(), Popped.NO_DEADLINE));
    router.report(pops, Delivery.FAILED);
    router.report(pops, Delivery.RECEIVED);
    assertThat(old.sessions.getFirst().getAllReceived())
        .containsExactly(new BlockedClients.Reported(pops, Delivery.RECEIVED));
    assertThat(merged.sessions.getFirst().getAllReceived())
        .contains(new BlockedClients.Reported(pops, Delivery.FAILED));
  }

  @Test
  void keyspaceMayBeCreatedAgainWithOtherShards() {
    CreatedRouter held = new CreatedRouter(router);
    Router pinned = held.pinned();
    held.drop();
    assertThat(held.serve(routerOf(merged))).isTrue();
    pinned.submit(1, request(set("a")), outcomes::add);
    held.submit(1, request(set("a")), outcomes::add);
    merged.only().complete(DONE);
    assertThat(outcomes)
        .containsExactly(new Outcome.Refused(Refusal.Invalid.noKeyspace(Keyspace.DEFAULT)), DONE);
  }

  private KeyspaceRouter routerOf(Shards shards) {
    return new KeyspaceRouter(
        shards.own,
        shards.generation,
        ReshardingRules.ALL,
        clock,
        (_, task) -> timers.add(task),
        named::add);
  }

  private void pass(Duration time) {
    now += time.toNanos();
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  private void submit(Operation operation) {
    router.submit(request(operation), outcomes::add);
  }

  private void submit(Operation operation, long sequence) {
    router.submit(request(operation).with(number(sequence)), outcomes::add);
  }

  private static WriteNumber number(long sequence) {
    return new WriteNumber(SESSION, sequence, 1);
  }

  private static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT);
  }

  private static Operation.Set set(String key) {
    return Operation.Set.of(Key.utf8(key), Bytes.EMPTY);
  }

  private static Operation sets(String... keys) {
    return new Operation.SetMany(Arrays.stream(keys).map(KeyspaceRouterTest::set).toList());
  }

  private static Outcome many(long... counts) {
    return done(
        new Result.Many(Arrays.stream(counts).<Result>mapToObj(Result.Counted::new).toList()));
  }

  private static Outcome status(ShardLifecycle lifecycle, SessionMarks marks) {
    return done(new ShardStatus(lifecycle, 1, 1, marks, 0).toResult());
  }

  private static Outcome done(Result result) {
    return new Outcome.Done(result, new Assurance.Acknowledged(Ack.QUORUM));
  }

  @Test
  void queueForTheNewShardsIsBounded() {
    submit(set("a"));
    old.only().refuse(merged.asSuccessor());
    Operation.Set large = Operation.Set.of(Key.utf8("a"), Bytes.wrap(new byte[1 << 20]));
    for (int i = 0; i < 70; i++) {
      submit(large);
    }

    assertThat(outcomes)
        .containsOnly(
            new Outcome.Refused(new Refusal.Busy("this node's queue for the new shards")));
  }
}
