package dev.memdi.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;

/** The answer of a node's readiness check. */
record ReadinessProbe(boolean ready, String answer) {
  private static final int TIMEOUT_MILLIS = 2000;

  /** Sends {@code GET /health/ready} to the node at {@code url}. */
  static ReadinessProbe ask(URI url, ClusterTls tls) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) url.resolve(Endpoint.READY.path()).toURL().openConnection();
      tls.addTo(connection);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      int status = connection.getResponseCode();
      if (status == 200) {
        return new ReadinessProbe(true, "");
      }
      try (InputStream body = connection.getErrorStream()) {
        String text = body == null ? "" : new String(body.readAllBytes(), UTF_8).strip();
        return new ReadinessProbe(
            false, NodeClient.field(text, "detail").orElse(status + " " + text));
      }
    } catch (IOException e) {
      return new ReadinessProbe(false, "does not answer yet");
    }
  }
}
