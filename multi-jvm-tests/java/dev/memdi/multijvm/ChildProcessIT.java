package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A child process finds memdi's classes, which every process test relies on. */
@Tag("long")
class ChildProcessIT {
  @Test
  void aChildProcessRunsMain() throws Exception {
    Process child = MemdiProcess.of(List.of(), List.of("--version")).start();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);

    assertThat(child.waitFor()).isZero();
    assertThat(output).startsWith("memdi ");
  }
}
