package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Kubernetes' etcd, API server and controllers on 127.0.0.1. There is no kubelet: no pod runs. */
final class ControlPlane implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path folder;
  private final int port = Ports.free();
  private final String token = UUID.randomUUID().toString();
  private final List<Process> servers = new ArrayList<>();
  private HttpClient http;

  /** The end of a command. */
  record Outcome(int code, String out, String err) {}

  ControlPlane(Path folder) {
    this.folder = folder;
  }

  void start() throws Exception {
    writeCredentials();
    String etcd = "http://127.0.0.1:" + Ports.free();
    serve(
        """
        etcd --data-dir=etcd --listen-client-urls=%1$s --advertise-client-urls=%1$s
        --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s --initial-cluster=default=%2$s\
        """
            .formatted(etcd, "http://127.0.0.1:" + Ports.free()));
    serve(
        """
        kube-apiserver --etcd-servers=%s --bind-address=127.0.0.1 --secure-port=%d --cert-dir=.
        --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --token-auth-file=tokens
        --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24
        --service-account-issuer=test --service-account-key-file=accounts.pub
        --service-account-signing-key-file=accounts.key\
        """
            .formatted(etcd, port));
    Await.that("the API server", this::isReady);
    serve(
        """
        kube-controller-manager --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false
        --use-service-account-credentials --controllers=statefulset,disruption,serviceaccount\
        """);
  }

  private void writeCredentials() throws IOException, GeneralSecurityException {
    var keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    writePem("accounts.key", "PRIVATE", keys.getPrivate().getEncoded());
    writePem("accounts.pub", "PUBLIC", keys.getPublic().getEncoded());
    Files.writeString(folder.resolve("tokens"), token + ",admin,admin,system:masters\n");
    Files.writeString(
        folder.resolve("kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test}}]
        users: [{name: test, user: {token: "%s"}}]
        clusters:
          - name: test
            cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}
        """
            .formatted(token, port));
  }

  private void writePem(String file, String kind, byte[] key) throws IOException {
    Files.writeString(
        folder.resolve(file),
        "-----BEGIN %1$s KEY-----\n%2$s\n-----END %1$s KEY-----\n"
            .formatted(kind, Base64.getMimeEncoder().encodeToString(key)));
  }

  private void serve(String line) throws IOException {
    String[] words = line.split("\\s+", -1);
    servers.add(
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(words[0] + ".log").toFile())
            .start());
  }

  private boolean isReady() {
    assertThat(servers).as("the servers that log into " + folder).allMatch(Process::isAlive);
    try (InputStream certificate = Files.newInputStream(folder.resolve("apiserver.crt"))) {
      if (http == null) {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry(
            "server", CertificateFactory.getInstance("X.509").generateCertificate(certificate));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        http = HttpClient.newBuilder().sslContext(tls).build();
      }
      return send("GET", "/readyz", "").statusCode() == 200;
    } catch (IOException | UncheckedIOException | GeneralSecurityException notYet) {
      return false;
    }
  }

  HttpResponse<String> send(String method, String path, String body) {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    try {
      return http.send(
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
              .header("Authorization", "Bearer " + token)
              .header("Content-Type", type)
              .method(method, HttpRequest.BodyPublishers.ofString(body))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Sends a request that must succeed. */
  JsonNode call(String method, String path, String body) {
    HttpResponse<String> answer = send(method, path, body);
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 299);
    try {
      return JSON.readTree(answer.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command that knows only this cluster, and leaves nothing in the user's home. */
  Outcome attempt(String line) {
    ProcessBuilder command = new ProcessBuilder(line.split("\\s+", -1));
    command.environment().keySet().removeIf(name -> name.matches("(HELM|KUBE|XDG).*"));
    command.environment().put("KUBECONFIG", folder.resolve("kubeconfig").toString());
    command.environment().put("HOME", folder.toString());
    Path err = folder.resolve("command.err");
    try {
      Process process = command.redirectError(err.toFile()).start();
      String out = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Outcome(process.waitFor(), out, Files.readString(err));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the output of a command that must succeed. */
  String run(String line) {
    Outcome outcome = attempt(line);
    assertThat(outcome.code()).as("%s: %s", line, outcome.err()).isZero();
    return outcome.out();
  }

  /** Returns the error of a command that must fail. */
  String refusal(String line) {
    Outcome outcome = attempt(line);
    assertThat(outcome.code()).as("%s: %s", line, outcome.out()).isNotZero();
    return outcome.err();
  }

  @Override
  public void close() {
    servers.reversed().forEach(server -> server.destroyForcibly().onExit().join());
    if (http != null) {
      http.shutdownNow();
    }
  }
}
