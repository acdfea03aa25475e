package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node ends while it deletes a keyspace that was created again under the same name. */
@Tag("cluster")
@Tag("long")
class InterruptedDropTest {
  private static final String CREATED = "created-keyspaces";
  private static final Key KEY = Key.utf8("k");

  @TempDir private Path data;

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static void create(ClusterAdministration administration) throws Exception {
    get(
        administration.execute(
            new AdminCommand.CreateKeyspace(
                new Keyspace(
                    "carts",
                    Keyspaces.FIRST_CREATED,
                    1,
                    Durability.SYNC,
                    OnMajorityLoss.WAIT,
                    Ack.QUORUM,
                    Consistency.LINEARIZABLE))));
  }

  private Properties stored() throws IOException {
    Properties stored = new Properties();
    try (Reader file = Files.newBufferedReader(data.resolve("memdi.properties"))) {
      stored.load(file);
    }
    return stored;
  }

  private static CreatedKeyspaces created(Properties stored) {
    return CreatedKeyspaces.parse(stored.getProperty(CREATED));
  }

  @Test
  void afterTheRestartOnlyTheNewKeyspaceIsThere() throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseMap(
                Map.of(
                    "memdi.cluster.shards",
                    1,
                    "memdi.cluster.durability",
                    "sync",
                    "memdi.node.data",
                    data.toString())))) {
      create(cluster.node(0).clusterAdministration());
      CreatedKeyspaces before = created(stored());
      get(cluster.node(0).clusterAdministration().execute(new AdminCommand.DropKeyspace("carts")));
      create(cluster.node(0).clusterAdministration());
      get(cluster.node(0).keyspace("carts").set(KEY, Bytes.utf8("new")));
      cluster.stop(0);

      Properties stored = stored();
      CreatedKeyspaces after = created(stored);
      List<CreatedKeyspace> both = new ArrayList<>(after.inOrder());
      both.add(before.inOrder().getFirst());
      stored.setProperty(
          CREATED,
          new CreatedKeyspaces(after.origin(), after.next(), both, after.unsure()).toString());
      try (Writer file = Files.newBufferedWriter(data.resolve("memdi.properties"))) {
        stored.store(file, null);
      }
      cluster.restart(0);

      Memdi node = cluster.node(0);
      Await.success(
          "the old shard is gone",
          () -> assertThat(shards(node)).doesNotContain(Keyspaces.FIRST_CREATED));
      assertThat(get(node.keyspace("carts").get(KEY)).orElseThrow().value())
          .isEqualTo(Bytes.utf8("new"));
    }
  }

  private static Iterable<Integer> shards(Memdi node) {
    try {
      return get(node.clusterAdministration().node()).replicas().stream()
          .map(Status.Replica::shard)
          .toList();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
