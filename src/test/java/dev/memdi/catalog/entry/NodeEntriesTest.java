package dev.memdi.catalog.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.Departures.Departure;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeEntriesTest {
  private static final NodeId FIRST = new NodeId("a", 1);
  private static final NodeId SECOND = new NodeId("a", 2);

  private static String state(CatalogEntry entry) {
    return entry.field("state");
  }

  @Test
  void aNodeThatLeavesIsExpectedBackUnlessItWasRemoved() {
    CatalogEntry in = NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 1);

    assertThat(state(NodeEntries.left(in, Departure.STOPPED, 2))).isEqualTo("restarting");
    assertThat(state(NodeEntries.left(in, Departure.DOWN, 2))).isEqualTo("down");
    assertThat(state(NodeEntries.left(in, Departure.REMOVED, 2))).isEqualTo("gone");
    assertThat(state(NodeEntries.joined(NodeEntries.left(in, Departure.REMOVED, 2), SECOND, 3)))
        .isEqualTo("in");
  }

  @Test
  void aSilentNodeThatIsMarkedAsDownStaysSilentUntilItJoins() {
    CatalogEntry silent =
        NodeEntries.silentSince(NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 1), 2);
    CatalogEntry left = NodeEntries.left(silent, Departure.DOWN, 3);

    assertThat(NodeEntries.silentSince(left)).isEqualTo(2);
    assertThat(NodeEntries.silentSince(NodeEntries.joined(left, SECOND, 4))).isZero();
  }

  @Test
  void aRemovalSurvivesARestartOfTheNodeAndEndsWithIt() {
    CatalogEntry leaving =
        NodeEntries.drained(
            NodeEntries.leaving(NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 1), 2));
    CatalogEntry back = NodeEntries.joined(NodeEntries.left(leaving, Departure.DOWN, 3), SECOND, 4);
    assertThat(NodeEntries.isLeaving(back) && NodeEntries.isDrained(back)).isTrue();

    CatalogEntry again = NodeEntries.joined(NodeEntries.left(back, Departure.REMOVED, 5), FIRST, 6);
    CatalogEntry draining = NodeEntries.draining(again, 7);
    assertThat(NodeEntries.isLeaving(draining)).isFalse();
    assertThat(NodeEntries.isDrained(draining)).isFalse();
  }

  /** Another version does not know these fields, and keeps them. */
  @Test
  void aDrainIsNotTakenForARemovalOfLongAgo() {
    CatalogEntry old =
        NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 1)
            .with("leaves", "yes")
            .with("drained", "yes");

    assertThat(NodeEntries.isLeaving(old)).isFalse();
    assertThat(NodeEntries.isLeaving(NodeEntries.draining(old, 2))).isFalse();
  }

  @Test
  void aDrainSurvivesARestartOfTheNode() {
    CatalogEntry draining =
        NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 1).with("state", "draining");
    CatalogEntry away = NodeEntries.left(draining, Departure.DOWN, 2);
    CatalogEntry back = NodeEntries.joined(away, SECOND, 3);

    assertThat(NodeEntries.isIn(draining)).isTrue();
    assertThat(NodeEntries.isIn(away)).isFalse();
    assertThat(state(away)).isEqualTo("draining");
    assertThat(NodeEntries.isIn(back)).isTrue();
    assertThat(state(back)).isEqualTo("draining");
  }

  /** Others get the replicas of a node that died sooner than those of one that was stopped. */
  @Test
  void aNodeThatIsAwayWhenItsDrainIsCancelledIsWhatItWasBefore() {
    CatalogEntry in = NodeEntries.joined(CatalogEntry.EMPTY, FIRST, 1);
    CatalogEntry draining = NodeEntries.draining(in, 2);

    assertThat(state(NodeEntries.kept(draining, 4))).isEqualTo("in");
    for (Departure departure : List.of(Departure.STOPPED, Departure.DOWN)) {
      CatalogEntry left = NodeEntries.left(in, departure, 3);
      CatalogEntry drainedAway = NodeEntries.leaving(NodeEntries.draining(left, 4), 5);
      CatalogEntry leftDraining = NodeEntries.left(draining, departure, 3);

      assertThat(state(NodeEntries.kept(drainedAway, 6))).isEqualTo(state(left));
      assertThat(state(NodeEntries.kept(leftDraining, 6))).isEqualTo(state(left));
    }
  }
}
