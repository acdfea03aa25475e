package dev.memdi.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.Settings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** What the image and compose.yaml start nodes with. */
@Tag("long")
class ContainerTest {
  private static final String START = "conf/container-start";
  private static final String HEALTH = "conf/container-health";

  @Test
  void imageGivesTheHeapMostOfTheMemoryAndTakesTheSameCollectorEverywhere() throws Exception {
    assertThat(flags("-XX:ActiveProcessorCount=1"))
        .contains("MaxRAMPercentage = 70.000000", "MaxTenuringThreshold = 0", "UseG1GC = true");
  }

  @Test
  void optionsOfTheUserCountMoreThanThoseOfTheImage() throws Exception {
    assertThat(flags("-XX:MaxRAMPercentage=50 -XX:MaxTenuringThreshold=4 -XX:+UseSerialGC"))
        .contains("MaxRAMPercentage = 50.000000", "MaxTenuringThreshold = 4", "UseSerialGC = true");
  }

  @Test
  void imageHasWhatItStarts() throws IOException {
    assertThat(Path.of(START)).isExecutable();
    assertThat(Path.of(HEALTH)).isExecutable();
    assertThat(Files.readString(Path.of("Dockerfile")))
        .contains(
            "ENTRYPOINT [\"/opt/memdi/" + START + "\"]",
            "CMD [\"/opt/memdi/" + HEALTH + "\"]",
            "COPY conf/container.conf " + START + " " + HEALTH);
  }

  private static AccessSettings access(Map<String, String> environment) {
    return Settings.from(
            ConfigFactory.parseFile(new File("conf/container.conf"))
                .withFallback(ConfigFactory.parseMap(environment))
                .withFallback(ConfigFactory.load())
                .resolve())
        .access();
  }

  /** A new node of a cluster without users would otherwise refuse the clients of the others. */
  @Test
  void containerNeedsUsersUnlessItsClusterHasNone() {
    assertThat(access(Map.of()).createAdmin()).isTrue();
    assertThat(access(Map.of()).file()).isEqualTo("/data/access/users.conf");
    assertThat(access(Map.of("MEMDI_CREATE_ADMIN", "off", "MEMDI_USERS_FILE", "")).isLimited())
        .isFalse();
  }

  /** Docker's store may refuse an image that is built several times at once. */
  @Test
  void composeBuildsTheImageOnceAndSharesTheMemoryBetweenTheNodes() throws IOException {
    JsonNode services = compose().path("services");

    assertThat(services.findValues("build")).hasSize(1);
    assertThat(services.findValuesAsText("image")).hasSize(3).containsOnly("memdi");
    assertThat(services.findValuesAsText("JDK_JAVA_OPTIONS"))
        .hasSize(3)
        .containsOnly("-XX:MaxRAMPercentage=25");
  }

  private static JsonNode compose() throws IOException {
    Object content = new Yaml().load(Files.readString(Path.of("compose.yaml")));
    return new ObjectMapper().valueToTree(content);
  }

  /** What the JVM makes of its options; it finds no memdi beside them, and ends. */
  private static List<String> flags(String options) throws Exception {
    ProcessBuilder start = new ProcessBuilder(START, "--version").redirectErrorStream(true);
    Map<String, String> environment = start.environment();
    environment.put("JDK_JAVA_OPTIONS", options + " -XX:+PrintFlagsFinal");
    environment.merge(
        "PATH",
        Path.of(System.getProperty("java.home"), "bin").toString(),
        (others, own) -> own + File.pathSeparator + others);
    Process java = start.start();
    String said = new String(java.getInputStream().readAllBytes(), UTF_8);
    java.waitFor();
    return said.lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(words -> words.length > 3 && words[2].equals("="))
        .map(words -> words[1] + " = " + words[3])
        .toList();
  }
}
