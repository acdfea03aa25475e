package dev.memdi.multijvm;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Leaderless keyspaces on nodes that live and do not hear each other. Each test has keys of its
 * own.
 */
@Tag("cluster")
@Tag("long")
class LeaderlessSplitTest {

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .noticingSplits()
          .with(
              "memdi.keyspaces",
              "[{name=default},{name=last,mode=leaderless},"
                  + "{name=siblings,mode=leaderless,merge=siblings}]")
          .preparing(EmbeddedNode::embedWithGates);

  /** Enough for keys of each kind in several partitions. */
  private static final int KEYS = 4;

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<LeaderlessKeys> keyspaces =
      List.of(new LeaderlessKeys(http, "last", false), new LeaderlessKeys(http, "siblings", true));

  @AfterEach
  void close() {
    http.close();
  }

  @Test
  void everyNodeTakesWritesAloneAndNoneIsLostWhenTheSplitHeals() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    writeBefore("early");
    writeBefore("late");
    awaitMerged(nodes);

    nodes.forEach(node -> EmbeddedNode.isolate(node, nodes));
    writeAtEach(nodes, "early"); // while they still take each other for reachable
    awaitAlone(nodes);
    writeAtEach(nodes, "late");
    for (Node node : nodes) {
      differences(node, "one").ifPresent(LeaderlessSplitTest::fail);
    }

    nodes.forEach(node -> EmbeddedNode.heal(node, nodes));
    awaitMerged(nodes);
  }

  @Test
  void aNodeThatWasKilledDuringTheSplitShowsNothingOldWhenItIsBack() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    Node killed = nodes.getLast();
    List<Node> others = CLUSTER.without(killed);
    writeBefore("while-it-is-down");
    writeBefore("when-it-is-back");
    awaitMerged(nodes);

    nodes.forEach(node -> EmbeddedNode.isolate(node, nodes));
    killed.kill();
    writeAtEach(others, "while-it-is-down");
    others.forEach(node -> EmbeddedNode.heal(node, nodes));
    awaitMerged(others);

    killed.start();
    keyspaces.forEach(keys -> keys.merge(nodes));
    awaitNoneWrong(killed, "one");
    writeAtEach(List.of(killed), "when-it-is-back");
    awaitMerged(nodes);
    CLUSTER.awaitWhole();
  }

  private static void fail(String found) {
    throw new AssertionError(found);
  }

  private void writeBefore(String when) throws IOException, InterruptedException {
    List<Node> nodes = CLUSTER.nodes();
    for (LeaderlessKeys keys : keyspaces) {
      for (int i = 0; i < KEYS; i++) {
        Node node = nodes.get(i % nodes.size());
        String which = when + "-" + i;
        for (String kind : List.of("kept", "changed", "deleted-and-written", "deleted-by-all")) {
          keys.put(node, kind + "-" + which, "old");
        }
        for (Node deletes : nodes) {
          keys.put(node, "deleted-by-" + deletes + "-" + which, "old");
        }
        keys.increment(node, "counter-" + which, 1_000);
        keys.increment(node, "deleted-counter-" + which, 1_000);
      }
    }
  }

  private void writeAtEach(List<Node> nodes, String when) throws IOException, InterruptedException {
    long amount = 1;
    for (Node node : nodes) {
      for (LeaderlessKeys keys : keyspaces) {
        for (int i = 0; i < KEYS; i++) {
          String which = when + "-" + i;
          keys.put(node, "new-at-" + node + "-" + which, "of " + node);
          keys.put(node, "new-at-all-" + which, "of " + node);
          keys.change(node, "changed-" + which, "of " + node);
          keys.delete(node, "deleted-by-" + node + "-" + which);
          keys.delete(node, "deleted-by-all-" + which);
          keys.increment(node, "counter-" + which, amount);
          if (node == nodes.get(i % nodes.size())) {
            keys.delete(node, "deleted-and-written-" + which);
            keys.delete(node, "deleted-counter-" + which);
          } else {
            keys.put(node, "deleted-and-written-" + which, "of " + node);
            keys.increment(node, "deleted-counter-" + which, amount);
          }
        }
      }
      amount *= 10;
    }
  }

  private static void awaitAlone(List<Node> nodes) {
    for (Node node : nodes) {
      Await.until(
          node + " that reaches no other",
          () -> {
            long reached =
                node.cluster()
                    .path("nodes")
                    .valueStream()
                    .filter(each -> each.path("reachable").asBoolean())
                    .count();
            return Await.unless(reached <= 1, "it reaches " + (reached - 1));
          });
    }
  }

  /** Returns when each of these nodes by itself shows what was written at any of them. */
  private void awaitMerged(List<Node> nodes) throws IOException, InterruptedException {
    keyspaces.forEach(keys -> keys.merge(nodes));
    for (Node node : nodes) {
      Await.until("all that was written, at " + node, () -> differences(node, "one"));
    }
    // Whatever one of them still had to tell would show now.
    String read = nodes.equals(CLUSTER.nodes()) ? "all" : "quorum";
    awaitNoneWrong(nodes.getFirst(), read);
  }

  /** Returns when a node has answered all reads. It may refuse some at first, but not be wrong. */
  private void awaitNoneWrong(Node node, String read) {
    Await.until(
        "answers of " + node,
        () -> {
          differences(node, read).ifPresent(LeaderlessSplitTest::fail);
          return Optional.empty();
        });
  }

  private Optional<String> differences(Node node, String read)
      throws IOException, InterruptedException {
    for (LeaderlessKeys keys : keyspaces) {
      Optional<String> found = keys.differences(node, read);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}
