package dev.memdi.catalog.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Revision;
import dev.memdi.config.UserFeed.Digests;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SettingEntriesTest {
  private final SortedMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();

  private void node(String name, String exact, String resalted) {
    CatalogEntry joined = NodeEntries.joined(CatalogEntry.EMPTY, new NodeId(name, 1), 1);
    var own =
        new CatalogEntry(new TreeMap<>(SettingEntries.fieldsOf(new Digests(exact, resalted))));
    entries.put(ClusterCatalog.keyOfNode(name), new ClusterCatalog.Stored(joined, Revision.NONE));
    entries.put(SettingEntries.keyOfNode(name), new ClusterCatalog.Stored(own, Revision.NONE));
  }

  @Test
  void filesOfUsersAreEqualIfEitherDigestIs() {
    node("a-copy", "1", ""); // without the password in its environment
    node("b", "1", "horse");
    node("c", "2", "horse");
    node("d", "3", "staple");
    node("e", "4", "");
    node("no-file", "", "");

    assertThat(SettingEntries.byFileOfUsers(new ClusterCatalog(1, entries)))
        .containsExactly(List.of("a-copy", "b", "c"), List.of("d"), List.of("e"));
  }
}
