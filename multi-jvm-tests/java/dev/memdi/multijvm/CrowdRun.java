package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.multijvm.Crowd.Event;
import dev.memdi.multijvm.Crowd.Group;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lets a cluster serve one {@link Crowd} in a new keyspace, and checks the cluster afterwards. */
final class CrowdRun {
  private static final Duration MIN_TIME = Duration.ofSeconds(4);

  /** More than {@code memdi.raft.snapshot.log-bytes}. */
  private static final long BEYOND_THE_LOG = 72L << 20;

  /** A stopping node gives up its last requests after this time, or after a longer stall. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(15);

  private static final Duration STALL = Duration.ofSeconds(3);

  private final CrowdCluster cluster;
  private final Crowd crowd;
  private final CrowdAnswers answers = new CrowdAnswers();
  private final List<String> notes = new ArrayList<>();
  private boolean mayBeUnknown = true;

  private CrowdRun(CrowdCluster cluster, Crowd crowd) {
    this.cluster = cluster;
    this.crowd = crowd;
  }

  /**
   * Runs the crowd, and prints a line about it.
   *
   * @param maxTime after this time, clients leave without their remaining replies
   */
  static CrowdAnswers serve(CrowdCluster cluster, String name, Crowd crowd, Duration maxTime)
      throws Exception {
    CrowdRun run = new CrowdRun(cluster, crowd);
    long begun = System.nanoTime();
    String result = "FAILED";
    try {
      run.serve(maxTime);
      result = "survived";
      return run.answers;
    } catch (Exception | AssertionError e) {
      run.notes.add("%.300s".formatted(e).replace('\n', ' '));
      throw e;
    } finally {
      System.out.printf(
          Locale.ROOT,
          "%s: %s in %.1f s | %s | %s | %s%n",
          name,
          result,
          (System.nanoTime() - begun) / 1e9,
          crowd,
          run.answers,
          String.join(", ", run.notes));
    }
  }

