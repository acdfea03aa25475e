package dev.memdi.catalog.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyspaceShardsTest {
  private static final NodeId NODE = new NodeId("a", 1);
  private static final List<CreatedKeyspace.InitialVoter> VOTERS =
      List.of(new CreatedKeyspace.InitialVoter(NODE, "a:1"));
  private static final KeyspaceShards INITIAL =
      KeyspaceShards.initial(Keyspaces.single(8, Durability.SYNC).byDefault());
  private static final KeyspaceShards LOADING = INITIAL.begin(1024, List.of(VOTERS, VOTERS));
  private static final ShardGeneration OLD = INITIAL.serving();
  private static final ShardGeneration NEW = new ShardGeneration(1024, 2);

  private static CreatedKeyspaces catalog(KeyspaceShards record) {
    return CreatedKeyspaces.NONE.with(record, NODE);
  }

  private static boolean deletes(
      KeyspaceShards own, CreatedKeyspaces catalog, ShardGeneration which) {
    return own.following(catalog).isObsolete(which, catalog);
  }

  @Test
  void noteKeepsSeveralRetiredGenerations() {
    KeyspaceShards record =
        LOADING
            .switched()
            .begin(1026, List.of(VOTERS))
            .switched()
            .begin(1027, List.of(VOTERS, VOTERS))
            .holding(Stream.of(new ShardGeneration(1029, 3)));

    assertThat(record.retired()).containsExactly(OLD, NEW);
    assertThat(CreatedKeyspaces.parse(catalog(record).toString())).isEqualTo(catalog(record));
  }

  @Test
  void outdatedCatalogBringsNoGenerationBack() {
    KeyspaceShards own = LOADING.switched().dropped(OLD);
    for (KeyspaceShards outdated : List.of(INITIAL, LOADING, LOADING.switched())) {
      assertThat(own.following(catalog(outdated))).isEqualTo(own);
    }
  }

  @Test
  void generationIsDeletedOnlyOnProof() {
    assertThat(deletes(INITIAL, catalog(LOADING.switched()), OLD)).isFalse();
    assertThat(deletes(INITIAL, catalog(LOADING.switched().dropped(OLD)), OLD)).isTrue();
    for (KeyspaceShards own : List.of(LOADING, INITIAL.holding(Stream.of(NEW)))) {
      assertThat(deletes(own, catalog(INITIAL), NEW)).as("outdated").isFalse();
      assertThat(deletes(own, catalog(INITIAL).ofRebuiltCatalog("b"), NEW)).as("rebuilt").isFalse();
      assertThat(deletes(own, catalog(LOADING).with(LOADING.cancelled(), NODE), NEW)).isTrue();
    }
  }
}
