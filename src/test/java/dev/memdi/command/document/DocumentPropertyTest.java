package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.testing.TestProfile;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Commands on a document in pieces have the replies and effects that they have on a plain tree. */
class DocumentPropertyTest {
  private static final int COMMANDS = 60;
  private static final List<Integer> PIECE_BYTES = List.of(1, 2, 3, 7, 16, 40, 100, 2048);
  private static final List<String> GET = List.of("JSON.GET", "k");

  @Test
  void piecesOfAnySizeBehaveLikeATree() {
    Set<String> effectiveCommands = new HashSet<>();
    for (int i = 0; i < Integer.getInteger("test.seeds", TestProfile.count(16, 1000)); i++) {
      long seed = TestProfile.firstSeed() + i;
      int bytes = PIECE_BYTES.get(Math.floorMod(seed, PIECE_BYTES.size()));
      var document = new CountedDocument(new PieceLayout(bytes, 3 + 4 * Math.floorMod(seed, 3)));
      effectiveCommands.addAll(compare(seed, 12, document::run));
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

  /** Returns the names of the commands that have changed the document. */
  static Set<String> compare(long seed, int longString, Function<List<String>, String> server) {
    Set<String> effectiveCommands = new HashSet<>();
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
    return effectiveCommands;
  }
}
