package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes with RocksDB have full disks and damaged files, and restart with much data. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class EngineIT {
  private static final int DISK_MEBIBYTES = 128;
  private static final SmallDisks DISKS = new SmallDisks(DISK_MEBIBYTES);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.direct(2).on(DISKS).inRocksDb();

  @Test
  void nearlyFullDisksRefuseNewDataAndContinueWithReadsAndDeletes() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    ColdKeys kept = ColdKeys.write(first, "kept", 100);
    ColdKeys deleted = ColdKeys.write(first, "deleted", 50);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      RocksStores.awaitFlushes(clients, CLUSTER.nodes(), CLUSTER.shards());
      for (Node node : CLUSTER.nodes()) {
        DISKS.fillUpTo(node, (DISK_MEBIBYTES << 20) / 20);
      }
      awaitStatusOfNewKey(first, 507);

      kept.check(first);
      for (int i = 0; i < deleted.count(); i++) {
        String key = "/kv/" + deleted.key(i);
        assertThat(first.send("DELETE", key).statusCode()).isBetween(200, 204);
        assertThat(first.send("GET", key).statusCode()).isEqualTo(404);
      }
      RocksStores.awaitFlushes(clients, CLUSTER.nodes(), CLUSTER.shards());

      for (Node node : CLUSTER.nodes()) {
        DISKS.makeSpace(node);
      }
      awaitStatusOfNewKey(first, 201);
      clients.awaitProgress();
      clients.judge();
    }
  }

  private static void awaitStatusOfNewKey(Node node, int status) {
    Await.until(
        "status " + status + " for a new key",
        () -> {
          HttpResponse<String> answer =
              node.send("PUT", "/kv/new-" + System.nanoTime(), BodyPublishers.ofString("value"));
          return Await.unless(answer.statusCode() == status, answer + answer.body());
        });
  }

  @Test
  void leaderWithoutOneFreeByteLosesNothingAndRecovers() throws Exception {
    Node node = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    List<Node> others = CLUSTER.without(node);
    List<String> members = CLUSTER.members(node);
    ColdKeys cold = ColdKeys.write(node, "cold", 100);
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
      DISKS.fill(node);
      Await.until(
          "the end of the room of " + node,
          () -> {
            clients.hurry();
            return Await.unless(node.said().contains("No space left on device"), "it writes");
          });
      RocksStores.awaitFlushes(clients, others, CLUSTER.shards());
      cold.check(others.getFirst());

      DISKS.makeSpace(node);
      CLUSTER.awaitWhole();
      RocksStores.awaitFlushes(clients, List.of(node), CLUSTER.shards());
      clients.judge();
    }
    assertThat(cold.checkReplicaOf(node)).as("failed reads").isZero();
    assertThat(CLUSTER.members(node)).as("no replica was damaged").isEqualTo(members);
  }

  @Test
  @Order(1) // the middle of each large file must hold its keys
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
  @Order(Integer.MAX_VALUE) // its data would slow the other tests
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
