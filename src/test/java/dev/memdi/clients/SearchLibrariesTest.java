package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.edge.resp.RespNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Libraries that need Redis' search run unchanged, with embeddings that need no model. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class SearchLibrariesTest {
  private static final String PYTHON = "redisvl-python";

  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.start(3);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"langgraph.mjs", "langchain.mjs"})
  void npmLibraryFindsItsWritesThroughAnotherNode(String program) throws Exception {
    assumeTrue(NpmPrograms.install(), "there is no Node.js with the packages here");
    List<String> arguments = List.of(program, "" + nodes.port(0), "" + nodes.port(1));
    assertThat(Programs.run(NpmPrograms.node(arguments))).isEqualTo("DONE");
  }

  @Test
  void redisVlFindsItsWritesThroughAnotherNode() throws Exception {
    assumeTrue(Programs.isInstalled(PYTHON), "there is no " + PYTHON + " here: see .ci/run");
    String program = "src/test/resources/dev/memdi/clients/vectors.py";
    List<String> command = List.of(PYTHON, program, "" + nodes.port(1), "" + nodes.port(2));
    assertThat(Programs.run(Map.of("HF_HUB_OFFLINE", "1"), command)).isEqualTo("DONE");
  }
}
