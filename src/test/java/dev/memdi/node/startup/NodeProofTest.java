package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeProofTest {
  @Test
  void aClusterOnThisMachineOnlyIsNotExposed() {
    assertThat(warning("127.0.0.2")).isEmpty();
    assertThat(warning("localhost")).isEmpty();
  }

  @Test
  void aClusterThatOthersCanReachIsWarnedOf() {
    assertThat(warning("10.0.0.7").orElseThrow()).startsWith("memdi.cluster.host is 10.0.0.7: ");
    assertThat(warning("no.such.name.invalid")).isPresent();
    assertThat(warning("10.0.0.7, pekko.remote.artery.transport = tls-tcp")).isEmpty();
  }

  private static Optional<String> warning(String host) {
    Config config =
        ConfigFactory.parseString("memdi.cluster.host = " + host)
            .withFallback(ConfigFactory.load("reference.conf"));
    return new NodeProof(config, Settings.from(config)).warning();
  }
}
