package dev.memdi.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerKeyspacesTest {
  private static final NodeId NODE = new NodeId("a", 1);
  private static final List<List<CreatedKeyspace.InitialVoter>> ONE_SHARD =
      List.of(List.of(new CreatedKeyspace.InitialVoter(NODE, "a:1")));

  @Test
  void laterListWinsInEitherOrderOfAnswers() {
    KeyspaceShards loading =
        KeyspaceShards.initial(Keyspaces.single(8, Durability.SYNC).byDefault())
            .begin(1024, ONE_SHARD);
    KeyspaceShards loadingAgain = loading.switched().begin(1025, ONE_SHARD);
    List<CreatedKeyspaces> history =
        Stream.of(loading, loading.switched(), loadingAgain, loadingAgain.switched())
            .map(record -> CreatedKeyspaces.NONE.with(record, NODE))
            .toList();

    for (int i = 0; i < history.size(); i++) {
      for (int j = 0; j < history.size(); j++) {
        assertThat(latest(history.get(i), "", history.get(j)))
            .contains(history.get(Math.max(i, j)));
      }
    }
  }

  @Test
  void answersWithoutAListAreIgnored() {
    assertThat(latest("", "a list of a later release")).isEmpty();
  }

  private static Optional<CreatedKeyspaces> latest(Object... answers) {
    return PeerKeyspaces.latest(Stream.of(answers).map(it -> Bytes.utf8(it.toString())).toList());
  }
}
