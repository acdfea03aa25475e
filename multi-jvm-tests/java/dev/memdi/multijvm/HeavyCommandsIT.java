package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.multijvm.HeavyCommands.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No command ends a node with a small heap: see {@link HeavyCommands}. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HeavyCommandsIT {
  @RegisterExtension
  static final SmallHeaps cluster = SmallHeaps.onDisk(1, ShardChoice.USUALLY_ONE.shards());

  /** The field is written while the node is empty, and would be refused beside the other data. */
  @Test
  void largeFieldIsRestoredBesideOtherData(@TempDir Path folder) throws Exception {
    String value = SmallHeaps.randomText(11_000_000);
    String backup = folder.resolve("backup").toString();
    try (RawRespClient client = cluster.client(0).withoutTimeout()) {
      Node node = cluster.nodes.getFirst();
      assertThat(client.call("HSET", "h", "f", value)).isEqualTo(":1");
      assertThat(Commands.memdi(node, "backup", backup).exitCode()).isZero();
      assertThat(client.call("DEL", "h")).isEqualTo(":1");
      cluster.fill(SmallHeaps.Fill.TWO_THIRDS);
      assertThat(client.call("HSET", "h", "f", value)).contains("memdi.limits.command-memory");

      Commands.Said restored = Commands.memdi(node, "restore", "--into-existing", backup);

      assertThat(restored.exitCode()).as("%s", restored).isZero();
      assertThat(client.call("HSTRLEN", "h", "f")).isEqualTo(":" + value.length());
    }
  }

  static List<Trial> trials() throws IOException {
    return HeavyCommands.ofOneNode();
  }

  /** Runs last, since commands leave users, indexes and parameters behind. */
  @Order(Integer.MAX_VALUE)
  @ParameterizedTest(name = "{0}")
  @MethodSource("trials")
  void noCommandEndsANode(Trial trial) throws Exception {
    HeavyCommands.run(cluster, trial);
  }
}
