package dev.memdi.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

@Isolated("it looks at the whole JVM")
class NodeCommandTest {
  private final List<Config> started = new ArrayList<>();
  private final StringWriter err = new StringWriter();

  @TempDir private Path directory;

  @AfterEach
  void forgetTheName() {
    System.clearProperty("memdi.node.name");
    ConfigFactory.invalidateCaches();
  }

  @Test
  void startsANodeWithTheDefaults() {
    Config config = start();

    assertThat(config.getString("memdi.cluster.host")).isEqualTo("127.0.0.1");
    assertThat(config.getInt("memdi.cluster.port")).isEqualTo(25521);
    assertThat(config.getStringList("memdi.cluster.seeds")).isEmpty();
  }

  @Test
  void optionsAreSettings() {
    Config config =
        start(
            "--name=a",
            "--http=localhost:4001",
            "--resp=localhost:4002",
            "--cluster=10.0.0.7:4002",
            "--seeds=10.0.0.7:4002,10.0.0.8:4002",
            "--set=memdi.cluster.expect=1",
            "--set=memdi.raft.suspect-after={ min = 2s, max = 3s }");

    assertThat(config.getString("memdi.node.name")).isEqualTo("a");
    assertThat(config.getString("memdi.node.http.host")).isEqualTo("localhost");
    assertThat(config.getInt("memdi.node.http.port")).isEqualTo(4001);
    assertThat(config.getBoolean("memdi.node.resp.enabled")).isTrue();
    assertThat(config.getString("memdi.node.resp.host")).isEqualTo("localhost");
    assertThat(config.getInt("memdi.node.resp.port")).isEqualTo(4002);
    assertThat(config.getString("memdi.cluster.host")).isEqualTo("10.0.0.7");
    assertThat(config.getInt("memdi.cluster.port")).isEqualTo(4002);
    assertThat(config.getStringList("memdi.cluster.seeds"))
        .containsExactly("10.0.0.7:4002", "10.0.0.8:4002");
    assertThat(config.getInt("memdi.cluster.expect")).isEqualTo(1);
    assertThat(config.getDuration("memdi.raft.suspect-after.max")).hasSeconds(3);
  }

  @Test
  void aNodeWithARegistryUsesItsAddressTowardsIt() {
    Config config = start("--registry=127.0.0.1:3100,127.0.0.1:3200");

    assertThat(config.getStringList("memdi.cluster.registries"))
        .containsExactly("127.0.0.1:3100", "127.0.0.1:3200");
    assertThat(config.getValue("memdi.cluster.host").origin().description()).contains("machine");
    assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("127.0.0.1");
    assertThat(
            start("--registry=127.0.0.1:3100", "--cluster=10.0.0.7:1").getString(OwnAddress.HOST))
        .isEqualTo("10.0.0.7");
    assertThat(refuse("--registry=" + "a".repeat(64) + ":1")).contains("--cluster HOST:PORT");
  }

  @Test
  void aNodeThatIsFoundByDnsIsKnownByItsIpAddress() {
    Config config = start("--dns=localhost:25521", "--cluster=localhost:25521");

    assertThat(config.getString("memdi.cluster.dns")).isEqualTo("localhost:25521");
    assertThat(config.getString("memdi.cluster.host")).isEqualTo("127.0.0.1");
    assertThat(start("--dns=localhost:25521").getString(OwnAddress.HOST)).isEqualTo("127.0.0.1");
  }

  @Test
  void pekkoListensWhereTheNodeIsReached() {
    Config config = start("--cluster=10.0.0.7:4002");

    assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("10.0.0.7");
    assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(4002);
    assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
  }

  @Test
  void pekkoWantsBracketsAroundAnIpv6Number() {
    Config config = start("--cluster=[fd00::7]:4002");

    assertThat(config.getString("memdi.cluster.host")).isEqualTo("fd00::7");
    assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("[fd00::7]");
  }

  @Test
  void optionOverridesFileAndFileOverridesDefault() throws Exception {
    Path file = directory.resolve("node.conf");
    Files.writeString(
        file,
        """
        memdi.node.name = from-file
        memdi.cluster { port = 4000, expect = 5 }
        pekko.coordinated-shutdown.exit-jvm = off
        """);

    Config config = start("--config=" + file, "--name=from-option");

    assertThat(config.getString("memdi.node.name")).isEqualTo("from-option");
    assertThat(config.getInt("memdi.cluster.port")).isEqualTo(4000);
    assertThat(config.getInt("memdi.cluster.expect")).isEqualTo(5);
    assertThat(config.getInt("memdi.cluster.replicas")).isEqualTo(3);
    assertThat(config.getBoolean("pekko.coordinated-shutdown.exit-jvm")).isFalse();
  }

  @Test
  void theLogBeginsWithTheNodesName() {
    start("--name=a");
    assertThat(System.getProperty("memdi.node.name")).isEqualTo("a");
  }

  @Test
  void aNodeWithoutANameIsCalledByItsAddress() {
    start("--cluster=10.0.0.7:4002");
    assertThat(System.getProperty("memdi.node.name")).isEqualTo("10.0.0.7:4002");
  }

  @Test
  void errorNamesTheOptionThatCausedIt() {
    assertThat(refuse("--http=4001")).contains("--http 4001: expected HOST:PORT");
    assertThat(refuse("--config=" + directory.resolve("none.conf"))).contains("none.conf");
    assertThat(refuse("--set=memdi.cluster.expect=${nothing}"))
        .contains("--set memdi.cluster.expect", "nothing");
    assertThat(refuse("--set=memdi.cluster.seeds=[")).contains("--set memdi.cluster.seeds");
    assertThat(refuse("surplus")).contains("surplus");
    assertThat(started).isEmpty();

    assertThat(start("--seeds=x").getValue("memdi.cluster.seeds").origin().description())
        .isEqualTo("--seeds");
  }

