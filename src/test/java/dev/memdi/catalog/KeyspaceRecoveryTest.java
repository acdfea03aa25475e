package dev.memdi.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.rebuild.CatalogImport;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyspaceRecoveryTest {
  private static final int FIRST = Keyspaces.FIRST_CREATED;
  private static final ClusterCatalog REBUILT = new ClusterCatalog(1, new TreeMap<>());

  private static CreatedKeyspace keyspace(String name, int first) {
    return new CreatedKeyspace(
        new Keyspace(
            name,
            first,
            2,
            Durability.SYNC,
            OnMajorityLoss.WAIT,
            Ack.QUORUM,
            Consistency.LINEARIZABLE),
        List.of(new CreatedKeyspace.InitialVoter(new NodeId("b", 7), "b:1")));
  }

  /** The catalog after these writes. */
  private static ClusterCatalog after(ClusterCatalog before, List<Operation.Write> writes) {
    ClusterCatalog catalog = before;
    for (Operation.Write write : writes) {
      long epoch = catalog.epoch();
      List<Operation.Change> changes =
          write instanceof Operation.Batch batch
              ? batch.changes()
              : List.of((Operation.Change) write);
      catalog =
          catalog.after(
              new Changes(
                  0,
                  epoch,
                  epoch + 1,
                  false,
                  changes.stream()
                      .map(change ->
                          new Changes.Event(
                              change.key(),
                              new Revision(epoch),
                              change instanceof Operation.Set set
                                  ? Optional.of(set.value())
                                  : Optional.empty(),
                              List.of()))
                      .toList()));
    }
    return catalog;
  }

  private static ClusterCatalog rebuilt(CreatedKeyspace... listed) {
    ClusterCatalog copy = REBUILT;
    for (CreatedKeyspace created : listed) {
      copy =
          after(
              copy,
              List.of(
                  Operation.Set.of(
                      Key.utf8(ClusterCatalog.KEYSPACE + created.keyspace().name()),
                      created.toEntry().toBytes()),
                  Operation.Set.of(
                      ClusterCatalog.KEYSPACES,
                      new CreatedKeyspaces("5f3a", created.keyspace().end(), List.of())
                          .toCounter()
                          .toBytes())));
    }
    return after(REBUILT, CatalogImport.writes(copy, 42, "a/1/42", 1));
  }

  private static Optional<Operation.Write> next(ClusterCatalog catalog, CreatedKeyspace... held) {
    return CatalogReconciler.recoveredKeyspace(catalog, List.of(held), "b", 1_000);
  }

  @Test
  void aKeyspaceThatTheCacheLackedIsListedAgain() {
    CreatedKeyspace listed = keyspace("orders", FIRST);
    CreatedKeyspace lacking = keyspace("carts", FIRST + 2);
    ClusterCatalog rebuilt = rebuilt(listed);
    assertThat(rebuilt.keyspaces().mayLack(FIRST + 2)).isTrue();

    ClusterCatalog recovered =
        after(rebuilt, List.of(next(rebuilt, listed, lacking).orElseThrow()));

    assertThat(recovered.keyspaces().inOrder()).containsExactly(listed, lacking);
    assertThat(recovered.operations(0))
        .extracting(operation -> operation.action() + " " + operation.target())
        .containsExactly("recover-keyspace carts");
    assertThat(next(recovered, listed, lacking)).isEmpty();
    assertThat(recovered.keyspaces().mayLack(FIRST + 2)).as("after a drop").isFalse();
    assertThat(recovered.keyspaces().mayLack(FIRST + 4)).as("the next one").isTrue();
  }

  @Test
  void itGetsAnotherNameIfItsOwnWasUsedAgain() {
    CreatedKeyspace listed = keyspace("carts", FIRST);
    CreatedKeyspace late = keyspace("carts", FIRST + 2);
    ClusterCatalog rebuilt = rebuilt(listed);
    ClusterCatalog recovered = after(rebuilt, List.of(next(rebuilt, late).orElseThrow()));

    assertThat(recovered.keyspaces().inOrder())
        .containsExactly(listed, keyspace("carts-" + (FIRST + 2), FIRST + 2));

    String longest = "x".repeat(64);
    ClusterCatalog full = rebuilt(keyspace(longest, FIRST));
    assertThat(next(full, keyspace(longest, FIRST + 2))).as("its logs need the name").isEmpty();
    assertThat(next(full, keyspace(longest, FIRST + 2), keyspace("carts", FIRST + 4))).isPresent();
  }

  @Test
  void aKeyspaceThatWasDroppedBeforeTheCacheStaysSo() {
    CreatedKeyspace dropped = keyspace("carts", FIRST);
    assertThat(next(rebuilt(keyspace("orders", FIRST + 2)), dropped)).isEmpty();
  }

  /** The catalog was lost with its first keyspace, so the cached catalog has no origin. */
  @Test
  void nodesWithKeyspacesFollowACatalogThatWasRebuiltWithoutAny() {
    CreatedKeyspaces held =
        new CreatedKeyspaces("5f3a", FIRST + 2, List.of(keyspace("carts", FIRST)));
    CreatedKeyspaces rebuilt = rebuilt().keyspaces();
    assertThat(held.isContinuedBy(rebuilt)).isTrue();
    assertThat(rebuilt.mayLack(FIRST)).isTrue();

    CreatedKeyspaces again =
        after(REBUILT, CatalogImport.writes(REBUILT, 43, "a/1/43", 1)).keyspaces();
    assertThat(rebuilt.isContinuedBy(again)).as("numbers would be used twice").isFalse();
    assertThat(held.isContinuedBy(new CreatedKeyspaces("77c1", FIRST + 9, List.of()))).isFalse();
  }
}
