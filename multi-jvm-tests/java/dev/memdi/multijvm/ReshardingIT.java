package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * 100,000 keys, and a million in the soak, go from 1 to 8 to 3 shards and back to 1, under
 * transfers, BullMQ, a watch and a scan. {@code UndisturbedReshardingTest} limits the clients'
 * waits in virtual time, and {@code bench/large_shard.py} measures them.
 */
@Tag("long")
@Tag("programs")
class ReshardingIT {
  private static final NumberedKeys KEYS =
      new NumberedKeys(TestProfile.size(100_000, 1_000_000), 16);

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1)
          .withDefaultsOn(new PlainDisks())
          .balancingSoon()
          .with("memdi.resharding.drop-after", "5s")
          .with("memdi.requests.timeout", "30s")
          .withJvmOptions("-Xmx" + (512 + KEYS.count() / 2_000) + "m")
          .preparing(Node::serveResp);

  @Test
  void clientsGetNoErrorAndAllKeysStay() throws Exception {
    NpmPrograms.require();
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
    try (SteadyClients clients = new SteadyClients(CLUSTER.nodes(), KEYS)) {
      Await.until(
          "the first jobs",
          () ->
              Await.unless(Files.readString(output).contains("running"), Files.readString(output)));
      clients.awaitProgress();

      for (int shards : List.of(8, 3, 1)) {
        ReshardingCommands.command(node, "reshard", "--shards", "" + shards, "--wait");
        CLUSTER.nodes().forEach(each -> ReshardingCommands.awaitEnd(each, shards));
        clients.awaitProgress();
      }

      bullMq.getOutputStream().close();
      Await.that("the end of BullMQ", () -> !bullMq.isAlive());
      assertThat(bullMq.exitValue()).as(Files.readString(output)).isZero();
      clients.judge();
      KEYS.check(node);
    } finally {
      bullMq.destroyForcibly();
    }
  }
}
