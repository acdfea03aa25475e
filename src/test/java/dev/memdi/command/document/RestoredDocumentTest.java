package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.PlainShard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The restore of a backup stores nodes in batches, and can't check them. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RestoredDocumentTest {
  private static final List<String> COMMANDS =
      List.of(
          "DUMP k",
          "JSON.GET k INDENT x $..*",
          "JSON.STRLEN k $..a",
          "JSON.GET k $[?@==$[-1]]",
          "JSON.ARRPOP k $ 3",
          "JSON.MERGE k $.* {\"b\":1}",
          "JSON.DEL k $..a",
          "JSON.CLEAR k");

  private final PlainShard shard = new PlainShard();

  @Test
  void endlessNestingGivesAnError() {
    for (int depth : List.of(60_000, 200_000)) {
      restore(true, List.of(new Element(PieceTree.ROOT, Bytes.utf8("[".repeat(depth)))));
      assertThat(shard.run("JSON.DEL k $..x")).startsWith("ERR");
    }
  }

  @Test
  void wrongLengthInAnIndexGivesAnError() {
    for (int length : List.of(2_000_000_000, 2, -1)) {
      byte[] entry = ByteBuffer.allocate(24).putLong(1).putInt(length).array();
      restore(
          true,
          List.of(
              new Element(PieceTree.ROOT, PieceTree.encodeRoot(entry, 1, 2)),
              new Element(PieceTree.nameOf(1), Bytes.utf8("[1]"))));
      assertThat(shard.run("DUMP k")).startsWith("ERR");
      assertThat(shard.run("JSON.TYPE k")).startsWith("ERR");
    }
  }

  @Test
  void commandsOnDamagedNodesEndAndTheKeyCanBeReplaced() {
    Random random = new Random(1);
    for (int i = 0; i < Integer.getInteger("test.seeds", 100); i++) {
      List<Element> nodes = nodes();
      for (int faults = random.nextInt(1, 6); faults > 0; faults--) {
        byte[] node = nodes.get(random.nextInt(nodes.size())).value().array();
        node[random.nextInt(node.length)] =
            (byte) (random.nextBoolean() ? random.nextInt(-2, 20) : "[]{}\",\\".charAt(i % 7));
      }
      restore(true, nodes);
      COMMANDS.forEach(shard::run);
      assertThat(shard.run("JSON.SET k $ 1")).isEqualTo("OK");
      assertThat(shard.run("JSON.DEL k")).isEqualTo("1");
    }
  }

  @Test
  void laterBatchMayRepeatButNotOverwriteAClientsDocument() {
    List<Element> nodes = nodes();
    List<Element> later = nodes.subList(1, nodes.size());
    restore(true, nodes.subList(0, 1));
    assertThat(List.of(restore(false, later), restore(false, later))).containsOnly("OK");

    String text = "[" + "2,".repeat(2000) + "2]";
    shard.run("JSON.SET k $ " + text);
    assertThat(restore(false, later)).contains("a client changed the key");
    assertThat(shard.run("JSON.GET k")).isEqualTo(text);
  }

  @Test
  void documentIsFoundIncompleteWhereverItsRestoreStops() {
    List<Element> nodes = nodes();
    for (int count = 1; count <= nodes.size(); count++) {
      List<Key> found = new ArrayList<>();
      IncompleteDocuments check = new IncompleteDocuments(found::add);
      var part = new CollectionPart(CollectionType.JSON, true, nodes.subList(0, count));
      check.add(new Result.Entry(Key.utf8("k"), part.toBytes(), new Revision(1), Optional.empty()));
      check.end();
      assertThat(found).as("with %d nodes", count).hasSize(count < nodes.size() ? 1 : 0);
    }
  }

  private String restore(boolean first, List<Element> nodes) {
    return shard.restore("k", CollectionType.JSON, first, nodes);
  }

  private static List<Element> nodes() {
    CountedDocument document = new CountedDocument(new PieceLayout(16, 3));
    document.run(
        List.of("JSON.SET", "k", "$", "[" + "{\"b\":[1],\"a\":\"\\n\"},".repeat(8) + "1]"));
    return document.nodes();
  }
}
