package dev.memdi.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Secrets;
import dev.memdi.access.UserFileEditor;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.tls.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSecurityTest {
  @TempDir private Path directory;

  @Test
  void firstStartMakesAUserWhoseSecretIsInAFile() throws IOException {
    LocalSecurity security = LocalSecurity.in(directory, List.of("node-1"));

    String secret = Files.readString(security.secret()).strip();
    assertThat(Files.readString(directory.resolve("users.conf")))
        .contains(Secrets.storedGenerated(secret))
        .doesNotContain(secret);
    assertThat(new UserFileEditor(directory.resolve("users.conf")).users())
        .singleElement()
        .satisfies(user -> {
          assertThat(user.name()).isEqualTo("admin");
          assertThat(user.roles()).containsExactly("admin");
        });
    assertThat(security.curl()).content().contains("user = \"admin:" + secret + "\"");
  }

  /** Each path on Windows has such characters. */
  @Test
  void nodesAndCurlGetPathsWithColonsAndBackslashes() throws IOException {
    Path odd = directory.resolve("C:\\temp #1");
    LocalSecurity security = LocalSecurity.in(odd, List.of("node-1"));

    Config read = ConfigFactory.parseString(security.options("node-1").getLast());
    assertThat(Path.of(read.getString("memdi.access.file"))).isEqualTo(odd.resolve("users.conf"));
    assertThat(security.curl()).content().contains("C:\\\\temp #1/ca.crt\"");
  }

  @Test
  void laterStartsKeepAllFilesAndMakeThoseOfNewNodes() throws IOException {
    LocalSecurity.in(directory, List.of("node-1"));
    Map<Path, String> before = contents();

    LocalSecurity.in(directory, List.of("node-1", "node-2"));

    assertThat(contents())
        .containsAllEntriesOf(before)
        .containsKey(directory.resolve("node-2.crt"))
        .hasSize(before.size() + 2);
  }

  /** Safari and other programs of Apple accept no certificate for a longer time. */
  @Test
  void certificatesAreValidForAtMost825DaysAndReplacedBeforeTheyExpire() throws Exception {
    LocalSecurity.in(directory, List.of("node-1"));
    assertThat(daysOf("node-1")).isBetween(366L, 825L);

    CertificateAuthority.in(directory)
        .issueNode("node-1", List.of("localhost"), "memdi-node", Duration.ofDays(30));
    LocalSecurity.in(directory, List.of("node-1"));
    assertThat(daysOf("node-1")).isBetween(366L, 825L);
  }

  private long daysOf(String node) throws Exception {
    try (InputStream pem = Files.newInputStream(directory.resolve(node + ".crt"))) {
      X509Certificate certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
      return ChronoUnit.DAYS.between(
          certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    }
  }

  private Map<Path, String> contents() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.collect(
          Collectors.toMap(
              file -> file,
              file -> {
                try {
                  return Files.readString(file);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              }));
    }
  }

  @Test
  void onlyTheOwnerCanReadTheFiles() throws IOException {
    LocalSecurity.in(directory, List.of("node-1"));

    for (Path file : contents().keySet()) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .as(file.toString())
          .isEqualTo("rw-------");
    }
  }

  @Test
  void pathsInCommandsAreQuoted() {
    LocalSecurity security = new LocalSecurity(Path.of("my data"));

    assertThat(security.curlCommand()).isEqualTo("curl -K 'my data/curl.conf'");
    assertThat(security.variables())
        .isEqualTo(
            "MEMDI_CA_FILE='%s' MEMDI_SECRET=$(cat 'my data/admin-secret')"
                .formatted(Path.of("my data/ca.crt").toAbsolutePath()));
    assertThat(security.grpcurlCommand())
        .isEqualTo(
            "grpcurl -cacert 'my data/ca.crt'"
                + " -H \"authorization: Bearer $(cat 'my data/admin-secret')\"");
    assertThat(security.redisCommand())
        .isEqualTo(
            "REDISCLI_AUTH=$(cat 'my data/admin-secret')"
                + " redis-cli --tls --cacert 'my data/ca.crt'");
  }

  @Test
  void aFileWithoutTheCertificateOfACaIsNamed() throws IOException {
    Path text = Files.writeString(directory.resolve("notes.txt"), "no certificate");

    assertThatThrownBy(() -> ClusterTls.of(Map.of("MEMDI_CA_FILE", text.toString())))
        .hasMessageContaining("notes.txt: has no certificate");
    assertThatThrownBy(() -> ClusterTls.of(Map.of("MEMDI_CA_FILE", "missing.pem")))
        .hasMessage("cannot read the file missing.pem (MEMDI_CA_FILE)");
  }

  @Test
  void secretAndCaMayHaveAByteOrderMark(@TempDir Path folder) throws IOException {
    LocalSecurity security = LocalSecurity.in(folder, List.of());
    String secret = Files.readString(security.secret()).strip();
    Files.writeString(security.secret(), "\uFEFF" + secret + "\r\n");
    String pem = Files.readString(security.ca());
    Path copy = Files.writeString(folder.resolve("copy.crt"), "\uFEFF" + pem);

    assertThat(LocalSecurity.in(folder, List.of()).curl()).content().contains("admin:" + secret);
    assertThatCode(() -> ClusterTls.of(Map.of("MEMDI_CA_FILE", copy.toString())))
        .doesNotThrowAnyException();
    Files.writeString(copy, pem, StandardCharsets.UTF_16);
    assertThatThrownBy(() -> ClusterTls.of(Map.of("MEMDI_CA_FILE", copy.toString())))
        .hasMessageContaining(copy + ": it is not UTF-8");
  }
}
