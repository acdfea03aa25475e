package dev.memdi.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.cli.admin.Ended;
import dev.memdi.config.Settings;
import dev.memdi.tls.Tls;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertsCommandTest {
  @TempDir Path directory;

  private Ended run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--out=" + directory.resolve("certs"));
    return Ended.run(new CertsCommand(), all.toArray(String[]::new));
  }

  private Path file(String name) {
    return directory.resolve("certs").resolve(name);
  }

  private void canStart(String name, String host) {
    Tls.check(
        Settings.from(
            ConfigFactory.parseString(
                """
                memdi.cluster.host = "%s"
                memdi.tls { cert-file = "%s", key-file = "%s", ca-file = "%s" }
                """
                    .formatted(host, file(name + ".crt"), file(name + ".key"), file("ca.crt")))));
  }

  @Test
  void nodesCanStartWithTheFiles() {
    assertThat(run("--node=a=10.0.0.1,a.example.com", "--node=b=::1", "--client=shop").code())
        .isZero();
    canStart("a", "10.0.0.1");
    canStart("a", "a.example.com");
    canStart("b", "::1");
    assertThat(file("shop.key")).exists();
  }

  @Test
  @Tag("long")
  void laterRunsAddNodesAndReplaceOnlyWhatTheyAreTold() throws Exception {
    run("--node=a=10.0.0.1");
    String ca = Files.readString(file("ca.crt"));
    String a = Files.readString(file("a.crt"));

    Ended second = run("--node=a=10.0.0.1", "--node=b=10.0.0.2");
    assertThat(second.out())
        .contains("kept ", "a.crt, which --renew would replace", "b.crt and b.key");
    assertThat(Files.readString(file("a.crt"))).isEqualTo(a);
    canStart("b", "10.0.0.2");

    run("--node=a=10.0.0.3", "--renew");
    assertThat(Files.readString(file("a.crt"))).isNotEqualTo(a);
    assertThat(Files.readString(file("ca.crt"))).isEqualTo(ca);
    canStart("a", "10.0.0.3");
  }

  @Test
  void clientMayGetAUriThatARenewalKeeps() throws Exception {
    assertThat(run("--client=till=spiffe://example.org/till").code()).isZero();
    assertThat(run("--renew", "--client=till").out()).contains("made", "spiffe://");

    try (InputStream in = Files.newInputStream(file("till.crt"))) {
      var made = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      assertThat(made.getSubjectAlternativeNames())
          .containsExactly(List.of(6, "spiffe://example.org/till"));
    }
  }

  @Test
  void clientNeverGetsTheFilesOfANode() throws Exception {
    Ended both = run("--node=a=localhost", "--client=a");
    assertThat(both.code()).isEqualTo(2);
    assertThat(both.err()).contains("--client a: there is a node of that name");

    run("--node=a=localhost", "--client=shop");
    String node = Files.readString(file("a.crt"));
    String client = Files.readString(file("shop.crt"));
    for (String renew : List.of("", "--renew")) {
      List<String> more = renew.isEmpty() ? List.of() : List.of(renew);
      assertThat(run(with(more, "--client=a")).err())
          .contains("a.crt is the certificate of a node");
      assertThat(run(with(more, "--node=shop=localhost")).err())
          .contains("shop.crt is the certificate of a client");
    }
    assertThat(Files.readString(file("a.crt"))).isEqualTo(node);
    assertThat(Files.readString(file("shop.crt"))).isEqualTo(client);
  }

  @Test
  void keyOfAnotherCaSignsNothing() throws Exception {
    run("--node=a=localhost");
    Files.copy(file("a.key"), file("ca.key"), StandardCopyOption.REPLACE_EXISTING);
    Ended refused = run("--node=b=localhost");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("ca.key: is not the key of the certificate in ");
    assertThat(file("b.crt")).doesNotExist();
  }

  private static String[] with(List<String> more, String argument) {
    return Stream.concat(more.stream(), Stream.of(argument)).toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--node=a",
        "--node=a=",
        "--node=a=x y",
        "--node=../a=localhost",
        "--node=ca=localhost",
        "--node=CA=localhost", // the same file on some systems
        "--client=an-account-that-has-a-longer-name-than-any-certificate-can-contain",
        "--client=a/b",
        "--client=a=b",
        "--client=spiffe://example.org/till",
        "--node-name=memdi node",
        "--days=0"
      })
  void unusableArgumentsAreNamed(String argument) {
    Ended refused = run(argument, "--client=shop");
    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains(argument.replaceFirst("=.*", ""));
    assertThat(directory.resolve("certs")).doesNotExist();
  }
}
