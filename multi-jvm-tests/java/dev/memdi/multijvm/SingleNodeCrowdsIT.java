package dev.memdi.multijvm;

import static dev.memdi.multijvm.CrowdGenerator.HYBRID;
import static dev.memdi.multijvm.CrowdGenerator.SEARCH;
import static dev.memdi.multijvm.CrowdGenerator.SET;
import static dev.memdi.multijvm.CrowdGenerator.SET_OWN;
import static dev.memdi.multijvm.CrowdSocket.OK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.multijvm.Crowd.Form;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.multijvm.Crowd.Layout;
import dev.memdi.multijvm.Crowd.Reading;
import dev.memdi.multijvm.CrowdCall.Data;
import dev.memdi.multijvm.CrowdCall.Template;
import dev.memdi.multijvm.CrowdCluster.Shape;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Chosen crowds at one node. Tests of the same order share it. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SingleNodeCrowdsIT extends ServingCrowds {
  private static final Shape ONE_NODE = new Shape(1, HEAP_MIB, true);
  private static final Shape LARGER_NODE = new Shape(1, 512, true);

  @Order(1)
  @Test
  void thousandSmallWritesSucceedOrFindTheNodeFull() throws Exception {
    Group writers = Group.of(1000, SET_OWN, 50_000);
    assertAnswers(ONE_NODE, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 80, writers), 1000, OK, "OOM");
  }

  @Order(1)
  @Test
  void searchesInTransactionsAllSucceed() throws Exception {
    Group searchers = Group.of(20, SEARCH, 5_000_000).in(Form.MULTI, 40);
    assertAnswers(ONE_NODE, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 0, searchers), 20, OK);
  }

  @Order(1)
  @Test
  void hybridSearchesAllSucceed() throws Exception {
    Group searchers = Group.of(100, HYBRID, 5_000_000);
    assertAnswers(ONE_NODE, Crowd.of(Layout.EIGHT_SHARDS_IN_MEMORY, 0, searchers), 100, OK);
  }

  @Order(1)
  @Test
  void pipelineOfHundredMegabytesIsReadLateBesideOtherClients() throws Exception {
    Template swap = new Template(Data.STRING, "GETSET <data> <value>");
    Group late = Group.of(1, swap, 100_000).in(Form.PIPELINE, 1000).thatRead(Reading.LATE);
    Group others = Group.of(5, SET, 100_000).times(100);
    assertAnswers(ONE_NODE, Crowd.of(Layout.ONE_SHARD_IN_MEMORY, 0, late, others), 1500, OK);
  }

  /** Leaves its node full, so the next test has another one. */
  @Order(2)
  @Test
  void fullNodeTakesNoWriteWhileItRebuildsItsIndex() throws Exception {
    on(ONE_NODE, test, FullRestart::assertNoWriteTakesTheMemoryOfTheIndex);
    stop(false);
  }

  /** Runs first on its node, where no other HTTP client has a connection. */
  @Order(3)
  @Test
  void healthChecksAreAnsweredAtTheLimitOfHttpConnections() throws Exception {
    withConnections(connections -> {
      Node node = running.orElseThrow().nodes.getFirst();
      assertThat(connections.get(1024, "/watch")).containsOnly(200);
      CrowdSocket.probe(node, "/health/live");
      assertThat(connections.get(10_000 - 1024, "/kv/absent")).containsOnly(404);
      assertThat(connections.get(8, "/kv/absent")).containsOnly(503);
      CrowdSocket.probe(node, "/health/live");
      CrowdSocket.probe(node, "/metrics");
    });
  }

  @Order(4)
  @Test
  void thousandWorkersBlockOnHundredQueues() throws Exception {
    withConnections(connections -> connections.assertWorkersGetJobs(1000, 100));
  }

  @Order(4)
  @Test
  void subscribersKeepThousandsOfChannels() throws Exception {
    withConnections(connections -> connections.assertSubscribersGetMessages(30, 5000));
  }

  @Order(4)
  @Test
  void trackedKeysStayValidWithoutWrites() throws Exception {
    withConnections(connections -> connections.assertCachesStayValid(40, 5000));
  }

  private void withConnections(ThrowingConsumer<ManyConnections> use) throws Exception {
    on(
        LARGER_NODE,
        test,
        nodes -> {
          try (ManyConnections connections = new ManyConnections(nodes.nodes.getFirst())) {
            use.accept(connections);
          }
          nodes.assertRecovered();
        });
  }
}
