package dev.memdi.clients;

import static java.util.stream.Collectors.joining;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.access.QuickPasswords;
import dev.memdi.access.Secrets;
import dev.memdi.testkit.MemdiTestKit;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Three servers that speak TLS only and have users. The first serves any key. The others redirect
 * clients of Redis Cluster to the leaders.
 */
final class SecureCluster implements AutoCloseable {
  /** Authenticates with a generated secret. */
  static final String SHOP = "shop";

  static final String SHOP_SECRET = Secrets.generate();

  /** Authenticates with a password. */
  static final String ADA = "ada";

  static final String ADA_PASSWORD = "correct-horse";

  /** Reads all keys, and writes those that start with "till:own:". */
  static final String TILL = "till";

  static final String TILL_SECRET = Secrets.generate();

  static final char[] TRUST_STORE_PASSWORD = "changeit".toCharArray();

  private static final int NODES = 3;

  private final TestCertificates certificates;
  private final Path trustStore;
  private final List<Integer> http = ports();
  private final List<Integer> resp = ports();
  private final List<Memdi> nodes = new ArrayList<>();

  SecureCluster(Path directory) throws Exception {
    certificates = TestCertificates.in(directory);
    trustStore = writeTrustStore(directory.resolve("trusted.p12"));
    Path users = directory.resolve("users.conf");
    Files.writeString(users, users());
    try {
      for (int i = 0; i < NODES; i++) {
        nodes.add(Memdi.start(config(i, users)));
      }
      for (Memdi node : nodes) {
        node.whenReady().toCompletableFuture().get(60, TimeUnit.SECONDS);
      }
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private static List<Integer> ports() {
    return Stream.generate(Ports::free).limit(NODES).toList();
  }

  private static String users() {
    return """
    users.%s { roles = [ writer ], secrets = [ "%s" ] }
    users.%s { roles = [ writer, monitor ], secrets = [ "%s" ] }
    roles.tills = [ "read default/", "write default/till:own:" ]
    users.%s { roles = [ tills ], secrets = [ "%s" ] }
    """
        .formatted(
            SHOP,
            Secrets.storedGenerated(SHOP_SECRET),
            ADA,
            QuickPasswords.stored(ADA_PASSWORD),
            TILL,
            Secrets.storedGenerated(TILL_SECRET));
  }

  private Config config(int node, Path users) {
    String seeds =
        nodes.stream().map(other -> "\"%s\"".formatted(other.address())).collect(joining(","));
    return ConfigFactory.parseString(
            """
            memdi {
              node { name = node-%d, http.port = %d }
              cluster.leaders = spread
              node.resp { enabled = on, port = %d, redirect = %s }
              cluster { host = "127.0.0.1", port = 0, seeds = [ %s ], expect = 3, shards = 6 }
              requests.timeout = 1m
              access.file = "%s"
            }
            """
                .formatted(node, http.get(node), resp.get(node), node > 0, seeds, users))
        .withFallback(certificates.config())
        .withFallback(ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"));
  }

  /** The file with the certificate of the cluster's CA. */
  Path ca() {
    return certificates.file("ca.crt");
  }

  /** The trust store, for clients that need a file. */
  Path trustStore() {
    return trustStore;
  }

  /** For clients that need an SSL context. */
  SSLContext tls() {
    return certificates.client();
  }

  private Path writeTrustStore(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(ca());
        OutputStream out = Files.newOutputStream(file)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
      store.store(out, TRUST_STORE_PASSWORD);
    }
    return file;
  }

  int httpPort() {
    return http.getFirst();
  }

  /** The port of the node that serves any key. */
  int respPort() {
    return resp.getFirst();
  }

  /** The ports of the nodes that redirect. */
  List<Integer> redirectingPorts() {
    return resp.subList(1, NODES);
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.system().terminate());
    nodes.forEach(node -> node.whenTerminated().toCompletableFuture().join());
  }
}
