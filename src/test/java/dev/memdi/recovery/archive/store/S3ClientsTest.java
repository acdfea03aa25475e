package dev.memdi.recovery.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.memdi.tls.OutgoingTls;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Variables and profiles, against a server on loopback whose certificate has a private CA. */
@Tag("long")
@Timeout(120)
class S3ClientsTest {
  /** Stands in for the variable of the process, which the SDK reads by itself. */
  private static final String SDK_CONFIG_FILE = "aws.configFile";

  @TempDir Path directory;

  private HttpsServer server;
  private Map<String, String> environment;
  private String url;
  private String ca;

  @BeforeEach
  void start() throws IOException {
    TestCertificates certificates = TestCertificates.in(directory);
    ca = certificates.file("ca.crt").toString();
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(
            OutgoingTls.of(
                Optional.empty(),
                Optional.of(certificates.file("node.crt")),
                Optional.of(certificates.file("node.key")))));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("ok".getBytes(UTF_8));
          }
        });
    server.start();
    url = "https://127.0.0.1:" + server.getAddress().getPort();
    environment = S3Server.environment(server.getAddress().getPort());
    environment.put("AWS_ENDPOINT_URL_S3", url);
  }

  @AfterEach
  void stop() {
    server.stop(0);
    System.clearProperty(SDK_CONFIG_FILE);
  }

  private Path useConfig(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("config"), content);
    environment.put("AWS_CONFIG_FILE", file.toString());
    System.setProperty(SDK_CONFIG_FILE, file.toString());
    return file;
  }

  private ArchiveStore open() throws IOException {
    return ArchiveStores.open("s3://bucket/shop", environment, _ -> {});
  }

  private String read() throws IOException {
    try (ArchiveStore store = open()) {
      return ArchiveStoreContract.read(store, "a").utf8();
    }
  }

  @Test
  void privateCaComesFromTheVariableOrElseTheProfile() throws IOException {
    assertThatThrownBy(this::read).hasMessageContainingAll(url, "AWS_CA_BUNDLE");

    useConfig("[default]\nca_bundle = " + ca);
    assertThat(read()).isEqualTo("ok");

    useConfig("[default]\nca_bundle = absent.crt");
    assertThatThrownBy(this::open).hasMessageContainingAll("absent.crt", "ca_bundle");
    environment.put("AWS_CA_BUNDLE", ca);
    assertThat(read()).isEqualTo("ok");

    environment.put("AWS_CA_BUNDLE", useConfig("").toString());
    assertThatThrownBy(this::open).hasMessageContaining(directory.resolve("config").toString());
  }

  /** Sends no request. */
  @Test
  void endpointOfTheServicesSectionOverridesThatOfTheProfile() throws IOException {
    useConfig(
        """
        [default]
        endpoint_url = %1$s/all
        services = own

        [services own]
        s3 =
          endpoint_url = %1$s/s3

        [profile plain]
        endpoint_url = %1$s/plain
        """
            .formatted(url));
    assertThat(new S3Clients(environment).endpoint()).contains(url);

    environment.keySet().removeIf(name -> name.startsWith("AWS_ENDPOINT_URL"));
    assertThat(new S3Clients(environment).endpoint()).contains(url + "/s3");
    environment.put("AWS_PROFILE", "plain");
    assertThat(new S3Clients(environment).endpoint()).contains(url + "/plain");
  }

  @Test
  void malformedConfigIsNamedOnlyIfASettingMayBeInIt() throws IOException {
    environment.put("AWS_CA_BUNDLE", ca);
    for (String content : List.of("  [default]\n  region = x", "[default]\nregion: x")) {
      Path file = useConfig(content);
      assertThat(read()).isEqualTo("ok");

      for (String prefix : List.of("AWS_REGION", "AWS_ENDPOINT_URL")) {
        var fewer = new HashMap<>(environment);
        fewer.keySet().removeIf(name -> name.startsWith(prefix));
        assertThatThrownBy(() -> ArchiveStores.open("s3://bucket/shop", fewer, _ -> {}))
            .hasMessageContainingAll(file.toString(), "line");
      }
    }
  }

  @Test
  void configMayBeginWithAByteOrderMark() throws IOException {
    useConfig("\uFEFF[default]\nca_bundle = " + ca);
    assertThat(read()).isEqualTo("ok");
  }
}