  @Test
  void aFileThatIsNotHoconIsNamedWithTheLine() throws Exception {
    Path file = directory.resolve("broken.conf");
    Files.writeString(file, "memdi {\n  node.name = \n}}");

    assertThat(refuse("--config=" + file)).contains("broken.conf: 3");
  }

  @Test
  void unreadableFileIsReportedInOneLine() throws Exception {
    Path utf16 = directory.resolve("utf-16.conf");
    Files.write(utf16, "\ufeffmemdi.node.name = a".getBytes(StandardCharsets.UTF_16LE));

    assertThat(refuse("--config=none.conf")).startsWith("--config none.conf: no such file");
    assertThat(refuse("--config=" + directory)).contains("is a directory, not a file");
    assertThat(refuse("--config=" + utf16)).contains(utf16 + " is not UTF-8 text");
  }

  @Test
  void aSettingMayBeWrittenAsInAFile() {
    Config config = start("--set", "memdi.node.name: a", "--set", "memdi.cluster { expect = 1 }");

    assertThat(config.getString("memdi.node.name")).isEqualTo("a");
    assertThat(config.getInt("memdi.cluster.expect")).isEqualTo(1);
    assertThat(refuse("--set=memdi.cluster.expect"))
        .contains("'memdi.cluster.expect': expected KEY=VALUE");
  }

  @Test
  void emptyFileCausesAWarning() {
    assertThat(warnings("")).containsExactly("a.conf has no settings: all defaults apply");
    assertThat(warnings("memdi.node.name = a")).isEmpty();
  }

  @Test
  void settingOutsideOfItsSectionIsRefused() {
    Path file = directory.resolve("a.conf");
    Map.of(
            "tls.cert-file", "did you mean memdi.tls?",
            "memdy.access.file", "did you mean memdi?",
            "MEMDI.access.file", "did you mean memdi?",
            "\"memdi.access.file\"", "did you mean memdi.access.file, without quotes?")
        .forEach((key, advice) -> {
          assertThat(refuse("--set=" + key + "=x")).contains(advice);
          assertThat(refuse("--config=" + write(file, "memdi {}\n" + key + " = x")))
              .contains(file + ": 2", advice);
        });

    write(file, "mine = a, media = b, my-plugin.class = c, memdi.node.name = ${mine}");
    assertThat(start("--config=" + file).getString("memdi.node.name")).isEqualTo("a");
  }

  private static Path write(Path file, String text) {
    try {
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void includedFileMustBeUtf8() throws Exception {
    Path inner = directory.resolve("inner.conf");
    Path outer = directory.resolve("outer.conf");
    Files.writeString(directory.resolve("middle.conf"), "include \"inner.conf\"");

    for (String include :
        List.of("\"inner\"", "\"middle.conf\"", "required(file(\"" + inner + "\"))")) {
      Files.writeString(outer, "include " + include);
      Files.writeString(inner, "\ufeffmemdi.a = für");
      assertThat(ConfigFile.read(outer).getString("memdi.a")).isEqualTo("für");

      Files.writeString(inner, "memdi.a = für", StandardCharsets.ISO_8859_1);
      assertThat(refuse("--config=" + outer)).contains(inner + " is not UTF-8 text");
    }
  }

  @Test
  void loneCrEndsAComment() throws Exception {
    Path mixed = Files.writeString(directory.resolve("cr.conf"), "memdi {}\n# a\rmemdi.b = 1\r");

    assertThat(ConfigFile.read(mixed).getInt("memdi.b")).isEqualTo(1);
  }

  @Test
  void includeWithoutAnExtensionMergesAllFormats() throws Exception {
    Path outer = Files.writeString(directory.resolve("outer.conf"), "memdi { include \"in\" }");
    Files.writeString(directory.resolve("in.conf"), "a = conf, d = ${c}");
    Files.writeString(directory.resolve("in.json"), "{\"a\": \"json\", \"b\": \"json\"}");
    Files.writeString(directory.resolve("in.properties"), "\ufeffc=x:y\nb=properties");

    assertThat(ConfigFile.read(outer).resolve().getObject("memdi").unwrapped())
        .isEqualTo(Map.of("a", "conf", "b", "json", "c", "x:y", "d", "x:y"));
  }

  @Test
  void missingOrCyclicIncludeIsRefused() throws Exception {
    Path file = directory.resolve("a.conf");
    for (String name :
        List.of("required(\"absent.conf\")", "\"absent.conf\"", "\"absent\"", "file(\"absent\")")) {
      Files.writeString(file, "include " + name);
      assertThat(refuse("--config=" + file)).contains(file + " includes absent");
    }
    Files.writeString(file, "include \"memdi-pekko.conf\"");
    assertThat(ConfigFile.read(file).root()).as("from the class path").containsKey("pekko");

    Files.writeString(file, "include \"a.conf\"");
    assertThat(refuse("--config=" + file)).contains(file + ": its includes form a cycle");
  }

  private static List<String> warnings(String text) {
    return ConfigFile.warnings(Path.of("a.conf"), ConfigFactory.parseString(text));
  }

  private Config start(String... options) {
    assertThat(run(options)).as(err.toString()).isZero();
    return started.getLast();
  }

  private String refuse(String... options) {
    err.getBuffer().setLength(0);
    assertThat(run(options)).isEqualTo(2);
    return err.toString();
  }

  private int run(String... options) {
    System.clearProperty("memdi.node.name");
    ConfigFactory.invalidateCaches();
    return new CommandLine(new NodeCommand(started::add, _ -> List.of()))
        .setErr(new PrintWriter(err))
        .execute(options);
  }
}
