package dev.memdi.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.catalog.command.OneShardRouter;
import dev.memdi.catalog.entry.ClusterCatalog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The actors of several nodes that share a catalog. */
@Tag("long")
class CatalogTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Object> probe = kit.createTestProbe();
  private final OneShardRouter router = new OneShardRouter();
  private final AtomicLong millis = new AtomicLong(1_700_000_000_000L);

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  /** What one node has of the catalog. */
  private final class NodeActors {
    private final AtomicReference<ClusterCatalog> copy = new AtomicReference<>(ClusterCatalog.NONE);
    private final ActorRef<CatalogWriter.Command> writer;

    NodeActors(String name) {
      writer = kit.spawn(CatalogWriter.create(router, name, clock()));
      kit.spawn(
          CatalogFollower.create(
              router,
              Optional.empty(),
              catalog -> {
                copy.set(catalog);
                writer.tell(new CatalogWriter.CatalogChanged(catalog));
              }));
    }

    String state(String node) {
      return copy.get().entry(ClusterCatalog.keyOfNode(node)).field("state");
    }

    List<String> operations() {
      return copy.get().operations(0).stream().map(CatalogTest::text).toList();
    }
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public long nanos() {
        return 0;
      }

      @Override
      public long epochMillis() {
        return millis.incrementAndGet();
      }
    };
  }

  private static String text(ClusterOperation operation) {
    return (operation.user() + " " + operation.action() + " " + operation.target()).strip();
  }

  private static ClusterView view(NodeId... nodes) {
    return new ClusterView(
        Stream.of(nodes).map(id -> ViewNodes.of(id, id.name() + ":1", true, false)).toList());
  }

  private void awaitOperations(NodeActors node, String... expected) {
    probe.awaitAssert(() -> assertThat(node.operations()).containsExactly(expected));
  }

  @Test
  void everyNodeHearsWhichNodesJoinCrashAndRestart() {
    NodeActors a = new NodeActors("a");
    a.writer.tell(new CatalogWriter.LeaderChanged(true));
    a.writer.tell(new CatalogWriter.ViewChanged(view(new NodeId("a", 1), new NodeId("b", 2))));
    awaitOperations(a, "join a", "join b");

    a.writer.tell(new CatalogWriter.ViewChanged(view(new NodeId("a", 1), new NodeId("b", 3))));
    awaitOperations(a, "join a", "join b", "crash b", "restart b");
    a.writer.tell(new CatalogWriter.ViewChanged(view(new NodeId("a", 1))));

    NodeActors late = new NodeActors("c");
    awaitOperations(late, "join a", "join b", "crash b", "restart b", "crash b");
  }

  /** Others mark a dead node as down within seconds if a third one waits to leave or to rejoin. */
  @Test
  void aNodeThatDiedIsNotTakenForOneThatWasStopped() {
    NodeActors a = new NodeActors("a");
    a.writer.tell(new CatalogWriter.LeaderChanged(true));
    a.writer.tell(new CatalogWriter.ViewChanged(view(new NodeId("a", 1), new NodeId("b", 2))));
    awaitOperations(a, "join a", "join b");

    a.writer.tell(new CatalogWriter.ViewChanged(view(new NodeId("a", 1))));

    probe.awaitAssert(() -> assertThat(a.state("b")).isEqualTo("down"));
    assertThat(a.operations()).containsExactly("join a", "join b", "crash b");
  }

  @Test
  void nextLeaderRecordsACrashOnceAndWithItsTime() {
    NodeActors a = new NodeActors("a");
    NodeActors b = new NodeActors("b");
    NodeId crashed = new NodeId("b", 2);
    ClusterView both = view(new NodeId("a", 1), crashed);
    a.writer.tell(new CatalogWriter.ViewChanged(both));
    b.writer.tell(new CatalogWriter.ViewChanged(both));
    b.writer.tell(new CatalogWriter.LeaderChanged(true));
    awaitOperations(a, "join a", "join b");

    a.writer.tell(new CatalogWriter.ProcessEnded(crashed));
    a.writer.tell(new CatalogWriter.RecordOperation("", "look", ""));
    awaitOperations(a, "join a", "join b", "look");
    long later = millis.addAndGet(300_000);
    a.writer.tell(new CatalogWriter.ProcessEnded(crashed));
    a.writer.tell(new CatalogWriter.LeaderChanged(true));

    awaitOperations(a, "join a", "join b", "look", "crash b");
    assertThat(a.copy.get().operations(0).getLast().epochMillis()).isLessThan(later);
    assertThat(a.state("b")).as("it keeps its replicas").isEqualTo("in");
  }

  /** The next process of that name is another one. */
  @Test
  void aNodeThatIsStoppedIsExpectedBackAndNotOnceItHasDied() {
    NodeActors a = new NodeActors("a");
    NodeId self = new NodeId("a", 1);
    NodeId first = new NodeId("b", 2);
    a.writer.tell(new CatalogWriter.LeaderChanged(true));
    a.writer.tell(new CatalogWriter.ViewChanged(view(self, first)));
    awaitOperations(a, "join a", "join b");

    a.writer.tell(
        new CatalogWriter.ViewChanged(
            new ClusterView(
                List.of(
                    view(self).nodes().getFirst(),
                    new ClusterView.Node(
                        first,
                        "b:1",
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        true,
                        Long.MAX_VALUE,
                        true,
                        ClusterView.Node.LATEST,
                        true,
                        Long.MAX_VALUE)))));
    a.writer.tell(new CatalogWriter.ViewChanged(view(self)));
    awaitOperations(a, "join a", "join b", "leave b");
    assertThat(a.state("b")).isEqualTo("restarting");

    a.writer.tell(new CatalogWriter.ViewChanged(view(self, new NodeId("b", 3))));
    awaitOperations(a, "join a", "join b", "leave b", "join b");
    a.writer.tell(new CatalogWriter.ViewChanged(view(self)));
    awaitOperations(a, "join a", "join b", "leave b", "join b", "crash b");
    probe.awaitAssert(() -> assertThat(a.state("b")).isEqualTo("down"));
  }

  @Test
  void twoNodesThatBothBelieveToLeadRecordEachChangeOnce() {
    NodeActors a = new NodeActors("a");
    NodeActors b = new NodeActors("b");
    ClusterView both = view(new NodeId("a", 1), new NodeId("b", 2));
    for (NodeActors node : List.of(a, b)) {
      node.writer.tell(new CatalogWriter.LeaderChanged(true));
      node.writer.tell(new CatalogWriter.ViewChanged(both));
    }

    ClusterView later = view(new NodeId("a", 1), new NodeId("c", 3));
    awaitOperations(a, "join a", "join b");
    a.writer.tell(new CatalogWriter.ViewChanged(later));
    b.writer.tell(new CatalogWriter.ViewChanged(later));

    awaitOperations(b, "join a", "join b", "join c", "crash b");
  }

  /** A node that has just started may hear of the others one by one. */
  @Test
  void aNodeThatIsMissingForAMomentHasNotLeft() {
    NodeActors a = new NodeActors("a");
    ClusterView both = view(new NodeId("a", 1), new NodeId("b", 2));
    a.writer.tell(new CatalogWriter.ViewChanged(both));
    a.writer.tell(new CatalogWriter.LeaderChanged(true));
    awaitOperations(a, "join a", "join b");

    a.writer.tell(new CatalogWriter.ViewChanged(view(new NodeId("a", 1))));
    a.writer.tell(new CatalogWriter.ViewChanged(both));
    a.writer.tell(
        new CatalogWriter.RecordOperation("", "look", "")); // what comes before it is written

    awaitOperations(a, "join a", "join b", "look");
  }

  @Test
  void aCommandIsRecordedOnceAlthoughTheAnswerToItsWriteWasLost() {
    NodeActors a = new NodeActors("a");
    router.loseAnswers(1);

    a.writer.tell(new CatalogWriter.RecordOperation("alice", "remove-node", "b"));
    a.writer.tell(new CatalogWriter.RecordOperation("", "transfer-leadership", "shard 1 to c"));

    awaitOperations(a, "alice remove-node b", "transfer-leadership shard 1 to c");
  }

  @Test
  void clientThatHasSeenSomeOperationsIsToldTheLaterOnes() {
    NodeActors a = new NodeActors("a");
    a.writer.tell(new CatalogWriter.RecordOperation("alice", "first", ""));
    awaitOperations(a, "alice first");
    long next = a.copy.get().operations(0).getLast().revision().index() + 1;

    a.writer.tell(new CatalogWriter.RecordOperation("alice", "second", ""));

    awaitOperations(a, "alice first", "alice second");
    assertThat(a.copy.get().operations(next))
        .extracting(ClusterOperation::action)
        .containsExactly("second");
  }
}
