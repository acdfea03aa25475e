package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testkit.MemdiTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** An operator reshards keyspaces of three real nodes, with two replicas of each shard. */
@Tag("cluster")
@Tag("long")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReshardCommandTest {
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100_000));

  private MemdiTestKit cluster;
  private String url = "";

  @BeforeAll
  void start() throws Exception {
    cluster =
        MemdiTestKit.start(
            3,
            ConfigFactory.parseString(
                SharedClusters.STEADY
                    + """
                    memdi.cluster { shards = 1, replicas = 2, expect = 2 }
                    memdi.limits.memory = 32MiB
                    memdi.placement.rate = 1MiB
                    memdi.resharding.drop-after = 1s
                    memdi.keyspaces = [ { name = default }, { name = presence, mode = leaderless } ]
                    """));
    url = HttpOf.url(cluster.node(0));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void keyspaceGrowsAndShrinksWithItsKeys() {
    fill("default", 5);
    assertThat(reshard("default --shards 4 --dry-run"))
        .startsWith("keyspace default can go from 1 shard to 4")
        .containsPattern("needs [0-9.]+ KiB of memory");
    assertThat(status("default").target()).isOne();

    assertThat(reshard("default --shards 4 --wait"))
        .containsPattern("keyspace default has 4 shards; requests waited for \\d+ ms");
    assertThat(output(new KeyspaceCommand.ListAll(), ""))
        .containsPattern("default +leader +4 .* 5 ");
    output(new KeyspaceCommand.Create(), "later");
    assertThat(status("later").shards()).as("the initial number of default").isOne();
    output(new KeyspaceCommand.Drop(), "later --yes");
    assertThat(reshard("default --shards 1 --wait")).contains("keyspace default has 1 shard;");

    Await.value(
        "the old shards are dropped", () -> status("default"), it -> it.retiredShards() == 0);
    for (int i = 0; i < 5; i++) {
      assertThat(
              cluster
                  .node(2)
                  .keyspace("default")
                  .get(Key.utf8("k" + i))
                  .toCompletableFuture()
                  .join()
                  .orElseThrow()
                  .value())
          .isEqualTo(VALUE);
    }
    assertThat(output(new MonitoringCommands.Operations(), ""))
        .containsPattern("reshard-keyspace +default to 4")
        .containsPattern("resharded +default from 4 shards to 1");
  }

  @Test
  void reshardingWaitsForAThawAndIsCancelledDuringTheCopy() {
    output(new KeyspaceCommand.Create(), "orders");
    fill("orders", 100);
    output(new KeyspaceCommand.FreezeOne(), "orders");
    assertThat(reshard("orders --shards 2")).contains("it waits, because it is frozen");
    Await.value(
        "the status has the reason",
        () -> run(new MonitoringCommands.Health(), "").out(),
        text ->
            text.contains(
                "Resharding: keyspace orders is waiting to go from 1 shard to 2; it is frozen"));

    output(new KeyspaceCommand.Thaw(), "orders");
    Await.value("the copy runs", () -> status("orders"), it -> it.copiedBytes() > 0);
    assertRefused("orders --shards 3", 1, "is being resharded to 2");
    assertThat(reshard("orders --cancel")).contains("cancelled");
    assertThat(
            Await.value(
                    "the copy ends",
                    () -> status("orders"),
                    it -> it.phase() == ReshardingStatus.Phase.IDLE)
                .shards())
        .isOne();

    fill("orders", 200); // a server would lend, but these nodes share their heap
    assertRefused("orders --shards 2", 1, "MiB free below 80 % of its 32.0 MiB");
    output(new KeyspaceCommand.Drop(), "orders --yes");
  }

  @Test
  void keyspaceOfTheSameNameInheritsNoTarget() {
    output(new KeyspaceCommand.Create(), "carts");
    output(new KeyspaceCommand.FreezeOne(), "carts");
    reshard("carts --shards 2");
    output(new KeyspaceCommand.Drop(), "carts --yes");
    output(new KeyspaceCommand.Create(), "carts");
    assertThat(status("carts").target()).isOne();
  }

  @Test
  void emptyKeyspaceGrowsUntilEachNodeCanHaveAReplica() {
    output(new KeyspaceCommand.Create(), "events --shards auto");
    assertThat(Await.value("it grows", () -> status("events"), it -> it.shards() == 8).auto())
        .isTrue();
    assertThat(reshard("events --shards 8")).contains("keeps its 8 shards");
    assertThat(output(new KeyspaceCommand.Create(), "events --shards auto"))
        .contains("exists already");
    assertThat(output(new KeyspaceCommand.Create(), "events --shards 8"))
        .contains("exists already");
    assertThat(status("events").auto()).isFalse();
    output(new KeyspaceCommand.Drop(), "events --yes");
  }

  @Test
  void wrongCommandsAreExplained() {
    assertRefused("presence --shards 2", 1, "is leaderless");
    assertRefused("nothing --shards 2", 1, "there is no keyspace nothing");
    assertRefused("nothing --shards 2 --dry-run", 1, "there is no keyspace nothing");
    assertRefused("default --cancel", 1, "is not being resharded");
    assertRefused("default", 2, "give --shards N");
    assertRefused("default --shards 0", 2, "not from 1 to 1024");
    assertRefused("default --shards 2 --cancel", 2, "leave out --shards");
    assertRefused("default --shards 2 --dry-run --wait", 2, "leave out --wait");
  }

  private void fill(String keyspace, int keys) {
    for (int i = 0; i < keys; i++) {
      var _ =
          cluster
              .node(1)
              .keyspace(keyspace)
              .set(Key.utf8("k" + i), VALUE)
              .toCompletableFuture()
              .join();
    }
  }

  private ReshardingStatus status(String keyspace) {
    return cluster
        .node(0)
        .clusterAdministration()
        .reshardings()
        .toCompletableFuture()
        .join()
        .stream()
        .filter(each -> each.keyspace().equals(keyspace))
        .findFirst()
        .orElseThrow();
  }

  private void assertRefused(String arguments, int code, String why) {
    Ended ended = run(new ReshardCommand(), arguments);
    assertThat(ended.err()).contains(why);
    assertThat(ended.code()).isEqualTo(code);
  }

  private String reshard(String arguments) {
    return output(new ReshardCommand(), arguments);
  }

  private String output(Object command, String arguments) {
    Ended ended = run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out();
  }

  private Ended run(Object command, String arguments) {
    return Ended.run(command, ("--at " + url + " " + arguments).strip().split(" ", -1));
  }
}
