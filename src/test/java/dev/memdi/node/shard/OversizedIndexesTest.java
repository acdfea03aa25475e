package dev.memdi.node.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OversizedIndexesTest {
  @Test
  void survivesARestart(@TempDir Path data) throws IOException {
    Path directory = data.resolve("oversized");
    var before = new OversizedIndexes(Peers.none(), directory, Runnable::run);
    before.set(-1, true);
    before.set(2, true);
    before.set(2, false);
    Files.createFile(directory.resolve(".DS_Store"));

    var after = new OversizedIndexes(Peers.none(), directory, Runnable::run);
    assertThat(after.contains(-1)).isTrue();
    assertThat(after.contains(2)).isFalse();
  }

  @Test
  void failureOfAnotherNodeCountsUntilThatNodeIsGone() {
    var indexes = new OversizedIndexes(Peers.none(), null, Runnable::run);
    NodeId other = new NodeId("b", 1);
    indexes.handle(other, new PeerNote(PeerNote.Topic.OVERSIZED_INDEXES, 1, 5, Bytes.EMPTY));
    indexes.set(5, false);
    assertThat(indexes.contains(5)).isTrue();
    indexes.forget(other);
    assertThat(indexes.contains(5)).isFalse();
  }
}
