package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.routing.Administration;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real node on disk, whose keyspaces have other shards than its configuration names. */
@Tag("cluster")
@Tag("long")
@Timeout(180)
class ReshardedNodesTest {
  private static final Key KEY = Key.utf8("k");

  @TempDir Path data;
  private String shards = "auto";
  private String dropAfter = "1s";

  private MemdiTestKit start() {
    return MemdiTestKit.start(
        1,
        _ ->
            ConfigFactory.parseString(
                """
                memdi {
                  node.data = "%s"
                  cluster { shards = %s, durability = sync }
                  keyspaces = [
                    { name = default }
                    { name = cache, durability = memory }
                    { name = large, engine = rocksdb }
                  ]
                  resharding.drop-after = %s
                }
                """
                    .formatted(data, shards, dropAfter)));
  }

  @Test
  void generationsSurviveARestartAndDroppedOnesLeaveNothing() {
    try (MemdiTestKit cluster = start()) {
      Memdi node = cluster.node(0);
      assertThat(counts(node)).containsExactly(1, 1, 8);
      execute(node, new AdminCommand.TransferLeadership(0, node.id().name()));
      Keyspace like = node.routers().byDefault().keyspace();
      execute(
          node,
          new AdminCommand.CreateKeyspace(
              new Keyspace(
                  "brief", 0, 1, like.durability(), like.onMajorityLoss(), like.ack(), like.read()),
              "rocksdb",
              Optional.empty()));
      execute(node, new AdminCommand.LimitKeyspace("default", new Quota(0, 1, 0)));
      for (String name : List.of("default", "large", "brief")) {
        join(node.keyspace(name).set(KEY, Bytes.utf8(name)));
        execute(node, new AdminCommand.ReshardKeyspace(name, 2));
      }
      Await.value("the switches", () -> counts(node), List.of(2, 1, 2, 2)::equals);
      assertThat(node.clusterAdministration().engineOf(node.routers().home("brief").keyspace()))
          .isEqualTo("rocksdb");
      assertThat(node.keyValues().set(Key.utf8("more"), Bytes.EMPTY))
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withMessageContaining("quota");

      Await.value(
          "the catalog follows",
          () -> join(node.clusterAdministration().reshardings()),
          all -> all.stream().allMatch(it -> it.phase() == ReshardingStatus.Phase.IDLE));
      int last = replicas(node).getLast();
      execute(node, new AdminCommand.ReshardKeyspace("brief", 3));
      Await.that("new shards start", () -> replicas(node).getLast() > last);
      execute(node, new AdminCommand.DropKeyspace("brief"));
      List<Integer> left =
          Await.value("only serving shards remain", () -> replicas(node), all -> all.size() == 5);

      Await.value(
          "the deletions are noted",
          () -> contentOf(data.resolve("memdi.properties").toFile()),
          note -> !note.contains("brief") && !note.contains("unlisted"));
      cluster.restartAll();
      Memdi again = cluster.node(0);
      assertThat(replicas(again)).isEqualTo(left);
      assertThat(join(again.keyspace("large").get(KEY))).isPresent();
      assertThat(join(again.keyValues().get(KEY))).isPresent();
      assertThat(join(again.clusterAdministration().health(1)).problems())
          .singleElement()
          .asString()
          .contains("default has reached its quota");
      assertThat(cluster.leaderOf(KEY)).isZero();
      assertThat(data.resolve("memdi.properties"))
          .content()
          .contains("format=5", "default\\:8")
          .doesNotContain("brief");
    }
  }

  /** Until the drop, writes of Java clients wait for the marks of the retired shards. */
  @Test
  void retiredShardsThatARestartHasEmptiedAreDroppedAtOnce() {
    dropAfter = "1h";
    try (MemdiTestKit cluster = start()) {
      execute(cluster.node(0), new AdminCommand.ReshardKeyspace("cache", 2));
      Await.that("the old shard retires", () -> retiredShards(cluster.node(0)) == 1);

      cluster.restartAll();

      Await.value(
          "only serving shards remain",
          () -> replicas(cluster.node(0)),
          all -> all.size() == 1 + 2 + 8);
    }
  }

  @Test
  void existingKeyspacesKeepTheirShardsAlsoInMemory() {
    shards = "8";
    start().close();
    shards = "auto";
    try (MemdiTestKit cluster = start()) {
      assertThat(counts(cluster.node(0))).containsExactly(8, 8, 8);
      assertThat(data.resolve("memdi.properties")).content().doesNotContain("format=5");
    }
  }

  private static int retiredShards(Memdi node) {
    return join(node.clusterAdministration().reshardings()).stream()
        .mapToInt(ReshardingStatus::retiredShards)
        .sum();
  }

  private static List<Integer> counts(Memdi node) {
    return node.routers().keyspaces().inOrder().stream().map(Keyspace::shards).toList();
  }

  private static List<Integer> replicas(Memdi node) {
    return join(node.clusterAdministration().node()).replicas().stream()
        .map(Status.Replica::shard)
        .toList();
  }

  private static void execute(Memdi node, AdminCommand command) {
    assertThat(join(node.clusterAdministration().execute(command)))
        .isInstanceOf(Administration.Verdict.Accepted.class);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
