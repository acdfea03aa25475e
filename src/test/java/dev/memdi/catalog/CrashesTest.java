package dev.memdi.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CrashesTest {
  private static final NodeId FIRST = new NodeId("b", 1);
  private static final NodeId SECOND = new NodeId("b", 2);
  private static final ClusterCatalog CATALOG =
      TestCatalogs.of(
          9,
          Map.of(ClusterCatalog.keyOfNode("b"), NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 0)));

  private final Crashes crashes = new Crashes();

  private static ClusterView.Node node(NodeId id, boolean reachable, boolean stopping) {
    return new ClusterView.Node(
        id,
        "b:1",
        Optional.empty(),
        Optional.empty(),
        reachable,
        stopping,
        Long.MAX_VALUE,
        stopping,
        ClusterView.Node.LATEST,
        true,
        Long.MAX_VALUE);
  }

  private void see(long millis, ClusterView.Node... nodes) {
    crashes.follow(new ClusterView(List.of(nodes)), CATALOG, millis);
  }

  @Test
  void powerLossIsACrashAtTheStartOfTheLastSilenceOnceTheNodeIsBack() {
    see(1, node(FIRST, false, false));
    see(2, node(FIRST, true, false));
    Reach silent = new Reach(List.of(FIRST), List.of());
    crashes.follow(new ClusterView(List.of(node(FIRST, true, false)), silent), CATALOG, 3);
    see(4, node(FIRST, false, false));
    assertThat(crashes.found(true)).as("it may be cut off").isEmpty();

    see(5, node(FIRST, false, false), node(SECOND, true, false));

    assertThat(crashes.found(false)).containsExactly(entry(FIRST, 3L));
  }

  @Test
  void endedProcessStaysCrashedWhileTheViewCallsItReachable() {
    see(1, node(FIRST, true, false));
    crashes.ended(FIRST, 2);
    see(3, node(FIRST, true, false));

    assertThat(crashes.found(false)).containsExactly(entry(FIRST, 2L));
  }

  @Test
  void stoppedProcessHasNotCrashedAlthoughItEndsBeforeItHasLeft() {
    see(1, node(FIRST, true, true));
    crashes.ended(FIRST, 2);
    see(3, node(FIRST, false, false));
    see(4, node(SECOND, true, false));

    assertThat(crashes.found(true)).isEmpty();
  }
}
