package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.generation.CreatedRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CatalogClientTest {
  private static final Key KEY = Key.utf8("node/a");

  private static final Operation.Write SET = Operation.Set.of(KEY, Bytes.utf8("state=up"));
  private static final Verdict DONE = new Verdict.Accepted("done");

  private final OneShardRouter router = new OneShardRouter();
  private final List<Verdict> answers = new ArrayList<>();

  private static ClusterCatalog catalog(long epoch) {
    return new ClusterCatalog(epoch, new TreeMap<>());
  }

  private static CompletableFuture<Verdict> write(CatalogClient client, Operation.Write write) {
    return client
        .write(
            write, _ -> CatalogClient.answer(DONE), () -> CatalogClient.impossible("conflict"), "")
        .toCompletableFuture();
  }

  @Test
  void commandIsAnsweredWhenThisNodesCacheHasIt() {
    CatalogClient client = CatalogClients.of(router, catalog(1), Duration.ofHours(1));

    write(client, SET).thenAccept(answers::add);
    assertThat(answers).isEmpty();
    assertThat(client.read("")).isCompleted();
    long revision =
        client.read("").toCompletableFuture().join().entries().get(KEY).revision().index();

    client.cache().changed(catalog(revision));
    assertThat(answers).isEmpty();
    client.cache().changed(catalog(revision + 1));
    assertThat(answers).hasSize(1);

    write(client, Operation.Delete.of(Key.utf8("none"))).thenAccept(answers::add);
    assertThat(answers).as("nothing has changed").hasSize(2);
  }

  @Test
  void commandIsAnsweredAlsoIfTheCacheDoesNotFollow() throws Exception {
    CatalogClient client = CatalogClients.of(router, catalog(1), Duration.ofMillis(1));

    assertThat(write(client, SET).get(30, TimeUnit.SECONDS)).isEqualTo(DONE);
  }

  @Test
  void commandWaitsUntilTheNodeHasTheRebuiltCatalog() throws Exception {
    CreatedRouter changing = new CreatedRouter(router);
    changing.changed(Keyspaces.single(1, Durability.MEMORY).system());
    changing.drop();
    CatalogClient client = CatalogClients.of(changing, CatalogClients.AHEAD, Duration.ofHours(1));

    CompletableFuture<ClusterCatalog> read = client.read("").toCompletableFuture();
    CompletableFuture<Verdict> written = write(client, SET);
    write(client, new Operation.Delete(KEY, new Condition.AtRevision(new Revision(1))))
        .thenAccept(answers::add);

    assertThat(read).isNotDone();
    assertThat(written).isNotDone();
    assertThat(answers)
        .as("its revision is of the lost catalog")
        .containsExactly(
            new Verdict.Impossible(
                "the catalog can't be written: " + RefusalKind.NO_CATALOG.unavailable().message()));
    assertThat(changing.serve(router)).isTrue();
    assertThat(read).succeedsWithin(30, TimeUnit.SECONDS);
    assertThat(written.get(30, TimeUnit.SECONDS)).isEqualTo(DONE);
  }
}
