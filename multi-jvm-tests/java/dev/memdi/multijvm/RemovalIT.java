package dev.memdi.multijvm;

import static dev.memdi.multijvm.Commands.memdi;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.multijvm.Commands.Said;
import dev.memdi.testing.Await;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A removed node's replicas move to other nodes before it leaves. Each test replaces one node. */
@Tag("long")
class RemovalIT {
  private static final int SHARDS = 3;

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(SHARDS).on(new PlainDisks()).with("memdi.placement.report-interval", "3s");

  @Test
  void eachShardKeepsThreeVotersAndTheRemovalSurvivesARestart() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Node removed = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      Node ordered = CLUSTER.without(removed).getFirst();
      Node witness = CLUSTER.without(removed).getLast();
      Node spare = CLUSTER.add("d");
      spare.start();
      Await.until("a spare node", () -> Await.unless(spare.isReady(), "it is not ready"));
      try (VoterWatch watch = VoterWatch.start(witness)) {
        // no replica moves to the spare node yet, since it has just joined
        assertThat(remove(ordered, removed).body())
            .contains("%d of %d shards still have %s".formatted(SHARDS, SHARDS, removed));
        remove(witness, removed); // a second order is not recorded
        ordered.kill();
        assertThat(removed.isAlive()).isTrue();
        ordered.start();
        removed.awaitEnd();
        assertThat(removed.exitCode()).isZero();
        CLUSTER.forget(removed);
        clients.forget(removed);
        CLUSTER.awaitWhole();
        assertThat(watch.tooFew()).isEmpty();
      }
      clients.awaitProgress();
      clients.judge();
      Await.until(
          "the end of the removal in the catalog",
          () -> {
            String operations = witness.send("GET", "/cluster/operations").body();
            return Await.unless(
                operations.contains("\"leave\",\"target\":\"%s\"".formatted(removed))
                    && operations.split(removalOf(removed), -1).length == 2,
                operations);
          });
    }
  }

  @Test
  void commandsDrainANodeToANewOneAndRemoveIt() throws Exception {
    Node old = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    Await.until(
        "the reason why no other node can take the replica",
        () -> {
          Said full = memdi(old, "drain", old.name());
          return Await.unless(
              full.exitCode() == 0
                  && full.text()
                      .startsWith("%d of %d shards still have %s".formatted(SHARDS, SHARDS, old))
                  && full.text().contains("shard 0 keeps its replica on " + old),
              full.text());
        });

    Node spare = CLUSTER.add("e");
    spare.start();
    Await.until(
        "a spare node",
        () -> Await.unless(spare.isReady(), spare.status().path("readiness").asText()));
    Said drained = memdi(spare, "drain", old.name(), "--wait");
    assertThat(drained.exitCode()).as(drained.text()).isZero();
    assertThat(drained.text()).endsWith(old + " has no replica any more.\n");
    awaitText(spare, "(?s)NODE .*\n%s +drained .* 0 +0\n.*".formatted(old), "nodes");
    awaitText(spare, "(?s)SHARD .*\n0 +default +[a-e] [^\n]*\\be\\b.*", "shards");

    Node leader = CLUSTER.awaitLeader(0, CLUSTER.without(old));
    Said stopped = memdi(spare, "stop", leader.name());
    assertThat(stopped.text()).startsWith(leader + " transfers its leaderships and stops\n");
    leader.awaitEnd();
    assertThat(leader.exitCode()).isZero();
    leader.start();
    Await.until("its return", () -> Await.unless(leader.isReady(), "it is not ready"));

    Await.until(
        "the command to remove " + old,
        () -> { // refused while the shard seems to have no leader
          Said removed = memdi(spare, "remove", old.name());
          return Await.unless(removed.exitCode() == 0, removed.toString());
        });
    old.awaitEnd();
    CLUSTER.forget(old);
    assertThat(old.exitCode()).isZero();
    Await.until(
        "the removal in the catalog",
        () -> {
          String operations = spare.send("GET", "/cluster/operations").body();
          return Await.unless(operations.contains(removalOf(old)), operations);
        });
    assertThat(memdi(spare, "operations").text())
        .containsSubsequence("drain-node", "move-replica", "stop-node", "remove-node");
  }

  /** A table shows one moment, and lacks what a busy node did not report in time. */
  private static void awaitText(Node node, String expected, String command) {
    Await.until(
        command,
        () -> {
          Said said = memdi(node, command);
          return Await.unless(said.text().matches(expected), said.toString());
        });
  }

  /** Returns a part of the node's removal in the list of operations. */
  private static String removalOf(Node node) {
    return "\"remove-node\",\"target\":\"%s\"".formatted(node);
  }

  /** Retries the command while the catalog does not respond, as the error message advises. */
  private static HttpResponse<String> remove(Node asked, Node removed) throws Exception {
    List<HttpResponse<String>> answers = new ArrayList<>();
    Await.until(
        "an answer of the catalog",
        () -> {
          answers.add(asked.send("DELETE", "/cluster/nodes/" + removed));
          return Await.unless(answers.getLast().statusCode() == 202, answers.getLast().body());
        });
    return answers.getLast();
  }

  /** Looks for a shard with fewer than three voters, again and again. */
  private static final class VoterWatch implements AutoCloseable {
    /** Shorter than the transfer of a replica, during which a voter would be missing. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Node witness;
    private final Thread thread;
    private volatile String tooFew = "";
    private volatile boolean ended;

    private VoterWatch(Node witness) {
      this.witness = witness;
      this.thread = Thread.ofVirtual().unstarted(this::run);
    }

    static VoterWatch start(Node witness) {
      VoterWatch watch = new VoterWatch(witness);
      watch.thread.start();
      return watch;
    }

    private void run() {
      while (!ended) {
        try {
          for (JsonNode shard : witness.cluster().path("shards")) {
            if (!shard.path("leader").isNull() && voters(shard).size() < 3 && tooFew.isEmpty()) {
              tooFew = Instant.now() + " " + shard;
            }
          }
        } catch (Exception e) {
          tooFew = e.toString();
          return;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }

    private static Set<String> voters(JsonNode shard) {
      return shard
          .path("replicas")
          .valueStream()
          .filter(replica -> replica.path("voter").asBoolean())
          .map(replica -> replica.path("node").asText())
          .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The first shard with a leader and too few voters, and when it was seen; empty if none was.
     */
    String tooFew() {
      return tooFew;
    }

    @Override
    public void close() {
      ended = true; // it exits after its next check
    }
  }
}
