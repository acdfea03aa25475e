package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateAuthorityTest {
  private static final String NODE = "memdi-node";
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir Path directory;
  private CertificateAuthority authority;

  @BeforeEach
  void create() throws Exception {
    authority = CertificateAuthority.in(directory);
  }

  private X509Certificate read(String name) throws Exception {
    Path file = directory.resolve(name + ".crt");
    return PemFile.read(file).certificates().getFirst();
  }

  @Test
  void certificateOfANodeNamesItsHosts() throws Exception {
    authority.issueNode("node-1", List.of("kv.example.com", "10.0.0.1", "::1"), NODE, YEAR);

    X509Certificate node = read("node-1");
    node.verify(read("ca").getPublicKey());
    for (String host : List.of(NODE, "kv.example.com", "KV.example.com", "10.0.0.1", "0:0::1")) {
      assertThat(HostNames.include(node, host)).as(host).isTrue();
    }
    for (String host : List.of("10.0.0.2", "example.com", "x.kv.example.com", "node-1")) {
      assertThat(HostNames.include(node, host)).as(host).isFalse();
    }
    assertThat(userOf(node, "cn")).isEmpty();
  }

  @Test
  void certificateOfAClientNamesItsUser() throws Exception {
    authority.issueClient("shop, the \"first\"+CN=admin", YEAR);

    assertThat(userOf(read("shop, the \"first\"+CN=admin"), "cn"))
        .isEqualTo(Optional.of("shop, the \"first\"+CN=admin"));
  }

  private static Optional<String> userOf(X509Certificate certificate, String part) {
    Config config = ConfigFactory.parseString("memdi.tls.client-user = " + part);
    return CertifiedUser.of(certificate, Settings.from(config).tls());
  }

  @Test
  void onlyTheChosenPartNamesTheUserAndOnlyIfItIsUnambiguous() throws Exception {
    String uri = "spiffe://example.org/ns/shop/sa/Till";
    authority.issueClient("both", List.of(uri), YEAR);
    authority.issueClient("none", YEAR);
    authority.issueClient("two", List.of(uri, uri + "2"), YEAR);
    authority.issueNode("node", List.of(uri), NODE, YEAR);

    assertThat(userOf(read("both"), "uri")).hasValue(uri);
    assertThat(userOf(read("both"), "cn")).hasValue("both");
    assertThat(userOf(read("two"), "cn")).hasValue("two");
    for (String name : List.of("none", "two", "node")) {
      assertThat(userOf(read(name), "uri")).as(name).isEmpty();
    }
  }

  @Test
  void onlyTheOwnerCanReadTheFiles() throws Exception {
    authority.issueClient("shop", YEAR);

    try (var files = Files.list(directory)) {
      assertThat(files)
          .hasSize(4)
          .allSatisfy(file ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                  .isEqualTo("rw-------"));
    }
  }

  @Test
  void sameCaSignsWhenTheDirectoryIsUsedAgain() throws Exception {
    X509Certificate ca = read("ca");
    CertificateAuthority.in(directory).issueNode("node-2", List.of("localhost"), NODE, YEAR);

    assertThat(read("ca")).isEqualTo(ca);
    read("node-2").verify(ca.getPublicKey());
  }
}
