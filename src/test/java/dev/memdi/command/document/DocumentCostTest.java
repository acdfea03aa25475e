package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.PlainShard;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cost of a command follows its change. {@code bench/documents.py} measures the time. */
class DocumentCostTest {
  private static final String RECORD =
      "{\"text\":\"" + "x".repeat(64) + "\",\"n\":1,\"flag\":true,\"list\":[1,2]}";
  private static final List<String> COMMANDS =
      List.of(
          "JSON.GET k @.n",
          "JSON.SET k @.n 12345",
          "JSON.SET k @.new [1]",
          "JSON.MERGE k @ {\"n\":2,\"new\":null}",
          "JSON.NUMINCRBY k @.n 1",
          "JSON.TOGGLE k @.flag",
          "JSON.STRAPPEND k @.text \"y\"",
          "JSON.ARRAPPEND k @.list 3",
          "JSON.ARRPOP k @.list 0",
          "JSON.DEL k @");

  private final CountedDocument document = new CountedDocument(PieceLayout.STANDARD);

  /** A wide object also needs its index nodes, which have the filters of its names. */
  @ParameterizedTest
  @CsvSource({
    "true, 10, 4, $.m9.m9.m9.m9, 24",
    "true, 10000, 1, $.m9999, 40",
    "false, 10000, 1, $[-1], 8",
    "false, 10000, 1, $[0], 8"
  })
  void changeInAMegabyteTouchesFewNodes(
      boolean named, int width, int depth, String path, int maxReads) {
    run("JSON.SET k $ " + tree(named, width, depth));
    assertThat(document.writtenBytes).isBetween(1_000_000L, 1_300_000L);
    for (String command : COMMANDS) {
      run(command.replace("@", path));
      assertThat(document.readNodes.size()).as(command).isLessThanOrEqualTo(maxReads);
      assertThat(document.writtenBytes)
          .as(command)
          .isBetween(command.contains("GET") ? 0L : 1L, 6000L);
      assertThat(document.workUnits).as(command).isLessThan(150); // a scan of it all takes 8,000
    }
  }

  @Test
  void appendingToALongStringReadsOnlyItsEnds() {
    run("JSON.SET k $ [\"" + "line\\n\\u0001".repeat(90_000) + "\"]");
    assertThat(document.run(List.of("JSON.STRAPPEND", "k", "$[0]", "\"\\t\"")))
        .isEqualTo("[540001]");
    assertThat(document.readNodes).hasSizeLessThan(8);
    assertThat(document.writtenBytes).isLessThan(6000);
  }

  @Test
  void queueInAnArrayKeepsItsCostAndSize() {
    run("JSON.SET k $ " + tree(false, 1000, 1));
    int nodes = document.elements();
    for (int i = 0; i < 1200; i++) {
      for (String command : List.of("JSON.ARRINSERT k $ 500 " + RECORD, "JSON.ARRPOP k $ 0")) {
        run(command);
        assertThat(document.writtenBytes).isLessThan(6000);
      }
    }
    assertThat(document.elements()).isLessThan(2 * nodes);
  }

  @Test
  void filterFindsAnOperandAtTheRootOnce() {
    run("JSON.SET k $ {\"v\":[" + "1,".repeat(20_000) + "999],\"max\":998}");
    run("JSON.GET k $.v[?(@>998)]");
    long withLiteral = document.workUnits;
    assertThat(document.run(List.of("JSON.GET", "k", "$.v[?(@>$.max)]"))).isEqualTo("[999]");
    assertThat(document.workUnits).isLessThan(withLiteral + 100);
  }

  @Test
  void logEntryHoldsOnlyTheCommand() {
    PlainShard shard = new PlainShard();
    shard.run("JSON.SET k $ " + tree(true, 10, 4));
    assertThat(shard.loggedBytes()).isGreaterThan(1_000_000);
    assertThat(shard.run("JSON.SET k $.m9.m9.m9.m9.n 2")).isEqualTo("OK");
    assertThat(shard.loggedBytes()).isLessThan(128);
  }

  /** Replicas of different releases must store the same nodes, and read those of each other. */
  @Test
  void nodesOfALargeDocumentKeepTheirBytes() {
    run("JSON.SET k $ " + tree(true, 40, 2));
    run("JSON.SET k $.m7.new [\"" + "line\\n".repeat(1000) + "\"]");
    run("JSON.DEL k $['m20','m21'].*");
    assertThat(document.checksum()).isEqualTo(4035971670L);
  }

  private void run(String line) {
    assertThat(document.run(List.of(line.split(" ")))).doesNotContain("ERR", "nil", "[]");
  }

  private static String tree(boolean named, int width, int depth) {
    String child = depth == 1 ? RECORD : tree(named, width, depth - 1);
    StringJoiner text = new StringJoiner(",", named ? "{" : "[", named ? "}" : "]");
    for (int i = 0; i < width; i++) {
      text.add(named ? "\"m" + i + "\":" + child : child);
    }
    return text.toString();
  }
}
