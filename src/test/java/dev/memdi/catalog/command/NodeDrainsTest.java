package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Node a has the only replica, node b has none. */
class NodeDrainsTest {
  private static final Clock FIVE =
      new Clock() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public long epochMillis() {
          return 5;
        }
      };

  private final OneShardRouter router = new OneShardRouter();
  private final RepeatedCommands repeats = new RepeatedCommands();
  private final NodeDrains drains =
      new NodeDrains(
          () -> CompletableFuture.completedFuture(cluster()),
          CatalogClients.of(router, CatalogClients.AHEAD, Duration.ofMinutes(1)),
          FIVE,
          repeats,
          List.of());

  private Outcome submit(Operation operation) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    router.submit(
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1)),
        answer::complete);
    return answer.join();
  }

  private void write(String key, String value) {
    assertThat(submit(Operation.Set.of(Key.utf8(key), Bytes.utf8(value))))
        .isInstanceOf(Outcome.Done.class);
  }

  private String read(String key) {
    return submit(new Operation.Get(Key.utf8(key)))
            instanceof Outcome.Done(Result.Found found, var _)
        ? found.value().utf8()
        : "nothing";
  }

  private static Verdict result(CompletionStage<Verdict> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void theAnswerHasWhatTheBalancerSaysAfterTheCommand() {
    write("node/a", "state=in\nzone=east\n");
    write("balancer", "obstacles=of before\n");

    CompletableFuture<Verdict> answer = drains.drain("a").toCompletableFuture();
    assertThat(read("node/a")).isEqualTo("since=5\nstate=draining\nzone=east\n");
    assertThat(answer).isNotDone();
    write("balancer", "obstacles=shard 0 keeps its replica;another\n");

    assertThat(answer.join())
        .isEqualTo(
            new Verdict.Accepted(
                "1 of 1 shards still have a", List.of("shard 0 keeps its replica", "another")));
  }

  @Test
  void aNodeWithoutReplicasIsEmptyAtOnce() {
    write("node/b", "state=in\n");

    assertThat(result(drains.drain("b")))
        .isEqualTo(new Verdict.Accepted("b has no replicas, and gets none"));
    assertThat(read("node/b")).contains("state=draining");
  }

  @Test
  void aCommandIsCancelled() {
    write("node/b", "state=in\n");
    assertThat(result(drains.cancel("b"))).isEqualTo(new Verdict.NotFound("b is not draining"));
    result(drains.drain("b"));

    assertThat(result(drains.cancel("b"))).isInstanceOf(Verdict.Accepted.class);
    assertThat(read("node/b")).isEqualTo("since=5\nstate=in\n");
  }

  @Test
  void aRepeatedCommandIsRecordedOnce() {
    write("node/b", "state=in\n");
    result(drains.drain("b"));
    assertThat(repeats.take("drain-node", "b")).isTrue();

    result(drains.drain("b"));
    assertThat(repeats.take("drain-node", "b")).isFalse();
    assertThat(repeats.take("move-replica", "b")).as("other commands are new each time").isTrue();
  }

  @Test
  void aRemovalIsCancelledWhileTheNodeDrains() {
    write("node/b", "leaves=yes\nstate=draining\n");

    assertThat(result(drains.cancel("b"))).isInstanceOf(Verdict.Accepted.class);
    assertThat(read("node/b")).isEqualTo("since=5\nstate=in\n");
  }

  @Test
  void aNodeThatIsLeavingIsNotKept() {
    write("node/c", "leaves=yes\nstate=draining\ndrained=yes\n");

    assertThat(result(drains.cancel("c")))
        .isEqualTo(new Verdict.Impossible("c is leaving the cluster already"));
  }

  /** It must not count as a node of the cluster meanwhile. */
  @Test
  void aNodeThatIsAwayStaysSo() {
    write("node/b", "state=restarting\n");
    result(drains.drain("b"));
    assertThat(NodeEntries.isIn(CatalogEntry.parse(Bytes.utf8(read("node/b"))))).isFalse();

    result(drains.cancel("b"));
    assertThat(read("node/b")).isEqualTo("since=5\nstate=restarting\n");
  }

  @Test
  void onlyNodesThatThereAreCanBeDrained() {
    write("node/gone", "state=gone\n");
    for (String none : List.of("gone", "x")) {
      assertThat(result(drains.drain(none)))
          .isEqualTo(new Verdict.NotFound("there is no node " + none));
    }
  }

  @Test
  void aChangeInBetweenIsNotOverwritten() {
    write("node/b", "state=in\n");
    router.beforeNextWrite(() -> write("node/b", "state=gone\n"));

    assertThat(result(drains.drain("b"))).isEqualTo(new Verdict.NotFound("there is no node b"));
    assertThat(read("node/b")).isEqualTo("state=gone\n");
  }

  private static Status.Cluster cluster() {
    NodeId a = new NodeId("a", 1);
    Status.Peer replica = new Status.Peer(a, true, Optional.empty());
    return new Status.Cluster(
        List.of(
            new Status.Member(new NodeId("c", 1), "", Optional.empty(), "removing", true, true)),
        List.of(new Status.Shard(0, Optional.of(a), 1, 1, List.of(replica))));
  }

  @Test
  void anotherChangeOfTheEntryDoesNotStopTheDrain() {
    write("node/b", "state=in\n");
    router.beforeNextWrite(() -> write("node/b", "state=in\nzone=x\n"));

    assertThat(result(drains.drain("b"))).isInstanceOf(Verdict.Accepted.class);
    assertThat(read("node/b")).contains("state=draining", "zone=x");
  }
}
