package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.testing.Await;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks for mmapd's bug: a restarted former leader takes over with its old log, and loses the
 * writes that were acknowledged meanwhile. Here its old log is also longer than the others', and
 * ends with unacknowledged entries.
 */
@Tag("long")
class StaleLeaderIT {
  private static final int STALE_WRITES = 300;
  private static final int WRITES = 20;
  private static final int LARGE_VALUES = 80;
  private static final int LARGE = 100_000;
  private static final String PERSISTED =
      "memdi_raft_persisted_index{keyspace=\"default\",shard=\"0\"}";
  private static final Pattern BACK =
      Pattern.compile("shard 0: recovered as .* with the log \\((\\d+), (\\d+)]");

  private static final CuttableWiring WIRING = new CuttableWiring();

  /**
   * Snapshots are off, so the node must catch up from the log. An isolated leader accepts writes
   * for a few seconds before it steps down, and does not transfer its leadership for balance.
   */
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.through(WIRING, 1)
          .on(new PlainDisks())
          .with("memdi.raft.snapshot.memory-log-bytes", "64MiB")
          .with("memdi.raft.snapshot.log-entries", 200_000)
          .with("memdi.cluster.leaders", "spread")
          .with("memdi.cluster.rebalance-after", "10m")
          .with("memdi.raft.suspect-after.min", "5s")
          .with("memdi.raft.suspect-after.max", "6s");

