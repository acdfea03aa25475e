package dev.memdi.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.placement.core.CatalogShard;
import dev.memdi.placement.core.DefaultPlacement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementEntriesTest {
  @ParameterizedTest(name = "{0} shards, leaders = {1}")
  @CsvSource({"4, primary, b", "4, spread, ''", "2, primary, ''"})
  void firstShardStaysOnAGatheringPrimaryWithinItsShare(
      int shards, String leaders, String staysOn) {
    Map<Key, CatalogEntry> entries = new TreeMap<>();
    entries.put(
        ClusterCatalog.PRIMARY, CatalogEntry.EMPTY.with("node", "b").with("leaders", leaders));
    for (String name : List.of("a", "b", "c", "d")) {
      entries.put(
          ClusterCatalog.keyOfNode(name),
          TestCatalogs.joined(CatalogEntry.EMPTY, new NodeId(name, 1), 0));
    }
    ClusterCatalog catalog = TestCatalogs.of(9, entries);

    List<CatalogShard> read =
        PlacementEntries.read(
                catalog,
                Keyspaces.single(shards, Durability.SYNC).inOrder(),
                3,
                DefaultPlacement.SETTINGS,
                new ChangeTimes(catalog),
                0)
            .shards();

    assertThat(read.getFirst().staysOn()).isEqualTo(staysOn);
    assertThat(read.subList(1, shards)).allMatch(shard -> shard.staysOn().isEmpty());
  }
}
