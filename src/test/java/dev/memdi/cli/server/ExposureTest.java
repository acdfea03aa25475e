package dev.memdi.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExposureTest {
  @Test
  void aClusterOnThisMachineOnlyIsNotExposed() {
    assertThat(warning("127.0.0.2")).isEmpty();
    assertThat(warning("localhost")).isEmpty();
  }

  @Test
  void aClusterThatOthersCanReachIsWarnedOf() {
    assertThat(warning("10.0.0.7").orElseThrow()).startsWith("memdi.cluster.host is 10.0.0.7: ");
    assertThat(warning("no.such.name.invalid")).isPresent();
    assertThat(warning("10.0.0.7, memdi.tls.cert-file = node.pem")).isEmpty();
  }

  private static Optional<String> warning(String host) {
    return NodeCommand.exposureWarning(
        ConfigFactory.parseString("memdi.cluster.host = " + host)
            .withFallback(ConfigFactory.load("reference.conf")));
  }
}
