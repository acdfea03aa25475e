package dev.memdi.cli.local;

import com.typesafe.config.ConfigUtil;
import dev.memdi.access.FirstAdmin;
import dev.memdi.api.TextFile;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The certificates, the user and the secret of a cluster that {@code memdi local --secure} runs.
 * The first start makes them, and later ones use them again. Only their owner can read them.
 */
record LocalSecurity(Path directory) {
  private static final List<String> HOSTS = List.of("localhost", "127.0.0.1", "::1");

  /** The default of {@code memdi.tls.node-name}. */
  private static final String NODE_NAME = "memdi-node";

  /** Programs of Apple accept no certificate that is valid for more than 825 days. */
  private static final Duration LIFETIME = Duration.ofDays(820);

  /** A start replaces certificates that expire within this time. */
  private static final Duration LASTS = Duration.ofDays(365);

  /** Makes what is missing in {@code directory} for the nodes with these names. */
  static LocalSecurity in(Path directory, List<String> nodes) throws IOException {
    LocalSecurity security = new LocalSecurity(directory);
    CertificateAuthority authority = CertificateAuthority.in(security.directory);
    for (String node : nodes) {
      if (!authority.has(node) || !authority.lasts(node, LASTS)) {
        authority.issueNode(node, HOSTS, NODE_NAME, LIFETIME);
      }
    }
    if (!Files.exists(security.users())) {
      FirstAdmin.create(security.users());
    }
    security.writeCurlOptions();
    return security;
  }

  private void writeCurlOptions() throws IOException {
    Path draft = Files.createTempFile(directory, "curl", ".new"); // only the owner can read it
    Files.writeString(
        draft,
        "cacert = %s\nuser = \"%s:%s\"\n"
            .formatted(
                ConfigUtil.quoteString(ca().toAbsolutePath().normalize().toString()),
                FirstAdmin.NAME,
                TextFile.read(secret()).strip()));
    Files.move(draft, curl(), StandardCopyOption.REPLACE_EXISTING);
  }

  private Path users() {
    return directory.resolve("users.conf");
  }

  /** The certificate of the cluster's CA. */
  Path ca() {
    return directory.resolve("ca.crt");
  }

  /** A file with the secret of {@link FirstAdmin#NAME}. */
  Path secret() {
    return FirstAdmin.secretFile(users());
  }

  /** A file of options for curl: the CA, the user and its secret. */
  Path curl() {
    return directory.resolve("curl.conf");
  }

  String curlCommand() {
    return "curl -K " + LocalNode.quote(curl().toString());
  }

  String redisCommand() {
    return "REDISCLI_AUTH=$(cat %s) redis-cli --tls --cacert %s"
        .formatted(LocalNode.quote(secret().toString()), LocalNode.quote(ca().toString()));
  }

  String grpcurlCommand() {
    return "grpcurl -cacert %s -H \"authorization: Bearer $(cat %s)\""
        .formatted(LocalNode.quote(ca().toString()), LocalNode.quote(secret().toString()));
  }

  /** The variables with which the commands of memdi trust the CA and authenticate. */
  String variables() {
    return "%s=%s %s=$(cat %s)"
        .formatted(
            ClusterTls.CA,
            LocalNode.quote(ca().toAbsolutePath().normalize().toString()),
            NodeAuthentication.SECRET,
            LocalNode.quote(secret().toString()));
  }

  /** Names the user and the files, for users of other clients. */
  String description() {
    return "clients need TLS and a user: user %s, secret in %s, CA in %s"
        .formatted(FirstAdmin.NAME, secret(), ca());
  }

  /** For health checks, which need a certificate if all clients do. */
  ClusterTls tlsOf(String node) throws IOException {
    return ClusterTls.in(
        Optional.of(ca()),
        Optional.of(directory.resolve(node + ".crt")),
        Optional.of(directory.resolve(node + ".key")));
  }

  /** The options of {@code memdi node}. */
  List<String> options(String node) {
    List<String> options = new ArrayList<>();
    set(options, "memdi.tls.cert-file", directory.resolve(node + ".crt"));
    set(options, "memdi.tls.key-file", directory.resolve(node + ".key"));
    set(options, "memdi.tls.ca-file", ca());
    set(options, "memdi.access.file", users());
    return options;
  }

  private static void set(List<String> options, String key, Path file) {
    String path = file.toString();
    boolean plain = path.matches("[A-Za-z./][A-Za-z0-9_./-]*"); // the value is read as HOCON
    options.addAll(List.of("--set", key + "=" + (plain ? path : ConfigUtil.quoteString(path))));
  }
}
