package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** LangGraph's store writes a duplicate whenever a search lags or fails. */
@Tag("long")
class LangGraphIT {
  private static final Map<Node, Integer> PORTS = new HashMap<>();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(8)
          .with("memdi.node.resp.enabled", "on")
          .preparing(node ->
              node.set("memdi.node.resp.port", PORTS.computeIfAbsent(node, _ -> Ports.free())));

  /** The second round updates the same items, also through the node that was restarted. */
  @Test
  void storeMakesNoDuplicateWhenThePrimaryIsKilled() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
    for (int round = 1; round <= 2; round++) {
      Node primary = CLUSTER.awaitLeader(0, CLUSTER.nodes());
      updateAndKill(primary, CLUSTER.logs().resolve("langgraph-" + round + ".txt"));
      primary.start();
      CLUSTER.awaitWhole();
    }
  }

  private static void updateAndKill(Node primary, Path output) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("langgraph-updates.mjs"));
    CLUSTER.without(primary).forEach(node -> arguments.add(PORTS.get(node).toString()));
    Process program =
        NpmPrograms.node(arguments)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      Await.until("the first updates", () -> Await.unless(Files.size(output) > 0, "no output"));
      primary.kill();
      program.getOutputStream().close();
      Await.until(
          "the program's end", () -> Await.unless(!program.isAlive(), Files.readString(output)));
      assertThat(output).content().matches("WORKING\n\\d+ updates, no duplicate\n");
    } finally {
      program.destroyForcibly();
    }
  }
}
