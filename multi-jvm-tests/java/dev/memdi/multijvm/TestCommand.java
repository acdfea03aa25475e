package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a program of this machine to its end. */
final class TestCommand {
  private TestCommand() {}

  /** Returns the program's output. Fails unless its exit code is 0. */
  static String run(Path folder, List<String> command) throws IOException, InterruptedException {
    return run(new ProcessBuilder(command).directory(folder.toFile()));
  }

  static String run(ProcessBuilder builder) throws IOException, InterruptedException {
    return run(builder, Duration.ofMinutes(5));
  }

  static String run(ProcessBuilder builder, Duration limit)
      throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).start();
    // Reading blocks, and can't be interrupted. Killing a program that hangs keeps its output.
    CompletableFuture.delayedExecutor(limit.toSeconds(), TimeUnit.SECONDS)
        .execute(process.toHandle()::destroyForcibly);
    try {
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as("%s says%n%s", builder.command(), output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
