package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Libraries whose Lua scripts use keys of several shards, with default settings and key names. */
@Tag("long")
class ScriptingLibrariesIT {
  private static final Pattern EXAMPLE =
      Pattern.compile("(?s)```js\n(.*?)```\\s+It prints `(.*?)`");
  private static final String README_PORTS = "[6381, 6382, 6383]";
  private static final Map<Node, Integer> PORTS = new HashMap<>();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(8)
          .with("memdi.node.resp.enabled", "on")
          .preparing(node ->
              node.set("memdi.node.resp.port", PORTS.computeIfAbsent(node, _ -> Ports.free())));

  private final List<Program> programs = new ArrayList<>();

  private record Program(Process process, Path output) {
    /** Fails as soon as the program has ended without this text. */
    void awaitOutput(String text) throws IOException {
      Await.until(
          text,
          () -> {
            String said = Files.readString(output);
            return Await.unless(said.contains(text) || !process.isAlive(), "it says: " + said);
          });
      assertThat(Files.readString(output)).contains(text);
    }

    /** Waits until it has printed a line that many more times. */
    void awaitMore(String line, int times) throws IOException {
      long wanted = count(line) + times;
      Await.until(
          line, () -> Await.unless(count(line) >= wanted, "it says: " + Files.readString(output)));
    }

    private long count(String line) throws IOException {
      return Files.readAllLines(output).stream().filter(line::equals).count();
    }
  }

  @BeforeAll
  static void install() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
  }

  @AfterEach
  void stop() {
    programs.forEach(program -> program.process.destroyForcibly());
  }

  @Test
  void bullMqPerformsEachJobOnceWhenTheCoordinatorIsKilled() throws Exception {
    runAndKillLeaderOfShardZero("bullmq.mjs", "each performed once");
  }

  @Test
  void redlockGivesNoLockTwiceWhenTheCoordinatorIsKilled() throws Exception {
    runAndKillLeaderOfShardZero("redlock.mjs", "none held twice");
  }

  @Test
  void theExampleInTheReadmeSurvivesKillsOfItsNode() throws Exception {
    Matcher example = EXAMPLE.matcher(Files.readString(Path.of("README.md")));
    assertThat(example.find()).as("an example in JavaScript").isTrue();
    assertThat(example.group(1)).contains(README_PORTS);
    String source = example.group(1).replace(README_PORTS, PORTS.values().toString());
    Program program = start("readme", List.of("--input-type=module", "--eval", source));
    program.awaitOutput(example.group(2));

    for (int kills = 0; kills < 3; kills++) {
      Node primary = CLUSTER.awaitLeader(0, CLUSTER.nodes()); // the leaders gather there
      primary.kill();
      program.awaitMore(example.group(2), 2);
      primary.start();
      CLUSTER.awaitWhole();
    }
    assertThat(program.output).content().as("no stack trace").doesNotContain("\n    at ");
  }

  private void runAndKillLeaderOfShardZero(String file, String success) throws Exception {
    Node leader = CLUSTER.awaitLeader(0, CLUSTER.nodes());
    List<String> arguments = new ArrayList<>(List.of(file));
    CLUSTER.without(leader).forEach(node -> arguments.add(PORTS.get(node).toString()));
    Program program = start(file, arguments);
    program.awaitOutput("WORKING");
    leader.kill();
    program.process.getOutputStream().close();
    program.awaitOutput(success);
    leader.start();
    CLUSTER.awaitWhole();
  }

  private Program start(String name, List<String> arguments) throws IOException {
    Path output = CLUSTER.logs().resolve(name + ".txt");
    ProcessBuilder node =
        NpmPrograms.node(arguments).redirectErrorStream(true).redirectOutput(output.toFile());
    programs.add(new Program(node.start(), output));
    return programs.getLast();
  }
}
