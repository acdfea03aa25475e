package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenPortsTest {
  @Test
  void portsOnThisMachineOnlyAreNotOpen() {
    assertThat(warnings("", FixedAccess.OPEN)).isEmpty();
    assertThat(warnings("memdi.node.http.host = localhost", FixedAccess.OPEN)).isEmpty();
    assertThat(warnings("memdi.node.http.host = \"::1\"", FixedAccess.OPEN)).isEmpty();
    assertThat(warnings("memdi.node.http { enabled = off, host = 0.0.0.0 }", FixedAccess.OPEN))
        .isEmpty();
  }

  @Test
  void eachPortThatOthersReachIsNamedWithWhatToDo() {
    String both = "memdi.node { http.host = 0.0.0.0, resp { enabled = on, host = 0.0.0.0 } }";

    assertThat(warnings(both, FixedAccess.OPEN))
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).endsWith("memdi user add admin --role admin"))
        .satisfiesExactly(
            http -> assertThat(http).startsWith("memdi.node.http.host = 0.0.0.0: "),
            resp -> assertThat(resp).startsWith("memdi.node.resp.host = 0.0.0.0: "));
    assertThat(warnings(both, new FixedAccess().with("ada", "secret", "read"))).isEmpty();
    assertThat(warnings(both, new FixedAccess())).isEmpty();
  }

  @Test
  void replicaPortIsNamedAlthoughTheRedisPortIsLocal() {
    String config =
        "memdi.node { resp.enabled = on, resp-replica { enabled = on, host = 0.0.0.0 } }";

    assertThat(warnings(config, FixedAccess.OPEN))
        .singleElement()
        .asString()
        .startsWith("memdi.node.resp-replica.host = 0.0.0.0: ");
  }

  private static List<String> warnings(String config, Access access) {
    return OpenPorts.of(Settings.from(ConfigFactory.parseString(config)).node()).warnings(access);
  }
}
