package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A program of {@code src/test/node} that prints WORKING, continues until some time after its input
 * has ended, and checks its own results.
 */
final class NpmWorkload implements KillWorkload {
  private final String success;
  private final Path output;
  private final Process process;

  /** The program connects to these nodes, and its last line matches {@code success}. */
  NpmWorkload(String file, String success, List<Node> nodes, Path logs) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(file));
    nodes.forEach(node -> arguments.add("" + node.respPort()));
    this.success = success;
    this.output = logs.resolve(file + ".txt");
    ProcessBuilder program = NpmPrograms.node(arguments);
    if (!TestProfile.isSoak()) {
      program.environment().put("BEFORE_AND_AFTER", "24"); // jobs, locks or updates
    }
    this.process = program.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  @Override
  public void awaitWork() {
    Await.until(
        "the first work in " + output, () -> Await.unless(Files.size(output) > 0, "no output"));
    assertThat(output).content().startsWith("WORKING");
  }

  @Override
  public void noteKill() throws IOException {
    process.getOutputStream().close();
  }

  @Override
  public void check() {
    Await.until(
        "the end of " + output, () -> Await.unless(!process.isAlive(), Files.readString(output)));
    assertThat(output).content().matches("WORKING\n" + success + "\n");
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
