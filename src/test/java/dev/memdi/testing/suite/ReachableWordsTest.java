package dev.memdi.testing.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class ReachableWordsTest {
  /** The word that a line of the scripts asks for. Of an environment, it is the first program. */
  private static final Pattern ASKED =
      Pattern.compile(
          "(?m)(?:^ +|\\|\\|\\s+|el)(?:need ([a-z][\\w-]*)|if wanted ([\\w.-]+)"
              + "|conda \\S+[\\s\\\\]+(?:'.*'|\\S+)[\\s\\\\]+([a-z][\\w-]*))");

  @ParameterizedTest
  @CsvSource({
    "multijvm.SplitIT, kill memdi.aot",
    "multijvm.PekkoArtifactIT, ''",
    "rdb.DumpComparisonTest, redis-server", // not the other servers that its helper can start
    "clients.ConsoleKeysTest, chromium chromedriver",
    "multijvm.CutOffDiskIT, mkfs", // from a concatenation
    "multijvm.DebianPackageIT, curl kill ip -Prelease", // from its script
    "multijvm.ShopDeploymentIT, curl kill" // from a script in its folder
  })
  void classAsksOnlyForWhatItUses(String test, String expected) throws IOException {
    Set<String> words = ReachableWords.of(List.of(TestClass.PREFIX + test));

    assertThat(String.join(" ", asked().stream().filter(words::contains).toList()))
        .isEqualTo(expected);
  }

  /** Otherwise {@code .ci/run only} would never prepare it. */
  @Test
  @Tag("long")
  void someTestNamesEachThingThatTheScriptsPrepare() throws IOException {
    List<String> tests =
        ReachableWords.testClasses().stream()
            .filter(name -> name.matches(".*(Test|IT)") && !name.equals(getClass().getName()))
            .toList();
    Set<String> words = ReachableWords.of(tests);

    assertThat(asked())
        .contains("initdb", "redis-server", "weed", "kube-apiserver")
        .allMatch(words::contains);
  }

  private static List<String> asked() throws IOException {
    String scripts =
        Files.readString(Path.of(".ci/install")) + Files.readString(Path.of(".ci/run"));
    return ASKED
        .matcher(scripts)
        .results()
        .map(line -> line.group(line.start(1) >= 0 ? 1 : line.start(2) >= 0 ? 2 : 3))
        .toList();
  }
}
