package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.config.Address;
import dev.memdi.testing.LogLines;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real nodes meet a member whose role is that of a release before 0.6.0. */
@Timeout(240)
@Tag("cluster")
class OldReleaseTest {
  private static final String REFUSAL =
      "runs a release before 0.6.0. Upgrade that node to 0.6.0 first, or stop all nodes";

  private final Address seed = new Address("127.0.0.1", Ports.free());
  private final List<Runnable> stops = new ArrayList<>();

  @AfterEach
  void stopAll() {
    stops.forEach(Runnable::run);
  }

  @Test
  void startingNodeStopsAndSaysWhatToDo() {
    startOld(seed.port()).awaitUp(1);
    try (LogLines log = new LogLines("dev.memdi")) {
      start("a", 0).whenTerminated().toCompletableFuture().join();

      assertThat(log.lines())
          .anyMatch(line -> line.contains("this node stops: node old at " + seed + " " + REFUSAL));
    }
  }

  @Test
  void memberThatJoinsLaterIsReportedAndStopsNoNode() {
    Memdi first = start("a", seed.port());
    first.whenReady().toCompletableFuture().join();
    RealNode old = startOld(0);
    old.kit
        .createTestProbe()
        .awaitAssert(
            RealNode.PATIENCE,
            () -> assertThat(problems(first)).anyMatch(text -> text.contains(REFUSAL)));

    Memdi added = start("b", 0);
    added.whenReady().toCompletableFuture().join();
    added.keyValues().set(Key.utf8("k"), Bytes.utf8("v")).toCompletableFuture().join();
    assertThat(problems(added)).filteredOn(text -> text.contains(REFUSAL)).hasSize(1);
  }

  private static List<String> problems(Memdi node) {
    return node.clusterAdministration().health(1).toCompletableFuture().join().problems();
  }

  private RealNode startOld(int port) {
    RealNode old = RealNode.startWithOldRole("old", port, List.of(seed));
    stops.add(old::die);
    return old;
  }

  private Memdi start(String name, int port) {
    Memdi node =
        Memdi.start(
            ConfigFactory.parseString(
                """
                memdi.node { name = %s, http.enabled = off, resp.enabled = off }
                memdi.cluster { port = %d, seeds = ["%s"], expect = 1, replicas = 1, shards = 1 }
                """
                    .formatted(name, port, seed)));
    stops.add(() -> {
      node.system().terminate();
      node.whenTerminated().toCompletableFuture().join();
    });
    return node;
  }
}
