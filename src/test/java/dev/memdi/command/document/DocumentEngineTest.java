package dev.memdi.command.document;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.TestProfile;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a storage engine, the coordinator fetches each node of a document when it is missed. */
@Tag("cluster")
@Tag("long")
class DocumentEngineTest {
  @Test
  void documentsInRocksDbBehaveLikeATreeAlsoInTransactions(@TempDir Path directory) {
    String settings =
        """
        memdi.node.data = "%s"
        memdi.cluster.shards = 4
        memdi.keyspaces = [ { name = default, durability = async, engine = rocksdb } ]
        memdi.raft.snapshot.log-entries = 40
        """;
    try (RespNode node = RespNode.start(1, settings.replace("%s", directory.toString()));
        RawRespClient client = node.raw(0)) {
      for (int i = 0; i < TestProfile.size(2, 10); i++) {
        long seed = TestProfile.firstSeed() + i;
        Random random = RandomJson.seeded(seed);
        DocumentPropertyTest.compare(
            seed, 5000, command -> send(client, command, random.nextBoolean()));
      }
    }
  }

  private static String send(RawRespClient client, List<String> command, boolean spansShards) {
    List<String> bytes =
        command.stream().map(it -> new String(it.getBytes(UTF_8), ISO_8859_1)).toList();
    if (!spansShards) {
      return text(client.exactly(bytes));
    }
    List<String> others = List.of("DEL", "a", "b", "c");
    WireReply exec =
        client.pipeline(List.of(List.of("MULTI"), bytes, others, List.of("EXEC"))).getLast();
    return text(exec.kind() == '-' ? exec : exec.items().getFirst());
  }

  private static String text(WireReply reply) {
    return switch (reply.kind()) {
      case '*' -> reply.items().stream().map(DocumentEngineTest::text).toList().toString();
      case '$' -> "nil";
      default -> new String(reply.text().getBytes(ISO_8859_1), UTF_8);
    };
  }
}
