package dev.memdi.catalog.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.config.UserFeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CatalogImportTest {
  private static final int GENERATION = 42;

  /** What a catalog has after these writes. */
  private static ClusterCatalog written(List<Operation.Write> writes) {
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    for (Operation.Write write : writes) {
      List<Operation.Change> changes =
          write instanceof Operation.Batch batch
              ? batch.changes()
              : List.of((Operation.Change) write);
      for (Operation.Change change : changes) {
        Operation.Set set = (Operation.Set) change;
        entries.put(
            set.key(), new ClusterCatalog.Stored(CatalogEntry.parse(set.value()), new Revision(1)));
      }
    }
    return new ClusterCatalog(1, entries);
  }

  private static ClusterCatalog cached(int settings) {
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    CatalogEntry value = CatalogEntry.EMPTY.with("value", "x".repeat(1_000));
    for (int i = 0; i < settings; i++) {
      entries.put(
          Key.utf8("setting/" + i), new ClusterCatalog.Stored(value, new Revision(1_000 + i)));
    }
    entries.put(
        ClusterCatalog.CLUSTER,
        new ClusterCatalog.Stored(
            CatalogEntry.EMPTY.with("id", "a/1").with("later", "kept"), new Revision(1)));
    return new ClusterCatalog(5_000, entries);
  }

  @Test
  void itCanBeUsedOnlyWhenAllElseIsWritten() {
    List<Operation.Write> writes = CatalogImport.writes(cached(200), GENERATION, "a/2", 1);
    assertThat(writes).hasSizeGreaterThan(3);

    List<Operation.Write> cutShort = new ArrayList<>(writes);
    cutShort.removeLast();
    assertThat(written(cutShort).generation()).isZero();

    ClusterCatalog rebuilt = written(writes);
    assertThat(rebuilt.generation()).isEqualTo(GENERATION);
    assertThat(rebuilt.startingWith("setting/")).hasSize(200);
    assertThat(rebuilt.entry(ClusterCatalog.CLUSTER).fields())
        .containsEntry("id", "a/2")
        .containsEntry("later", "kept");
  }

  /** Without them the cluster would be open. With the same IDs, their connections stay. */
  @Test
  void usersStay() {
    Map<String, UserFeed.Stored> users =
        Map.of(
            "default", new UserFeed.Stored("1", List.of("off"), true),
            "shop", new UserFeed.Stored("2", List.of("on", "#" + "5e".repeat(32), "~a:*"), true));
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    users.forEach((name, user) ->
        entries.put(
            UserEntries.keyOf(name),
            new ClusterCatalog.Stored(UserEntries.entry(user), new Revision(5))));

    ClusterCatalog rebuilt =
        written(CatalogImport.writes(new ClusterCatalog(9, entries), GENERATION, "a/2", 1));

    assertThat(UserEntries.all(rebuilt)).isEqualTo(users);
  }

  /** The cached catalog may lack the last keyspaces, and their shards still have data. */
  @Test
  void numbersOfShardsAreNotUsedAgain() {
    CreatedKeyspaces before = new CreatedKeyspaces("a", 1_030, List.of());
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    entries.put(
        ClusterCatalog.KEYSPACES, new ClusterCatalog.Stored(before.toCounter(), new Revision(1)));

    CreatedKeyspaces rebuilt =
        written(CatalogImport.writes(new ClusterCatalog(9, entries), GENERATION, "b/2", 1))
            .keyspaces();

    assertThat(before.isContinuedBy(rebuilt)).isTrue();
    assertThat(rebuilt.next()).isEqualTo(1_030 + CreatedKeyspaces.PASSED_OVER);
    assertThat(rebuilt.mayLack(1_029)).isFalse();
    assertThat(rebuilt.mayLack(1_030)).isTrue();
    assertThat(rebuilt.mayLack(rebuilt.next())).isFalse();
    assertThat(CreatedKeyspaces.parse(rebuilt.toString())).isEqualTo(rebuilt);
  }

  /** It may have been cancelled after the catalog was cached, and a removed node can't return. */
  @Test
  void noNodeIsRemovedByACommandBeforeTheRebuild() {
    CatalogEntry in = NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("d", 7), 1_000);
    CatalogEntry removed = NodeEntries.drained(NodeEntries.leaving(in, 2_000));
    CatalogEntry drained = NodeEntries.drained(NodeEntries.draining(in, 2_000));
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    Map.of("d", removed, "e", NodeEntries.silentSince(drained, 2_500))
        .forEach((node, entry) ->
            entries.put(
                ClusterCatalog.keyOfNode(node), new ClusterCatalog.Stored(entry, new Revision(5))));

    ClusterCatalog rebuilt =
        written(CatalogImport.writes(new ClusterCatalog(9, entries), GENERATION, "a/2", 3_000));

    assertThat(NodeEntries.isLeaving(rebuilt.nodes().get("d"))).isFalse();
    assertThat(NodeEntries.isIn(rebuilt.nodes().get("d"))).isTrue();
    assertThat(rebuilt.nodes().get("e")).isEqualTo(drained);
  }

  @Test
  void withoutAnyCacheTheNewCatalogIsEmpty() {
    ClusterCatalog rebuilt =
        written(CatalogImport.writes(ClusterCatalog.NONE, GENERATION, "a/2", 1));
    assertThat(rebuilt.entries())
        .containsOnlyKeys(ClusterCatalog.CLUSTER, ClusterCatalog.KEYSPACES);
    assertThat(rebuilt.keyspaces().mayLack(Keyspaces.FIRST_CREATED)).isTrue();
  }
}
