package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes with RocksDB are killed, restarted and damaged. */
@Tag("long")
class EngineIT {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2).noticingSilence().on(new PlainDisks()).inRocksDb();

  @Test
  void acknowledgedWritesSurviveKillsOfALeaderAndOfAllNodes() throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    List<String> members = CLUSTER.members(leader);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      RocksStores.awaitFlushes(clients, CLUSTER.nodes(), CLUSTER.shards());
      clients.continueWithout(leader);
      RocksStores.awaitFlushes(clients, CLUSTER.without(leader), CLUSTER.shards());
      clients.continueWith(leader);

      RocksStores.awaitFlushes(clients, CLUSTER.nodes(), CLUSTER.shards());
      CLUSTER.killAndStart(CLUSTER.nodes());
      clients.awaitProgress();
      clients.judge();
    }
    assertThat(CLUSTER.members(leader)).as("no replica was damaged").isEqualTo(members);
  }

  @Test
  void damagedStoreIsQuarantinedAndRefilledAndNoReadMissesAKey() throws Exception {
    Node node = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    ColdKeys cold = ColdKeys.write(node, "damaged", 300);
    List<Path> damaged = flushStopAndDamage(node);

    node.start();
    Await.until(
        "a read that finds the damage",
        () -> {
          cold.checkReplicaOf(node);
          return Await.unless(node.said().contains("the storage engine has found damage"), "none");
        });
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      Await.until(
          "the end of the quarantine and of the damaged store",
          () -> {
            cold.checkReplicaOf(node);
            List<Path> left = new ArrayList<>(quarantined(node));
            damaged.stream().map(Path::getParent).filter(Files::exists).forEach(left::add);
            return Await.unless(left.isEmpty(), left.toString());
          });
      assertThat(node.said()).contains("is quarantined in " + node.data().toAbsolutePath());
      CLUSTER.awaitWhole();
      assertThat(node.metric("memdi_raft_snapshots_installed_total")).isPositive();
      assertThat(cold.checkReplicaOf(node)).as("failed reads").isZero();
      clients.awaitProgressAt(List.of(node));
      clients.judge();
    }
  }

  /** No client writes meanwhile: the node would lag, and a snapshot would replace the damage. */
  private static List<Path> flushStopAndDamage(Node node) throws IOException {
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
    }
    node.terminate();
    List<Path> damaged =
        RocksStores.tables(node).stream()
            .filter(table -> table.toString().contains("shard-default-0.") && isLarge(table))
            .toList();
    assertThat(damaged).isNotEmpty();
    for (Path table : damaged) {
      RocksStores.damage(table);
    }
    return damaged;
  }

  /** Whether the middle of the file is among rows. */
  private static boolean isLarge(Path table) {
    return table.toFile().length() > 8 * ColdKeys.VALUE_BYTES;
  }

  private static List<Path> quarantined(Node node) throws IOException {
    try (Stream<Path> all = Files.list(node.data())) {
      return all.filter(path -> path.getFileName().toString().startsWith("damaged-")).toList();
    }
  }

  @Test
  void restartDoesNotReadTheData() throws Exception {
    Node node = CLUSTER.nodes().getFirst();
    long without = bytesReadByRestart(node);
    ColdKeys cold = ColdKeys.write(node, "restart", 4000);
    Await.until(
        "the last key at " + node,
        () -> {
          String last = "/kv/" + cold.key(cold.count() - 1) + "?read=local";
          return Await.unless(node.send("GET", last).statusCode() == 200, "it lags");
        });

    long with = bytesReadByRestart(node);

    assertThat(with - without).isLessThan((long) cold.count() * ColdKeys.VALUE_BYTES / 4);
    cold.check(node);
  }

  /** What the process reads from files and sockets until it is ready, except for compactions. */
  private static long bytesReadByRestart(Node node) throws Exception {
    node.terminate();
    node.start();
    CLUSTER.awaitWhole();
    Path process = Path.of("/proc", Long.toString(node.pid()));
    long bytes = bytesRead(process);
    // a thread may end between the list and the read
    return bytes - Await.success("the threads of " + node, () -> bytesReadByCompactions(process));
  }

  private static long bytesReadByCompactions(Path process) throws IOException {
    long bytes = 0;
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      for (Path thread : threads.toList()) {
        if (Files.readString(thread.resolve("comm")).startsWith("rocksdb:low")) {
          bytes += bytesRead(thread);
        }
      }
    }
    return bytes;
  }

  private static long bytesRead(Path processOrThread) throws IOException {
    String line = Files.readAllLines(processOrThread.resolve("io")).getFirst();
    return Long.parseLong(line.replace("rchar: ", ""));
  }
}
