package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Siblings;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.cluster.UnfitConfiguration;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.config.Settings;
import dev.memdi.node.storage.DataClaim;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes on disk, and a fourth without data, with little memory and no directory. */
@Tag("cluster")
@Tag("long")
class NodeWithoutDataTest {
  private static final int EDGE = 3;
  private static final Bytes LARGE = Bytes.utf8("x".repeat(20_000));
  private static final List<Key> KEYS =
      IntStream.range(0, 20).mapToObj(i -> Key.utf8("k" + i)).toList();

  @TempDir private Path directory;

  private Config settings(int node) {
    String own =
        node == EDGE
            ? "node.holds-data = off, limits.memory = 64KiB"
            : "node.data = \"%s\"".formatted(directory.resolve("n" + node));
    return ConfigFactory.parseString(
        """
        memdi {
          cluster { shards = 2, durability = async }
          keyspaces = [
            { name = default }
            { name = everywhere, mode = leaderless, durability = async, read = quorum }
            { name = spread, mode = leaderless, copies = 2, read = quorum }
          ]
          %s
        }
        """
            .formatted(own));
  }

  private static <T> T get(CompletionStage<T> answer) {
    return answer.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void nodeServesEveryKeyspaceAndHoldsNothing() {
    try (MemdiTestKit cluster = MemdiTestKit.start(4, this::settings)) {
      Await.that(
          "sessions at the edge", AdmissionStatus.of(cluster.node(EDGE).system()).seals()::isKnown);
      Memdi edge = cluster.node(EDGE);
      ClusterAdministration admin = edge.clusterAdministration();
      assertThat(
              get(
                  admin.execute(
                      new AdminCommand.CreateKeyspace(
                          new Keyspace(
                              "created",
                              Keyspaces.FIRST_CREATED,
                              1,
                              Durability.SYNC,
                              OnMajorityLoss.WAIT,
                              Ack.QUORUM,
                              Consistency.LINEARIZABLE)))))
          .isInstanceOf(Verdict.Accepted.class);
      assertThat(
              get(
                  admin.execute(
                      new AdminCommand.CreateLeaderlessKeyspace(
                          new LeaderlessKeyspace(
                              "carts",
                              0,
                              Durability.MEMORY,
                              Ack.QUORUM,
                              Consistency.QUORUM,
                              Siblings.HIDDEN,
                              LeaderlessKeyspace.EVERYWHERE),
                          EngineNames.MEMORY))))
          .isInstanceOf(Verdict.Accepted.class);
      awaitWell(admin);

      for (String keyspace : List.of("default", "created", "everywhere", "spread", "carts")) {
        serves(edge, keyspace);
      }
      Await.that(
          "a local read finds the key",
          () -> get(edge.keyValues().with(Consistency.LOCAL).contains(KEYS.getFirst())));
      assertThat(get(admin.node()).memory().used()).isZero();
      assertThat(get(admin.placement()).nodes())
          .filteredOn(node -> !node.holdsData())
          .extracting(ClusterPlacement.Node::name, ClusterPlacement.Node::holds)
          .containsExactly(tuple("node-3", 0));
      for (var refused :
          List.of(
              admin.execute(new AdminCommand.MoveReplica(0, "node-0", "node-3")),
              admin.execute(new AdminCommand.TransferLeadership(0, "node-3")),
              admin.execute(new AdminCommand.DrainNode("node-3")))) {
        assertThat(get(refused))
            .isInstanceOf(Verdict.Impossible.class)
            .asString()
            .contains("holds-data is off");
      }
      assertThat(get(admin.execute(new AdminCommand.DropKeyspace("carts"))))
          .isInstanceOf(Verdict.Accepted.class);

      cluster.stop(EDGE);
      assertThat(get(cluster.node(0).keyspace("everywhere").with(Ack.ALL).delete(KEYS.getFirst())))
          .as("the absent node is no replica")
          .isTrue();
      cluster.restart(EDGE);
      awaitWell(cluster.node(0).clusterAdministration());
      nodeWithReplicasDoesNotStartWithoutData(cluster);
    }
  }

  private static void awaitWell(ClusterAdministration admin) {
    Await.value(
        "the cluster is well",
        () -> get(admin.health(3)).summary(),
        summary -> summary.startsWith("All is well: 4 nodes (1 without data)"));
  }

  private static void serves(Memdi edge, String name) {
    KeyValues store = edge.keyspace(name);
    Set<Key> changed = ConcurrentHashMap.newKeySet();
    try (Watch _ = get(store.watch(Bytes.utf8("k"), event -> changed.add(event.key()), _ -> {}))) {
      KEYS.forEach(key -> get(store.set(key, LARGE)));
      Await.that("the watch reports all keys of " + name, () -> changed.containsAll(KEYS));
    }
    KEYS.forEach(key -> assertThat(get(store.get(key)).orElseThrow().value()).isEqualTo(LARGE));
    assertThatThrownBy(() -> get(store.setIf(Condition.ABSENT, KEYS.getFirst(), LARGE)))
        .hasCauseInstanceOf(RefusedException.class);
    get(store.setIf(Condition.ABSENT, Key.utf8("lock"), LARGE));
    Await.that(
        "a scan lists all keys of " + name,
        () ->
            get(store.scan(Bytes.utf8("k"), Optional.empty(), 100)).entries().size()
                == KEYS.size());
    Await.that(
        "a backup has all keys of " + name,
        () -> backedUp(edge.routers().home(name)) == KEYS.size() + 1);
  }

  private static int backedUp(Router router) {
    int keys = 0;
    for (int shard = 0; shard < router.shards(); shard++) {
      CompletableFuture<ShardCopy.Opening> opening = new CompletableFuture<>();
      router.copy(shard, opening::complete);
      ShardCopy copy = ((ShardCopy.Opening.Opened) get(opening)).copy();
      ShardCopy.Next.Page page;
      do {
        CompletableFuture<ShardCopy.Next> next = new CompletableFuture<>();
        copy.next(next::complete);
        page = (ShardCopy.Next.Page) get(next);
        keys += page.entries().size();
      } while (!page.last());
      copy.close();
    }
    return keys;
  }

  private void nodeWithReplicasDoesNotStartWithoutData(MemdiTestKit cluster) {
    cluster.stop(2);
    Config off =
        ConfigFactory.parseString(
            "memdi { node.holds-data = off, cluster.seeds = [\"127.0.0.1:1\"] }");
    Settings withDirectory = Settings.from(off.withFallback(settings(2)));
    assertThatThrownBy(() -> DataClaim.check(withDirectory, _ -> {}))
        .hasMessageContaining("Drain it first");

    Config noDirectory =
        ConfigFactory.parseString(
            """
            memdi.node { name = node-2, holds-data = off, data = "", http.enabled = off }
            memdi.cluster { host = "127.0.0.1", port = 0, expect = 3, seeds = ["%s"] }
            """
                .formatted(cluster.node(0).address()));
    Config config = Memdi.configure(noDirectory.withFallback(settings(EDGE)));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.<Void>empty(), "memdi", config);
    try {
      get(Memdi.get(system).whenTerminated());
      assertThat(CoordinatedShutdown.get(system).getShutdownReason())
          .containsInstanceOf(UnfitConfiguration.class);
    } finally {
      system.terminate();
    }
  }
}
