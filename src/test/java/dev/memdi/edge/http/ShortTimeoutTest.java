package dev.memdi.edge.http;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.LiveSettings;
import org.junit.jupiter.api.Test;

/** The timeout for requests is so short that hardly any is answered. */
class ShortTimeoutTest extends HttpEdgeFixture {
  @Override
  public LiveSettings settings() {
    return LiveSettings.of(
        ConfigFactory.parseString("memdi { node.http.port = 0, requests.timeout = 1ms }"));
  }

  @Test
  void anOperatorCanTakeItBack() {
    administration.settingMillis = 50;
    delete("/cluster/settings/memdi.requests.timeout")
        .isJson(202, "{\"message\":\"memdi.requests.timeout = default for the cluster\"}");
    delete("/cluster/settings/memdi.requests.timeout?timeout=1ms")
        .isProblem(504, "unknown", "unknown", "not within 1ms");
  }
}
