package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The image's health check, with a node that does not use TLS. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class ContainerHealthTest extends HttpEdgeFixture {
  private int check() throws IOException, InterruptedException {
    Process check =
        new ProcessBuilder("conf/container-health", String.valueOf(port())).inheritIO().start();
    try {
      assertThat(check.waitFor(30, TimeUnit.SECONDS)).isTrue();
      return check.exitValue();
    } finally {
      check.destroyForcibly();
    }
  }

  @Test
  void nodeThatCanServeIsHealthy() throws Exception {
    assertThat(check()).isZero();
  }

  @Test
  void nodeThatCannotServeIsNotHealthy() throws Exception {
    administration.ready = false;
    assertThat(check()).isEqualTo(1);
  }
}
