package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.api.Key;
import dev.memdi.clients.NpmPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The client libraries of npm that most programs use, in both ways, while leaderships move. Skipped
 * where there is no Node.js, or where its packages can't be had.
 */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class NpmClientsTest {
  @BeforeAll
  static void install() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
  }

  @ParameterizedTest
  @CsvSource({"ioredis, plain", "ioredis, cluster", "node-redis, plain", "node-redis, cluster"})
  void programsContinueWhileLeadersChange(String library, String mode, @TempDir Path directory)
      throws Exception {
    Path errors = directory.resolve("errors");
    boolean redirect = mode.equals("cluster");
    try (RespNode nodes = redirect ? RespNode.startRedirecting(3) : RespNode.start(3)) {
      Process program =
          NpmPrograms.program(library, mode, List.of(nodes.port(0), nodes.port(1), nodes.port(2)))
              .redirectError(errors.toFile())
              .start();
      try (BufferedReader out = program.inputReader(StandardCharsets.UTF_8)) {
        assertThat(out.readLine()).isEqualTo("READY");
        for (int i = 0; i < 12; i++) {
          nodes.handOver(Key.utf8("k" + i), i % 3);
        }
        program.getOutputStream().write("STOP\n".getBytes(StandardCharsets.UTF_8));
        program.getOutputStream().flush();
        assertThat(out.readLine()).startsWith("DONE ");
        assertThat(program.waitFor()).isZero();
      } catch (IOException | AssertionError e) {
        throw new AssertionError("the program has reported: " + Files.readString(errors), e);
      } finally {
        program.destroyForcibly();
      }
    }
  }
}
