package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.DataCommand;
import dev.memdi.command.OwnRefusals;
import dev.memdi.command.PlainShard;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.KeyUses;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a path affects permissions and transactions. */
class PathRulesTest {
  private final PlainShard shard = new PlainShard();

  @Test
  void unsupportedPathsAreOwnRefusals() {
    assertThat(List.of("$[?@=~'a{600}']", "$" + "[?@".repeat(5), "$[?" + "(".repeat(33)))
        .allMatch(this::isOwnRefusal);
    assertThat(isOwnRefusal("$[")).isFalse();
  }

  @Test
  void oneOfSeveralValuesIsEnoughUnlessTheLastReleaseRunsTheCommandToo() {
    shard.run("JSON.SET k $ [{\"id\":1,\"t\":[5,6]},{\"id\":2,\"t\":[5]},{\"id\":3,\"t\":[]}]");

    assertThat(shard.run("JSON.GET k $[?@.t[*]==5].id")).isEqualTo("[1,2]");
    assertThat(shard.run("JSON.GET k $[?6<=@.t[*]].id")).isEqualTo("[1]");
    assertThat(shard.run("JSON.GET k $[?@.t[*]!=5].id")).isEqualTo("[1,3]");
    assertThat(besideTheLastRelease("JSON.GET k $[?@.t[*]==5].id"))
        .isEqualTo(new Result.Replied(ReplyValue.text("[2]")));
    assertThat(besideTheLastRelease("JSON.DEL k $[?@=~'a']").toString())
        .contains("upgrade of all nodes");
  }

  private Result besideTheLastRelease(String line) {
    List<Bytes> words = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
    DataCommand command =
        DocumentCommands.rows().stream()
            .filter(row -> row.name().equalsIgnoreCase(words.getFirst().utf8()))
            .findFirst()
            .orElseThrow();
    Step.Call step =
        command.step(words, 0, 0, 0, feature -> feature.isIn(Feature.DOCUMENTS.level()));
    return shard.result(CommandSteps.operation(step));
  }

  /** Logs are replayed, so a later version of the library must give these results too. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      quoteCharacter = '`',
      textBlock =
          """
          '(?i)^tea' ["Teapot"]
          'p$' ["cup"]
          '(?i)ÖL' ["öl"]
          '^.l$' ["öl"]
          '^\\\\w+$' ["Teapot","cup"]
          '^\\\\pL{2,3}$' ["cup","öl"]
          '(a*)*b|[[:upper:]]' ["Teapot"]
          $[1] ["cup"]
          $[3] []
          """)
  void regularExpressionMatchesAnywhereInAString(String pattern, String found) {
    shard.run("JSON.SET k $ [\"Teapot\",\"cup\",\"öl\",1]");

    assertThat(shard.run("JSON.GET k $[?@=~" + pattern + "]")).isEqualTo(found);
  }

  @Test
  void patternOfADocumentIsCompiledOnce() {
    shard.run("JSON.SET k $ [\"^b.*\"" + ",\"a\"".repeat(5_000) + ",\"b\"]");

    assertThat(shard.run("JSON.GET k $[?@=~$[0]]")).isEqualTo("[\"b\"]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{30}){30}){30}",
        "(a{30})\\\\Q\\\\E{30}",
        "(a{30}){2,}{30}",
        "(?i)\u1c80",
        "(?i)[a-\u4e00]",
        "(?i)[a-\\\\x{2000}]"
      })
  void patternThatCouldStopAReplicaIsRefused(String pattern) {
    assertThat(isOwnRefusal("$[?@=~'" + pattern + "']")).isTrue();
  }

  @Test
  void operandAtTheRootBelongsToEachDocument() {
    shard.run("JSON.MSET a $ [1,2,3] b $ [2,1,3]");
    assertThat(shard.run("JSON.MGET a b $[?@>$[0]]")).isEqualTo("[[2,3], [3]]");
  }

  @Test
  void writeReadsItsKeyOnlyWithAFilter() {
    for (String line : List.of("SET k # 0 NX", "DEL k #", "ARRTRIM k # 0 1", "MSET a $ 1 k # 1")) {
      assertThat(List.of("$[?(@.pin>5)]", "a[0,\t?@]", "$['\\\\',?@]", "$['\"]\\'',?@]", "a\\[?@]"))
          .allMatch(path -> reads(line.replace("#", path)));
      assertThat(List.of("$", "$..a[*]", "$[0].ok?", "$['[?']", "$[\"\\\"[?\"]"))
          .noneMatch(path -> reads(line.replace("#", path)));
    }
  }

  private static boolean reads(String line) {
    return KeyUses.anyMatch(
        PlainShard.operation("JSON." + line), (_, use) -> use == KeyUses.Use.READ);
  }

  private boolean isOwnRefusal(String path) {
    Result result = shard.result(PlainShard.operation("JSON.GET k " + path));
    return OwnRefusals.contains(((Result.Failed) result).refusal());
  }
}
