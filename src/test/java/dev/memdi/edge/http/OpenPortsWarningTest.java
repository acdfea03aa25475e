package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.config.LiveSettings;
import org.junit.jupiter.api.Test;

/** The port for Redis clients is set to be open, but nothing listens there. */
class OpenPortsWarningTest extends HttpEdgeFixture {
  private final FixedAccess access = new FixedAccess().withAnonymous("read", "status");

  @Override
  public Access access() {
    return access;
  }

  @Override
  public LiveSettings settings() {
    return LiveSettings.of(
        ConfigFactory.parseString(
            "memdi.node { http.port = 0, resp { enabled = on, host = 0.0.0.0 } }"));
  }

  @Test
  void anonymousAnswersAreKeptFromThePagesOfOtherSites() {
    assertThat(get("/cluster").header("Cross-Origin-Resource-Policy")).isEqualTo("same-origin");
  }

  @Test
  void theClusterPageWarnsOfPortsThatEveryoneCanUseUntilThereAreUsers() {
    assertThat(get("/cluster").json().path("warnings"))
        .singleElement()
        .satisfies(
            line -> assertThat(line.asText()).startsWith("memdi.node.resp.host = 0.0.0.0: "));

    access.with("ada", "secret", "read");
    assertThat(get("/cluster").json().has("warnings")).isFalse();
  }
}
