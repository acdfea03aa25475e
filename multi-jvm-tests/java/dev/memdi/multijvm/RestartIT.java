package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes without disks are killed or stopped while clients work, and return without data. A planned
 * stop must cost clients nothing but a moment. {@link SmokeIT} kills nodes with disks.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class RestartIT {
  private static final int WRITERS = 8;
  private static final int ANSWERS_FIRST = 50;

  /** How long a stopping node waits for a request in flight; see its HTTP edge. */
  private static final Duration PATIENCE = Duration.ofMillis(200);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(3).outwaitingStalls();

  @Test
  void aKilledLeaderIsReplacedAndTakenInAgain() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    killUnderLoad(leader);
  }

  @Test
  void aKilledFollowerIsNotMissedAndTakenInAgain() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    killUnderLoad(CLUSTER.without(leader).getFirst());
  }

  private static void killUnderLoad(Node node) throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      clients.continueWithout(node);
      clients.continueWith(node);
      clients.judge();
    }
  }

  @Test
  void allNodesRestartOneAfterTheOtherAndNoRequestFailsAtANodeThatHasJoined() throws Exception {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      for (Node node : CLUSTER.nodes()) {
        node.terminate();
        clients.awaitProgress();

        clients.startAgain(node);
        CLUSTER.awaitWhole();
        clients.awaitProgress();
      }
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE) // it leaves a node stopped
  void requestsOfKeptConnectionsAreAnsweredAndTheirEndIsTold() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    List<KeepAliveWriter> writers =
        IntStream.range(0, WRITERS)
            .mapToObj(i -> new KeepAliveWriter(leader, "planned-" + i))
            .toList();
    writers.forEach(Thread::start);
    Await.until(
        "the writers' progress",
        () ->
            Await.unless(
                writers.stream().allMatch(writer -> writer.acknowledged() >= ANSWERS_FIRST),
                ends(writers)));

    long stopAt = System.nanoTime();
    leader.terminate();
    Await.until(
        "the end of the writers",
        () -> Await.unless(writers.stream().noneMatch(Thread::isAlive), ends(writers)));

    assertThat(writers)
        .as("what was asked before the stop is answered: " + ends(writers))
        .allMatch(writer ->
            writer.unansweredSentAt().isEmpty()
                || writer.unansweredSentAt().getAsLong() - stopAt > 0);
    assertThat(writers)
        .as("who was let run is told: " + ends(writers))
        .allMatch(writer -> writer.toldToClose() || isLate(writer));
    assertThat(writers)
        .as("and answered to the last: " + ends(writers))
        .allMatch(writer -> writer.unansweredSentAt().isEmpty() || isLate(writer));
    nothingAcknowledgedIsLost(writers, CLUSTER.without(leader).getFirst());
  }

  /** Whether the writer was descheduled for longer than the node waits, and so may be too late. */
  private static boolean isLate(KeepAliveWriter writer) {
    return writer.silence().compareTo(PATIENCE) >= 0;
  }

  private static void nothingAcknowledgedIsLost(List<KeepAliveWriter> writers, Node witness) {
    for (KeepAliveWriter writer : writers) {
      List<Key> keys = List.copyOf(writer.written().keySet());
      assertThat(ManyKeys.read(witness, keys)).isEqualTo(writer.written());
    }
  }

  private static String ends(List<KeepAliveWriter> writers) {
    return writers.stream()
        .map(w ->
            "%s: %d answers, %s after %s".formatted(w.getName(), w.answers(), w.end(), w.silence()))
        .toList()
        .toString();
  }
}
