package dev.memdi.cli.client;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client of all commands, at servers that demand a certificate. */
class SecuredCommandsTest {
  @TempDir Path directory;

  private final List<HttpsServer> servers = new ArrayList<>();
  private final Map<String, String> variables = new HashMap<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private URI serve(TestCertificates certificates) throws IOException {
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(certificates.client(TestCertificates.NODE)) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters demands = getSSLContext().getDefaultSSLParameters();
            demands.setNeedClientAuth(true);
            parameters.setSSLParameters(demands);
          }
        });
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    servers.add(server);
    return URI.create("https://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  /** Puts the files of a client where the variables name them. */
  private void install(TestCertificates from) throws IOException {
    from.authority().issueClient("archiver", Duration.ofDays(1));
    for (var file :
        Map.of("CA", "ca.crt", "CERT", "archiver.crt", "KEY", "archiver.key").entrySet()) {
      Path own = directory.resolve(file.getValue());
      Files.copy(from.file(file.getValue()), own, REPLACE_EXISTING);
      variables.put("MEMDI_%s_FILE".formatted(file.getKey()), own.toString());
    }
  }

  private NodeClient client(URI... nodes) throws IOException {
    return new NodesOption.Nodes(List.of(nodes), NodeAuthentication.NONE, variables).client();
  }

  @Test
  void runningCommandFollowsTheReplacementOfTheCaAndOfItsCertificate() throws IOException {
    TestCertificates old = TestCertificates.in(directory.resolve("old"));
    TestCertificates next = TestCertificates.in(directory.resolve("next"));
    install(old);
    NodeClient client = client(serve(old), serve(next));
    assertThat(client.send("GET", "/")).isEmpty();

    Files.writeString(directory.resolve("ca.crt"), "-----BEGIN CERT");
    assertThat(client.send("GET", "/")).as("while a file is half written").isEmpty();

    client.useNextNode();
    assertThatThrownBy(() -> client.send("GET", "/")).hasMessageContaining("PKIX");
    install(next);
    assertThat(client.send("POST", "/", "text")).isEmpty();
  }

  @Test
  void wrongVariablesAreNamed() throws IOException {
    TestCertificates certificates = TestCertificates.in(directory.resolve("certs"));
    install(certificates);

    variables.put("MEMDI_KEY_FILE", certificates.file("node.key").toString());
    assertThatThrownBy(this::client).hasMessageContaining("node.key");
    variables.put("MEMDI_CERT_FILE", "missing.crt");
    assertThatThrownBy(this::client)
        .hasMessage("cannot read the file missing.crt (MEMDI_CERT_FILE)");
    variables.remove("MEMDI_CERT_FILE");
    assertThatThrownBy(this::client).hasMessage("MEMDI_KEY_FILE is set: set MEMDI_CERT_FILE too");
  }
}
