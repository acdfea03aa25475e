package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.security.UserCommand;
import dev.memdi.testkit.MemdiTestKit;
import dev.memdi.tls.TestCertificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class BackupOverTlsTest {
  @TempDir Path directory;

  @Test
  void backupIsTakenAndRestoredWhenTheCaIsGiven() throws Exception {
    TestCertificates certificates = TestCertificates.in(directory.resolve("certs"));
    TestCertificates second = TestCertificates.in(directory.resolve("second"));
    Config config = second.issueServer(Duration.ofDays(1)).withFallback(certificates.config());
    Map<String, String> ca = Map.of(ClusterTls.CA, second.file("ca.crt").toString());
    String file = directory.resolve("backup").toString();
    Key key = Key.utf8("k");
    try (MemdiTestKit cluster = MemdiTestKit.start(1, config)) {
      String plain = HttpOf.url(cluster.node(0));
      String url = plain.replace("http:", "https:");
      cluster.keyValues(0).set(key, Bytes.utf8("v")).toCompletableFuture().join();

      assertThat(Ended.run(new BackupCommand(), "--from", plain, file).err())
          .contains("this port needs TLS: use an https URL, as in --at " + url, ClusterTls.CA);
      assertThat(Ended.run(new BackupCommand(), "--from", url, file).err())
          .contains("no secure connection: ", ClusterTls.CA);
      String address = url.replace("https://", ""); // the CA implies TLS
      assertThat(Ended.run(Ended.with(ca, new BackupCommand()), "--from", address, file).code())
          .isZero();

      cluster.keyValues(0).delete(key).toCompletableFuture().join();
      assertThat(Ended.run(Ended.with(ca, new RestoreCommand()), "--to", url, file).code())
          .isZero();
      assertThat(cluster.keyValues(0).get(key).toCompletableFuture().join()).isPresent();
    }
  }

  @Test
  void commandsPresentACertificateWhereOneIsRequired() throws Exception {
    TestCertificates certificates = TestCertificates.in(directory.resolve("certs"));
    certificates.authority().issueClient("default", Duration.ofDays(1));
    Config config =
        ConfigFactory.parseString("memdi.tls.client-certificates = required")
            .withFallback(certificates.config());
    Map<String, String> variables =
        new HashMap<>(Map.of("MEMDI_CA_FILE", certificates.file("ca.crt").toString()));
    String file = directory.resolve("backup").toString();
    try (MemdiTestKit cluster = MemdiTestKit.start(1, config)) {
      String at = "--at=" + HttpOf.url(cluster.node(0)).replace("http://", "");
      String advice = "set MEMDI_CERT_FILE and MEMDI_KEY_FILE";

      assertThat(Ended.run(Ended.with(variables, new BackupCommand()), at, file).err())
          .contains(advice);
      assertThat(
              Ended.run(Ended.with(variables, new UserCommand()), "set", at, "default", "on").err())
          .contains(advice);

      variables.put("MEMDI_CERT_FILE", certificates.file("default.crt").toString());
      variables.put("MEMDI_KEY_FILE", certificates.file("default.key").toString());
      assertThat(Ended.run(Ended.with(variables, new BackupCommand()), at, file).code()).isZero();
      assertThat(Ended.run(Ended.with(variables, new RestoreCommand()), at, file).code()).isZero();
      assertThat(
              Ended.run(Ended.with(variables, new UserCommand()), "set", at, "default", "on")
                  .code())
          .isZero();
    }
  }
}