  private void serve(Duration maxTime) throws Exception {
    String keyspace = cluster.createKeyspace(crowd.layout());
    List<Node> nodes = leadersFirst(keyspace);
    CrowdWitness witness = new CrowdWitness(keyspace);
    prepare(nodes.getFirst(), keyspace);
    witness.fill(nodes.getFirst(), crowd.fillPercent());
    int filled = witness.writes();
    long begun = System.nanoTime();
    try {
      runClients(nodes, keyspace, witness, maxTime);
    } finally {
      witness.stop();
    }
    notes.add("clients for " + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s");
    notes.add(witness.writes() - filled + " witness writes");

    cluster.assertAlive();
    witness.assertProbesAnswered();
    assertThat(answers.counts()).doesNotContainKey(CrowdAnswers.INTERNAL_ERROR);
    if (!mayBeUnknown) {
      assertThat(answers.counts()).as("%s", answers).doesNotContainKeys("UNKNOWN", "HTTP-504");
    }
    cluster.awaitServing(keyspace);
    witness.assertNothingLost(nodes.getLast(), crowd.layout().isLeaderless());
    if (crowd.event() == Event.SNAPSHOT && !crowd.layout().isLeaderless()) {
      String series = "memdi_raft_snapshots_installed_total.*\"" + keyspace + "\".*";
      notes.add(CrowdCluster.metric(nodes.getLast(), series) + " snapshots installed");
    }
    cluster.assertRecovered();
    cluster.dropKeyspace(keyspace);
  }

  private void runClients(List<Node> nodes, String keyspace, CrowdWitness witness, Duration maxTime)
      throws Exception {
    Node follower = nodes.getLast();
    List<Node> running = new ArrayList<>(nodes);
    if (crowd.event() == Event.SNAPSHOT) {
      follower.pause();
      witness.rewrite(nodes.getFirst(), BEYOND_THE_LOG);
      follower.resume();
    } else if (crowd.event() == Event.PAUSED_FOLLOWER) {
      follower.pause();
      running.remove(follower);
    } else if (crowd.event().isLoan()) {
      borrow(nodes.getFirst(), keyspace);
    }
    Node stopped = crowd.fillPercent() % 3 == 0 ? follower : nodes.getFirst();
    for (Node node : running) {
      if (crowd.event().stopsNode() && node.equals(stopped)) {
        witness.writeAt(node);
      } else {
        witness.watch(node);
      }
    }
    Path file = cluster.folder().resolve(keyspace + ".backup");
    CompletableFuture<Commands.Said> backup = new CompletableFuture<>();
    if (crowd.event() == Event.BACKUP) {
      Thread.startVirtualThread(
          () -> backup.complete(Commands.memdi(follower, "backup", file.toString())));
    }
    // Without spreading, the clients use a leader or a node that forwards their requests.
    Node one = running.get(crowd.groups().getFirst().clients() % running.size());
    new CrowdClients(crowd, keyspace, cluster, answers)
        .run(
            crowd.spread() ? running : List.of(one),
            MIN_TIME,
            maxTime,
            () -> operate(stopped, keyspace));
    if (crowd.event() == Event.PAUSED_FOLLOWER) {
      follower.resume();
    } else if (crowd.event() == Event.BACKUP) {
      cluster.assertAlive();
      notes.add("backup with exit code " + backup.get(2, TimeUnit.MINUTES).exitCode());
      Files.deleteIfExists(file);
    }
  }

  /** Does what an operator does in this crowd, once it is under way. */
  private Event operate(Node node, String keyspace) throws Exception {
    if (Event.OF_OPERATORS.contains(crowd.event())) {
      int writers = crowd.groups().getFirst().clients();
      Await.that(
          "the crowd to get answers",
          () -> answers.counts().values().stream().mapToInt(n -> n).sum() >= writers);
    }
    if (crowd.event() == Event.RESHARDING) {
      notes.add(cluster.finishResharding(keyspace).toString());
    } else if (crowd.event().stopsNode()) {
      cluster.assertAlive();
      if (crowd.event() == Event.SIGTERM) {
        terminate(node);
      } else {
        node.kill();
      }
      cluster.assertAlive(); // reads the log of the life that has ended
      node.start();
    }
    return crowd.event();
  }

  /** On a busy machine, a stop may reach its limits. Only then may an outcome be unknown. */
  private void terminate(Node node) {
    long begun = System.nanoTime();
    answers.forgetSilence();
    node.terminate();
    Duration took = Duration.ofNanos(System.nanoTime() - begun);
    Duration silence = answers.longestSilence();
    notes.add("stopped in %d ms, silent for %d ms".formatted(took.toMillis(), silence.toMillis()));
    mayBeUnknown = took.compareTo(STOP_LIMIT) >= 0 || silence.compareTo(STALL) >= 0;
  }

  /** A large key of the crowd's data may cancel the first copy. The clients then meet the next. */
  private void borrow(Node leader, String keyspace) throws IOException {
    JsonNode status =
        cluster.reshard(
            keyspace,
            it ->
                it.path("retiredShards").asInt() > 0
                    || (crowd.event() == Event.COPY
                        && it.path("copiedBytes").asLong() > 0.7 * it.path("totalBytes").asLong()));
    long loan = CrowdCluster.loanBytes(leader);
    notes.add("a loan of %d MiB".formatted(loan >> 20));
    if (status.path("failures").asInt() == 0) {
      assertThat(loan).as("the loan").isGreaterThan(CrowdCluster.limitBytes(leader) / 4);
    }
  }

  /** Creates the data that the calls read. A limit may refuse a part of it. */
  private void prepare(Node node, String keyspace) {
    try (RawRespClient client = CrowdCluster.client(node, keyspace)) {
      for (int i = 0; i < crowd.groups().size(); i++) {
        Group group = crowd.groups().get(i);
        List<List<String>> commands =
            group.call().preparation(CrowdClients.dataOf(i), group.bytes());
        int step = Math.max(50, commands.size() / 100);
        for (int from = 0; from < commands.size(); from += step) {
          client.pipeline(commands.subList(from, Math.min(from + step, commands.size()))).stream()
              .filter(reply -> reply.kind() == '-')
              .map(WireReply::text)
              .forEach(error -> answers.add("unprepared: " + error));
        }
      }
    }
  }

  private List<Node> leadersFirst(String keyspace) throws Exception {
    List<String> leaders = new ArrayList<>();
    for (JsonNode shard : cluster.nodes.getFirst().cluster().path("shards")) {
      if (crowd.layout().isLeaderless() || shard.path("keyspace").asText().equals(keyspace)) {
        leaders.add(shard.path("leader").asText());
      }
    }
    assertThat(leaders).as("the leaders of %s", keyspace).isNotEmpty();
    return cluster.nodes.stream()
        .sorted(Comparator.comparing(node -> -Collections.frequency(leaders, node.name())))
        .toList();
  }
}
