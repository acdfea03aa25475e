package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.rebuild.PersistedGeneration;
import dev.memdi.cluster.discovery.CatalogLog;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RememberedClusterTest {
  private static final NodeId SELF = new NodeId("a", 2);
  private static final NodeId EARLIER = new NodeId("a", 1);
  private static final NodeId OTHER = new NodeId("b", 1);
  private static final PersistedGeneration NOTE =
      new PersistedGeneration(
          3, List.of(), List.of(new CreatedKeyspace.InitialVoter(OTHER, "b:1")));

  private static CatalogLog log(DurableChange... changes) {
    DurableState state = DurableState.BLANK;
    for (DurableChange change : changes) {
      state = state.apply(change);
    }
    return RememberedCluster.log(SELF, NOTE, state);
  }

  @Test
  void tellsNodesWithoutALogApart() {
    assertThat(log()).isEqualTo(CatalogLog.blank(SELF, 3, List.of(OTHER)));
    assertThat(log(new DurableChange.Discarded()))
        .isEqualTo(CatalogLog.without(Content.DISCARDED, SELF, 3));
  }

  @Test
  void logSaysWhoVotes() {
    ShardBootstrap.InitialVoters initialVoters =
        new ShardBootstrap.InitialVoters(List.of(new Peer(EARLIER, "a:1"), new Peer(OTHER, "b:1")));
    DurableChange founded = new DurableChange.Created(EARLIER, initialVoters, true);
    DurableChange appended =
        new DurableChange.EntriesAppended(List.of(new Entry(2, 1, 0, Payload.NO_OP)));

    assertThat(log(founded, appended))
        .isEqualTo(CatalogLog.kept(EARLIER, 3, 2, 1, List.of(EARLIER, OTHER)));
  }
}
