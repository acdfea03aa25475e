package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.ProgressPrinter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an import finds before it changes anything. */
class LimitCheckTest {
  private final StringWriter warnings = new StringWriter();
  @TempDir Path directory;

  private void check(byte[] file) throws IOException {
    var progress = new ProgressPrinter(new PrintWriter(warnings));
    var check =
        new LimitCheck(LimitCheck.defaults(), List.of(), new UnsupportedKeys(false, progress));
    var _ =
        RedisFiles.at(Files.write(directory.resolve("source"), file))
            .read(new CommandReplay(check, KeyScope.ALL, false), "checking", progress);
    check.requireFit();
  }

  private static byte[] aof(String commands) {
    return Bytes.utf8(ImportFilesTest.encoded(commands)).array();
  }

  private static byte[] rdb(String hex) {
    return HexFormat.of()
        .parseHex("524544495330303039" + hex.replace(" ", "") + "ff" + "00".repeat(8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "JSON.SET bad $[?(@=~'(')] 1",
        "JSON.DEL bad $[?(@=~'(')]",
        "JSON.STRAPPEND bad $[ \"a\"",
        "JSON.MSET good $ 1 bad $[ 1",
        "JSON.MSET good $ 1 bad $ [",
        "JSON.MERGE bad $ [",
        "JSON.ARRAPPEND bad $ 1 [",
        "JSON.ARRINSERT bad $ 0 ["
      })
  void refusedPathOrTextNamesItsKey(String command) {
    assertThatThrownBy(() -> check(aof(command)))
        .hasMessageContainingAll("key 'bad'", "at position")
        .hasMessageNotContaining("good");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZUNIONSTORE u 1 z AGGREGATE MEDIAN",
        "ZADD z SOON 1 a",
        "BITOP NAND d a b",
        "GEOSEARCHSTORE d g FROMLONLAT 1 1 BYPATH 1 1 1",
        "SORT l SHUFFLE STORE d",
        "XDELEX s ALLREF IDS 1 1-1",
        "XAUTOCLAIM s g c 0 1-1 GENTLY",
        "XCLAIM s g c 0 1-1 GENTLY",
        "XGROUP CREATE s g 0 LAZY",
        "JSON.SET k $ 1 FPHA FP16",
        "COPY a b DEEP",
        "EVAL return( 0",
        "SCRIPT LOAD return(",
        "FUNCTION RESTORE garbage",
        "FUNCTION LOAD #!js"
      })
  void commandThatMemdiWouldRefuseFailsTheCheck(String command) {
    assertThatThrownBy(() -> check(aof(command)))
        .hasMessageContainingAll(command.split(" ", 0)[0], "Nothing was changed");
  }

  /** They need keys that the check does not have. */
  @Test
  void validCallsOfAllWriteCommandsPass() throws IOException {
    for (String line :
        Files.readAllLines(Path.of("src/test/resources/dev/memdi/store/calls.txt"))) {
      if (!line.matches(".*( 0x| BF\\.).*")) {
        check(aof(line.substring(line.indexOf(' ') + 1)));
      }
    }
  }

  private static byte[] library(String code) {
    byte[] text = Bytes.utf8("#!lua name=l\n" + code).array();
    return rdb("f5 %04x %s".formatted(0x4000 + text.length, HexFormat.of().formatHex(text)));
  }

  @Test
  void libraryOfASnapshotIsLoaded() {
    assertThatThrownBy(() -> check(library("other.register()")))
        .hasMessageContainingAll("name=l", "'other'", "Nothing was changed");
  }

  @Test
  void newOptionsAndLibrariesOfValkeyPass() throws IOException {
    check(aof("ZUNIONSTORE u 1 z AGGREGATE COUNT"));
    check(library("server.register_function('f', function() end)"));
  }

  @Test
  void optionsAndOmittedPathsPass() throws IOException {
    check(aof("JSON.SET k . 1 NX; JSON.STRAPPEND k \"[\"; JSON.DEL k; JSON.ARRPOP k $ -1"));
    assertThat(warnings.toString()).doesNotContain("warning");
  }

  @Test
  void moduleWithDataOutsideOfKeysIsNamedOnce() throws IOException {
    check(rdb("f7 817edfe29dd7b1d001 0202 00".repeat(2)));
    assertThat(warnings.toString()).contains("search indexes").containsOnlyOnce("ft_index0");
  }

  @Test
  void onlyUnsupportedSearchIndexStopsTheImport() throws IOException {
    check(aof("FT.CREATE books SCHEMA a TEXT"));
    assertThatThrownBy(() -> check(aof("FT.CREATE books SCHEMA a GEOSHAPE")))
        .hasMessageContainingAll("index 'books'", "GEOSHAPE", "--skip-unsupported")
        .hasMessageNotContaining("keys");
  }
}
