package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.DataCommand;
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
  void oneOfSeveralValuesIsEnoughExceptInTheEntriesOfEarlierLevels() {
    shard.run("JSON.SET k $ [{\"id\":1,\"t\":[5,6]},{\"id\":2,\"t\":[5]},{\"id\":3,\"t\":[]}]");

    assertThat(shard.run("JSON.GET k $[?@.t[*]==5].id")).isEqualTo("[1,2]");
    assertThat(shard.run("JSON.GET k $[?6<=@.t[*]].id")).isEqualTo("[1]");
    assertThat(shard.run("JSON.GET k $[?@.t[*]!=5].id")).isEqualTo("[1,3]");
    assertThat(at(Feature.DOCUMENTS, "JSON.GET k $[?@.t[*]==5].id"))
        .isEqualTo(new Result.Replied(ReplyValue.text("[2]")));
    assertThat(at(Feature.DOCUMENTS, "JSON.DEL k $[?@=~'a']").toString())
        .contains("upgrade of all nodes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "^\\\\p{L}{2,20}.\\\\p{L}{2,20}$",
        "\\\\x{1ec7}\\\\x{0074}{1,20}",
        "^[A-Za-zệ]{1,64}(-[A-Za-z]{2,6}){1,9}$",
        "^.{1,99}\\\\){0,9}$",
        "(?i)VIỆT",
        "(?i)[Ạ-Ỹ]"
      })
  void ordinaryPatternIsRefusedOnlyInTheEntriesOfEarlierLevels(String pattern) {
    shard.run("JSON.SET k $ [\"Việt-Nam\",1]");
    String delete = "JSON.DEL k $[?@=~'" + pattern + "']";

    assertThat(at(Feature.PATH_FILTERS, delete).toString()).containsPattern("too large|only with");
    assertThat(at(Feature.PATH_FILTERS, "JSON.GET k $[?@=~'^V']"))
        .isEqualTo(new Result.Replied(ReplyValue.text("[\"Việt-Nam\"]")));
    assertThat(shard.run(delete)).isEqualTo("1");
  }

  @Test
  void eachExtendedLetterMatchesItsOtherCase() {
    for (char letter = 0x1E00; letter <= 0x1FFF; letter++) {
      String cases = "[\"%c\",\"%c\"]".formatted(letter, Character.toLowerCase(letter));
      shard.run("JSON.SET k $ " + cases);

      assertThat(shard.run("JSON.GET k $[?@=~'(?i)" + letter + "']")).isEqualTo(cases);
    }
  }

  /** Runs a command as a log entry of that feature's level. */
  private Result at(Feature newest, String line) {
    List<Bytes> words = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
    DataCommand command =
        DocumentCommands.rows().stream()
            .filter(row -> row.name().equalsIgnoreCase(words.getFirst().utf8()))
            .findFirst()
            .orElseThrow();
    Step.Call step = command.step(words, 0, 0, 0, newest.level());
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
        "(a{30})(?i){30}",
        "(a{30}[(]){30}",
        "(a{30}[^](]){30}",
        "(a{30}[[:alpha:](]){30}",
        "(a{30}\\\\(){30}",
        "(a{30}\\\\Q(\\\\E){30}",
        "(a{30}\\\\\\\\){30}",
        "\\\\\\\\x{600}",
        "(?i)[à-ỹ]",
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
