package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition gets the commands of a pipeline as the steps of one request. */
class LeaderlessPipelinesTest {
  private static final Key KEY = Key.utf8("key");
  private static final Bytes FIELD = Bytes.utf8("field");
  private static final Bytes VALUE = Bytes.utf8("acknowledged");
  private static final Step SET_NX =
      new Step.Make(new Operation.Set(KEY, VALUE, Expiry.NEVER, Condition.ABSENT));
  private static final Step HSETNX =
      new Step.Alter(
          KEY, CollectionType.HASH, new ElementEdit.Put(List.of(new Element(FIELD, VALUE)), false));
  private static final Step HGET =
      new Step.Inspect(
          new Operation.Elements(KEY, CollectionType.HASH, new ElementQuery.Named(List.of(FIELD))));

  private static Request pipeline(Consistency read, List<Step> steps) {
    Operation all = new Operation.Steps(List.of(), steps);
    return new Request(all, Ack.QUORUM, read, Duration.ofSeconds(5));
  }

  private static List<Result> await(World world, List<Outcome> outcomes) {
    world.runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(10));
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Done.class);
    return ((Result.Many) ((Outcome.Done) outcomes.getFirst()).result()).results();
  }

  /** The node has just returned, and still lacks what it reads. */
  @ParameterizedTest
  @CsvSource({"QUORUM, false", "QUORUM, true", "LINEARIZABLE, false", "LINEARIZABLE, true"})
  void readKeepsItsConsistencyBesideAWrite(Consistency consistency, boolean isField) {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(5));
      SimNode reader = world.nodes().getLast();
      world.network().split(Set.of(reader));
      List<Outcome> written = new ArrayList<>();
      Request write = pipeline(consistency, List.of(isField ? HSETNX : SET_NX));
      cluster.submit(world.nodes().getFirst(), write, written::add);
      await(world, written);
      world.network().heal();
      Step other = new Step.Make(Operation.Set.of(Key.utf8("other"), Bytes.EMPTY));
      Step read = isField ? HGET : new Step.Look(KEY);
      List<Outcome> outcomes = new ArrayList<>();

      cluster.submit(reader, pipeline(consistency, List.of(other, read)), outcomes::add);

      assertThat(await(world, outcomes).getLast()).asString().contains(VALUE.utf8());
    }
  }

  /** Else the client's next request could miss it. */
  @Test
  void writeBesideALinearizableReadIsExecutedByTheNodeOfItsClient() {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(5));
      List<PartitionMessage> sent = new ArrayList<>();
      cluster.sendBy((message, send) -> {
        sent.add(message);
        send.run();
      });
      Step set = new Step.Make(Operation.Set.of(KEY, VALUE));
      Request request = pipeline(Consistency.LINEARIZABLE, List.of(set, new Step.Look(KEY)));

      for (SimNode node : world.nodes()) {
        List<Outcome> outcomes = new ArrayList<>();
        cluster.submit(node, request, outcomes::add);
        assertThat(await(world, outcomes).getLast()).isInstanceOf(Result.Found.class);
      }

      assertThat(sent).isNotEmpty().doesNotHaveAnyElementsOfTypes(PartitionMessage.Forwarded.class);
    }
  }

  @Test
  void collectionThatIsTooLargeForALinearizableReadFailsOnlyThatRead() {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(5));
      SimNode node = world.nodes().getFirst();
      Key large = Key.utf8("large");
      List<Element> members =
          IntStream.rangeClosed(0, 10_000)
              .mapToObj(i -> Element.named(Bytes.utf8("m" + i)))
              .toList();
      Step add = new Step.Alter(large, CollectionType.SET, new ElementEdit.Put(members, false));
      cluster.ask(node, new Operation.Steps(List.of(), List.of(add)), Ack.QUORUM);
      Step set = new Step.Make(Operation.Set.of(Key.utf8("other"), VALUE));
      Step all =
          new Step.Inspect(
              new Operation.Elements(large, CollectionType.SET, new ElementQuery.All(true)));
      List<Outcome> outcomes = new ArrayList<>();

      cluster.submit(
          node, pipeline(Consistency.LINEARIZABLE, List.of(SET_NX, set, all)), outcomes::add);

      assertThat(await(world, outcomes))
          .hasExactlyElementsOfTypes(
              Result.Written.class, Result.Written.class, Result.Failed.class);
    }
  }

  @Test
  void longPipelineOfRefusedWritesGetsAllItsAnswers() {
    try (LeaderlessCluster cluster = new LeaderlessCluster(LeaderlessRun.of(2).checkedAtItsEnd())) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(2));
      SimNode isolated = world.nodes().getFirst();
      cluster.split(Set.of(isolated));
      world.run(Duration.ofSeconds(5));
      Request locks = pipeline(Consistency.ONE, Collections.nCopies(10_000, SET_NX));
      List<Outcome> outcomes = new ArrayList<>();

      cluster.replica(isolated).submit(new Partition.Submit(locks, outcomes::add, false));

      assertThat(await(world, outcomes)).hasSize(10_000).hasOnlyElementsOfType(Result.Failed.class);
    }
  }
}
