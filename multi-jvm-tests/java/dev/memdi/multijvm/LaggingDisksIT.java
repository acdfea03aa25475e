package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes that acknowledge writes before they are on disk, in keyspaces with and without leaders. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class LaggingDisksIT {
  private static final List<String> LEADERLESS = List.of("sync", "async");
  private static final int LEADERLESS_WRITES = TestProfile.size(40, 150);

  /** Logs long enough that nothing is compacted: no node needs more than a tail. */
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .noticingSilence()
          .on(new PlainDisks())
          .lagging()
          .with(
              "memdi.keyspaces",
              "[{name=default},{name=sync,mode=leaderless,durability=sync},"
                  + "{name=async,mode=leaderless,durability=async}]")
          .with("memdi.raft.snapshot.log-bytes", "64MiB")
          .with("memdi.raft.snapshot.log-entries", 1_000_000);

  @Test
  @Order(1)
  void killedNodeComesBackWithItsOwnLog() throws Exception {
    List<String> before = CLUSTER.members(CLUSTER.nodes().getFirst());
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      for (Node node : TestProfile.size(List.of(leader), CLUSTER.nodes())) {
        node.kill();
        clients.awaitProgress();

        node.start();
        awaitWholeAndComplete();
        assertThat(node.metric("memdi_raft_snapshots_installed_total")).isZero();
        clients.awaitProgress();
      }
      clients.judge();
    }
    assertThat(CLUSTER.members(CLUSTER.nodes().getFirst())).isEqualTo(before);
  }

  @Test
  @Order(2)
  void gracefulStopOfAllLosesNothingButAfterAKillOfAllTheShardsWait() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    assertThat(first.send("PUT", "/kv/kept?timeout=20s").statusCode()).isBetween(200, 299);
    stopAllGracefully();
    killAllAndLetThemContinue(first);
  }

  private static void stopAllGracefully() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (String keyspace : LEADERLESS) {
        awaitSuccess(CLUSTER.nodes().getLast(), "PUT", "/kv/stopped?ack=one&keyspace=" + keyspace);
      }
      Node.terminateAtOnce(CLUSTER.nodes());
      Node.startAtOnce(CLUSTER.nodes());
      awaitWholeAndComplete();
      clients.awaitProgress();
      clients.judge();
    }
    for (Node node : CLUSTER.nodes()) {
      assertThat(node.said()).doesNotContain("lost its majority");
    }
    for (String keyspace : LEADERLESS) {
      awaitSuccess(CLUSTER.nodes().getFirst(), "GET", "/kv/stopped?read=one&keyspace=" + keyspace);
    }
  }

  private static void awaitSuccess(Node node, String method, String target) {
    Await.until(
        method + " " + target,
        () -> {
          HttpResponse<String> answer = node.send(method, target);
          return Await.unless(answer.statusCode() < 300, answer + answer.body());
        });
  }

  private static void killAllAndLetThemContinue(Node first) throws Exception {
    DiskWriters writers = DiskWriters.start(CLUSTER.nodes(), LEADERLESS, "");
    writers.await(LEADERLESS_WRITES);
    Node.killAtOnce(CLUSTER.nodes());
    writers.end();
    Node.startAtOnce(CLUSTER.nodes());
    awaitLostMajority();
    assertThat(first.isReady()).isFalse();

    // a graceful stop does not restore the writes that the crash lost
    Node.terminateAtOnce(CLUSTER.nodes());
    Node.startAtOnce(CLUSTER.nodes());
    awaitLostMajority();
    continueWithALoss(first);
    awaitWholeAndComplete();
    assertThat(first.send("GET", "/kv/kept?timeout=20s").statusCode()).isEqualTo(200);
    assertThat(writers.wrongAt(CLUSTER.nodes())).as("leaderless writes with ack=disk").isEmpty();
    long lossy = 0;
    for (Node node : CLUSTER.nodes()) {
      lossy += node.metric("memdi_raft_lossy_elections_total");
    }
    assertThat(lossy).isPositive();
  }

  private static void continueWithALoss(Node node) {
    Await.until(
        "the setting that lets the shards go on",
        () -> {
          HttpResponse<String> answer =
              node.send(
                  "PUT",
                  "/cluster/settings/memdi.cluster.on-majority-loss",
                  BodyPublishers.ofString("continue"));
          return Await.unless(answer.statusCode() == 202, answer.body());
        });
  }

  private static void awaitLostMajority() {
    Await.until(
        "a lost majority, as every node says",
        () -> {
          for (Node node : CLUSTER.nodes()) {
            if (node.metric("memdi_raft_majority_lost") < CLUSTER.shards()) {
              return Optional.of(node + ": " + node.status());
            }
          }
          return Optional.empty();
        });
  }

  private static void awaitWholeAndComplete() {
    CLUSTER.awaitWhole();
    Await.until(
        "replicas that have all that they acknowledged",
        () -> {
          for (Node node : CLUSTER.nodes()) {
            if (node.metric("memdi_raft_forgetful") > 0) {
              return Optional.of(node + ": " + node.status());
            }
          }
          return Optional.empty();
        });
  }
}
