package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyspaceConflictTest {
  private final List<String> reasons = new ArrayList<>();
  private final KeyspaceConflict conflict = new KeyspaceConflict("default"::equals, reasons::add);

  private static CreatedKeyspaces created(String name) {
    Keyspace keyspace =
        new Keyspace(
            name,
            Keyspaces.FIRST_CREATED,
            1,
            Durability.MEMORY,
            OnMajorityLoss.WAIT,
            Ack.QUORUM,
            Consistency.LINEARIZABLE);
    return new CreatedKeyspaces(
        "a", keyspace.end(), List.of(new CreatedKeyspace(keyspace, List.of())));
  }

  @Test
  void nodeStopsWhenItsFirstCopyOfTheCatalogHasAConfiguredName() {
    assertThat(conflict.stopsNode(created("default"))).isTrue();
    assertThat(conflict.stopsNode(CreatedKeyspaces.NONE)).isTrue();

    assertThat(reasons)
        .singleElement()
        .asString()
        .contains("Remove it from memdi.keyspaces", "memdi keyspace drop default");
  }

  @Test
  void nodeContinuesWhenALaterCopyHasAConfiguredName() {
    assertThat(conflict.stopsNode(created("carts"))).isFalse();
    assertThat(conflict.stopsNode(created("default"))).isFalse();

    assertThat(reasons).isEmpty();
  }
}
