package dev.memdi.command.document;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.TestProfile;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a document in pieces have the replies and effects that they have on a plain tree. */
class DocumentPropertyTest {
  private static final int COMMANDS = 60;
  private static final List<Integer> PIECE_BYTES = List.of(1, 2, 3, 7, 16, 40, 100, 2048);
  private static final List<String> GET = List.of("JSON.GET", "k");

  private final Set<String> effectiveCommands = new HashSet<>();

  @Test
  void piecesOfAnySizeBehaveLikeATree() {
    for (int i = 0; i < Integer.getInteger("test.seeds", TestProfile.count(16, 1000)); i++) {
      long seed = TestProfile.firstSeed() + i;
      int bytes = PIECE_BYTES.get(Math.floorMod(seed, PIECE_BYTES.size()));
      var document = new CountedDocument(new PieceLayout(bytes, 3 + 4 * Math.floorMod(seed, 3)));
      compare(seed, 12, document::run);
      document.run(GET);
      assertThat(document.readNodes.size())
          .as("reachable nodes, seed %d", seed)
          .isEqualTo(document.elements());
    }
    assertThat(effectiveCommands).as("commands that changed a document").hasSize(12);
  }

  @Test
  void comparisonDetectsAForgottenBackslashAtTheEndOfAPiece() {
    PieceLayout broken =
        new PieceLayout(7, 4) {
          @Override
          boolean startsEscaped(boolean followsBackslash) {
            return false;
          }
        };
    compare(1, 12, new CountedDocument(new PieceLayout(7, 4))::run);
    assertThatThrownBy(() -> compare(1, 12, new CountedDocument(broken)::run))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("seed 1");
  }

  /** With a storage engine, the coordinator fetches each node of the document when it is missed. */
  @Test
  @Tag("cluster")
  @Tag("long")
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
      for (long seed = TestProfile.firstSeed(); seed < TestProfile.firstSeed() + 10; seed++) {
        Random random = RandomJson.seeded(seed);
        compare(seed, 5000, command -> send(client, command, random.nextBoolean()));
      }
    }
  }

  private void compare(long seed, int longString, Function<List<String>, String> server) {
    TreeModel model = new TreeModel(seed, longString);
    String before = "";
    for (int i = 0; i < COMMANDS; i++) {
      TreeModel.Expectation expected = model.next();
      String after = model.document();
      try {
        String reply = server.apply(expected.command());
        assertThat(expected.reply().equals("ERR") ? reply.replaceFirst(" .*", "") : reply)
            .isEqualTo(expected.reply());
        assertThat(server.apply(GET)).isEqualTo(after);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed %d: %s on %s".formatted(seed, expected.command(), before), e);
      }
      if (!after.equals(before)) {
        effectiveCommands.add(expected.command().getFirst());
      }
      before = after;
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
      case '*' -> reply.items().stream().map(DocumentPropertyTest::text).toList().toString();
      case '$' -> "nil";
      default -> new String(reply.text().getBytes(ISO_8859_1), UTF_8);
    };
  }
}