  @Test
  void mmapdAnOldLeaderThatRestartsAmongOthersIsSentWhatItMissedAndNoMore() throws Exception {
    Node any = CLUSTER.nodes().getFirst();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      IntStream.range(0, LARGE_VALUES)
          .forEach(i -> write(clients, any, "large-" + i, "v".repeat(LARGE)));
      Stale stale = loseWithAStaleLog("among");
      Node old = stale.leader();
      List<Node> others = CLUSTER.without(old);
      CLUSTER.awaitLeader(0, others);
      clients.awaitProgressAt(others);
      clients.stop(); // so that what is sent from now on is what it missed

      long sent = WIRING.sentTo(old);
      WIRING.heal();
      old.start();
      CLUSTER.awaitWhole();
      assertThat(lastIndexAtStart(old)).as("its log on disk").isGreaterThanOrEqualTo(stale.last());
      awaitCaughtUp(old, others);
      assertThat(WIRING.sentTo(old) - sent)
          .as("bytes sent to it, where all that was written is %d", LARGE_VALUES * LARGE)
          .isLessThan(LARGE_VALUES * LARGE / 2);
      assertThat(old.metric("memdi_raft_snapshots_installed_total")).isZero();
      assertNothingOf(stale, clients);
      clients.judge();
    }
  }

  @Test
  void mmapdAnOldLeaderThatRestartsBesideOneThatKnowsMoreDoesNotTakeOver() throws Exception {
    // the first seed forms the cluster, so it must be among the nodes that return
    Node first = CLUSTER.nodes().getFirst();
    try (HttpClients test = HttpClients.none(CLUSTER)) {
      write(test, first, "beside-before", "1");
      Stale stale = loseWithAStaleLog("beside");
      Node old = stale.leader();
      List<Node> others = CLUSTER.without(old);
      Node witness = old == first ? others.getFirst() : first;
      Node successor = CLUSTER.awaitLeader(0, others);
      IntStream.range(0, WRITES).forEach(i -> write(test, successor, "beside-" + i, "new"));
      write(test, successor, "beside-before", "2");
      Await.until(
          "the other's copy", () -> Await.unless(applied(witness) >= applied(successor), "less"));
      assertThat(applied(successor)).as("they skip its indices").isGreaterThan(stale.last());

      Node.killAtOnce(others);
      WIRING.heal();
      old.start();
      witness.start();
      Node leader = CLUSTER.awaitLeader(0, List.of(old, witness));
      assertThat(lastIndexAtStart(old)).as("its log on disk").isGreaterThanOrEqualTo(stale.last());
      assertThat(leader).isEqualTo(witness);
      for (int i = 0; i < WRITES; i++) {
        assertFound(test.read(old, Key.utf8("beside-" + i)), "new");
      }
      assertFound(test.read(old, Key.utf8("beside-before")), "2");

      for (Node node : others) {
        if (!node.isAlive()) {
          node.start();
        }
      }
      CLUSTER.awaitWhole();
      assertNothingOf(stale, test);
      test.judge();
    }
  }

  /**
   * A leader that was cut off.
   *
   * @param prefix of the keys that it alone has
   * @param last the last index of its log
   */
  private record Stale(Node leader, String prefix, long last) {
    Key key(int number) {
      return Key.utf8(prefix + number);
    }
  }

  /**
   * Isolates a leader, lets it write entries to its disk that no other node gets, and kills it. If
   * it stepped down too early, the next leader is tried. That attempt uses other keys, because the
   * earlier writes may have been replicated after all.
   */
  private static Stale loseWithAStaleLog(String name) {
    Stale[] last = new Stale[1];
    AtomicInteger tries = new AtomicInteger();
    Await.until(
        "a leader with a stale log",
        () -> {
          WIRING.heal();
          CLUSTER.awaitWhole();
          Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
          String prefix = "stale-%s-%d-".formatted(name, tries.incrementAndGet());
          WIRING.isolate(leader);
          writeAlone(leader, prefix);
          JsonNode replica = replica(leader);
          long end = replica.path("lastIndex").asLong();
          long alone = end - replica.path("commitIndex").asLong();
          last[0] = new Stale(leader, prefix, end);
          return Await.unless(alone > WRITES * 2, alone + " entries are in no other log");
        });
    awaitPersisted(last[0]);
    last[0].leader().kill();
    return last[0];
  }

  /** The status shows the log in memory. A slow disk may lack its end for seconds. */
  private static void awaitPersisted(Stale stale) {
    Await.until(
        "its log on disk up to " + stale.last(),
        () -> {
          long index = stale.leader().metric(PERSISTED);
          return Await.unless(index >= stale.last(), "up to " + index);
        });
  }

  private static void writeAlone(Node leader, String prefix) {
    try (HttpClient http = HttpClient.newHttpClient()) {
      List<CompletableFuture<Integer>> answers =
          IntStream.range(0, STALE_WRITES)
              .mapToObj(i -> Operation.Set.of(Key.utf8(prefix + i), Bytes.utf8("stale")))
              .map(set -> HttpMapping.request(leader, set, Ack.DISK, Duration.ofSeconds(2)))
              .map(request -> http.sendAsync(request, BodyHandlers.discarding()))
              .map(
                  sent -> sent.handle((answer, failed) -> answer == null ? 0 : answer.statusCode()))
              .toList();
      for (CompletableFuture<Integer> answer : answers) {
        assertThat(answer.join())
            .as("one alone acknowledges nothing: 0 is a connection that was not taken")
            .isIn(0, 503, 504);
      }
    }
  }

  private static void assertNothingOf(Stale stale, HttpClients clients) {
    for (int i = 0; i < STALE_WRITES; i++) {
      Node node = CLUSTER.nodes().get(i % CLUSTER.nodes().size());
      assertThat(clients.read(node, stale.key(i))).isInstanceOf(Result.Missing.class);
    }
  }

  private static void assertFound(Result result, String value) {
    assertThat(result)
        .isInstanceOfSatisfying(
            Result.Found.class, found -> assertThat(found.value()).isEqualTo(Bytes.utf8(value)));
  }

  private static void awaitCaughtUp(Node node, List<Node> others) {
    Await.until(
        "its copy",
        () -> {
          long applied = applied(others.getFirst());
          return Await.unless(applied(node) >= applied, "less than " + applied);
        });
  }

  private static long lastIndexAtStart(Node node) throws Exception {
    Matcher line = BACK.matcher(node.said());
    assertThat(line.find()).as("it says what log it came back with").isTrue();
    return Long.parseLong(line.group(2));
  }

  private static long applied(Node node) throws Exception {
    return replica(node).path("appliedIndex").asLong();
  }

  private static JsonNode replica(Node node) throws Exception {
    return node.status().path("shards").path(0);
  }

  private static void write(HttpClients clients, Node node, String key, String value) {
    Operation.Set set = Operation.Set.of(Key.utf8(key), Bytes.utf8(value));
    Await.until(
        "a write of " + key,
        () -> {
          Outcome outcome = clients.ask(node, set);
          return Await.unless(outcome instanceof Outcome.Done, outcome.toString());
        });
  }
}
