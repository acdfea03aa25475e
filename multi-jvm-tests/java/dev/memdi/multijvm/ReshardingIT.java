package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A million keys go from 1 to 8 to 3 shards and back to 1, under transfers, BullMQ, a watch and a
 * scan. It prints the times. {@code -Dkeys=N} takes another number of keys.
 */
@Tag("long")
@Isolated("no client may wait for a second")
class ReshardingIT {
  private static final NumberedKeys KEYS =
      new NumberedKeys(Integer.getInteger("keys", 1_000_000), 16);
  private static final long MAX_WAIT_MILLIS = 1_000;

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .withDefaultsOn(new PlainDisks())
          .balancingSoon()
          .with("memdi.resharding.drop-after", "5s")
          .withJvmOptions(
              "-Xmx" + (512 + KEYS.count() / 2_000) + "m",
              "-XX:-UseSerialGC",
              "-XX:+UseG1GC",
              "-XX:+IgnoreUnrecognizedVMOptions", // only Linux has the next one
              "-XX:+UseTransparentHugePages", // as ./memdi and the image do
              "-XX:TieredStopAtLevel=4" /* as on a server */)
          .preparing(Node::serveResp);

  @Test
  void clientsGetNoErrorAndWaitLessThanASecond() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
    Node node = CLUSTER.nodes().getFirst();
    KEYS.write(node, 0);
    Path output = CLUSTER.logs().resolve("bullmq.txt");
    Process bullMq =
        NpmPrograms.node(
                List.of(
                    "steady-jobs.mjs",
                    "" + node.respPort(),
                    "" + CLUSTER.nodes().getLast().respPort()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try (TimedClients clients = new TimedClients(CLUSTER.nodes(), KEYS)) {
      Await.until(
          "the first jobs",
          () ->
              Await.unless(Files.readString(output).contains("running"), Files.readString(output)));
      clients.awaitProgress();
      System.out.println(
          "longest waits in ms while the JVMs warm up: " + clients.takeLongestWaits());

      List<Long> waits = new ArrayList<>();
      for (int shards : List.of(8, 3, 1)) {
        waits.addAll(reshard(node, shards, clients).values());
      }

      bullMq.getOutputStream().close();
      Await.that("the end of BullMQ", () -> !bullMq.isAlive());
      assertThat(bullMq.exitValue()).as(Files.readString(output)).isZero();
      String summary = Files.readAllLines(output).getLast();
      System.out.println("BullMQ: " + summary);
      waits.add(Long.valueOf(summary.substring(summary.lastIndexOf(' ') + 1)));
      clients.judge();
      KEYS.check(node);
      assertThat(waits).allMatch(millis -> millis <= MAX_WAIT_MILLIS);
    } finally {
      bullMq.destroyForcibly();
    }
  }

  /** Returns the longest waits, up to the drop of the old shards. */
  private static Map<String, Long> reshard(Node node, int shards, TimedClients clients) {
    long begun = System.nanoTime();
    String result = ReshardingCommands.command(node, "reshard", "--shards", "" + shards, "--wait");
    long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
    CLUSTER.nodes().forEach(each -> ReshardingCommands.awaitEnd(each, shards));
    clients.awaitProgress();
    Map<String, Long> waits = clients.takeLongestWaits();
    System.out.printf(
        "%d keys in %d ms: %s; longest waits in ms: %s%n", KEYS.count(), millis, result, waits);
    return waits;
  }
}
