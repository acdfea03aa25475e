package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Starts the pods of conf/kubernetes.yaml as Kubernetes would. By default, a pod starts when the
 * previous one is ready, and only ready pods have a DNS name. The manifest can change both. Each
 * pod is a process with its own loopback address.
 */
@Tag("long")
@Tag("release")
class KubernetesIT {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String PORT = "25521";
  private static final String SECRET = "the secret of the manifest";

  private final int port = Ports.free();
  private final List<Pod> pods = new ArrayList<>();
  @TempDir private Path folder;

  private record Pod(String name, String address, int http, Process process) {}

  /** The folder that the image starts in. */
  @BeforeEach
  void lookLikeTheImage() throws IOException {
    Path jar = MemdiProcess.JAR.toAbsolutePath();
    Files.createSymbolicLink(folder.resolve("memdi.jar"), jar);
    Files.createSymbolicLink(folder.resolve("lib"), jar.resolveSibling("lib"));
    Files.createSymbolicLink(folder.resolve("memdi.aot"), jar.resolveSibling("memdi.aot"));
    Files.createSymbolicLink(folder.resolve("conf"), Path.of("conf").toAbsolutePath());
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
  }

  @AfterEach
  void stop() throws InterruptedException, IOException {
    for (Pod pod : pods) {
      pod.process().destroyForcibly().waitFor();
    }
    for (String link : List.of("memdi.jar", "lib", "memdi.aot", "conf")) {
      Files.delete(folder.resolve(link)); // JUnit warns of each that is left
    }
  }

  @Test
  void podsOfTheManifestBecomeReadyAndHaveTheSameUser() throws Exception {
    JsonNode set = find("StatefulSet", "memdi");
    JsonNode service = find("Service", set.at("/spec/serviceName").asText());
    boolean together = set.at("/spec/podManagementPolicy").asText().equals("Parallel");
    boolean named = service.at("/spec/publishNotReadyAddresses").asBoolean();
    JsonNode container = set.at("/spec/template/spec/containers/0");
    String startup = container.at("/startupProbe/httpGet/path").asText();
    String probe = container.at("/readinessProbe/httpGet/path").asText();

    for (int i = 0; i < set.at("/spec/replicas").asInt(); i++) {
      Pod pod = start(set.at("/metadata/name").asText() + "-" + i, "127.0.1." + (i + 1), container);
      pods.add(pod);
      if (named) {
        awaitQuestion(pod);
        publish(pod, service);
      }
      if (!together) {
        awaitReady(pod, probe);
      }
    }

    pods.forEach(pod -> awaitReady(pod, startup));
    pods.forEach(pod -> awaitReady(pod, probe));
    for (Pod pod : pods) {
      assertThat(status(pod, "")).as("without a user").isEqualTo(401);
      assertThat(status(pod, "admin:" + SECRET)).isEqualTo(200);
      assertThat(folder.resolve(pod.name()).resolve("had-secret")).exists();
    }
  }

  /** A pod is ready only after its startup probe, so a rolling update waits for the strict one. */
  @Test
  void restartsWaitForTheStrictCheckAndClientsDoNot() throws IOException {
    JsonNode container = find("StatefulSet", "memdi").at("/spec/template/spec/containers/0");

    assertThat(container.at("/startupProbe/httpGet/path").asText()).startsWith("/health/ready");
    assertThat(container.at("/readinessProbe/httpGet/path").asText()).isEqualTo("/health/serving");
    assertThat(find("PodDisruptionBudget", "memdi").at("/spec/unhealthyPodEvictionPolicy").asText())
        .isEqualTo("IfHealthyBudget");
  }

  private static int status(Pod pod, String user) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pod.http() + "/status"));
    if (!user.isEmpty()) {
      String basic = Base64.getEncoder().encodeToString(user.getBytes(UTF_8));
      request.header("Authorization", "Basic " + basic);
    }
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private JsonNode find(String kind, String name) throws IOException {
    String manifest = Files.readString(Path.of("conf/kubernetes.yaml")).replace(PORT, "" + port);
    for (Object part : new Yaml().loadAll(manifest)) {
      JsonNode tree = new ObjectMapper().valueToTree(part);
      if (tree.path("kind").asText().equals(kind)
          && tree.at("/metadata/name").asText().equals(name)) {
        return tree;
      }
    }
    throw new AssertionError("there is no %s %s".formatted(kind, name));
  }

  /** Runs what the image runs, where the test has ports and a disk for it. */
  private Pod start(String name, String address, JsonNode container) throws IOException {
    int http = Ports.free();
    ProcessBuilder process =
        new ProcessBuilder("conf/container-start", "node", "--config", "conf/container.conf")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(name + ".log").toFile());
    process.command().addAll(List.of("--stop-with-parent", "--data", name));
    process.command().addAll(List.of("--http", "127.0.0.1:" + http));
    process.command().addAll(List.of("--resp", "127.0.0.1:" + Ports.free()));
    process.command().addAll(List.of("--sentinel", "127.0.0.1:" + Ports.free()));
    process.command().addAll(List.of("--resp-replica", "127.0.0.1:" + Ports.free()));
    process.command().addAll(List.of("--grpc", "127.0.0.1:" + Ports.free()));
    process.command().addAll(List.of("--set", "memdi.cluster.port=" + port));
    Map<String, String> environment = process.environment();
    for (JsonNode variable : container.path("env")) {
      if (variable.at("/valueFrom/secretKeyRef/optional").asBoolean()) {
        continue; // the manifest's instructions create no such Secret
      }
      boolean isName =
          variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("metadata.name");
      boolean isSecret = variable.at("/valueFrom/secretKeyRef/name").asText().equals("memdi-admin");
      String value = isName ? name : isSecret ? SECRET : variable.path("value").asText();
      for (Map.Entry<String, String> earlier : Map.copyOf(environment).entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      environment.put(variable.path("name").asText(), value);
    }
    environment.put("HOSTNAME", name);
    environment.put(
        "JDK_JAVA_OPTIONS",
        "-Xmx320m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=hosts");
    environment.merge(
        "PATH",
        MemdiProcess.JAVA.getParent().toString(),
        (others, own) -> own + File.pathSeparator + others);
    return new Pod(name, address, http, process.start());
  }

  /** A pod has its name some time after it has started. */
  private void awaitQuestion(Pod pod) {
    Await.until(
        pod.name() + " to ask for its name",
        () -> {
          String said = Files.readString(folder.resolve(pod.name() + ".log"));
          return Await.unless(said.contains("cannot resolve this node's own host name"), said);
        });
  }

  /** Updates the addresses to which the service's names resolve. */
  private void publish(Pod pod, JsonNode service) throws IOException {
    Files.writeString(
        folder.resolve("hosts"),
        "%s %s.%s\n".formatted(pod.address(), pod.name(), service.at("/metadata/name").asText()),
        StandardOpenOption.APPEND);
  }

  private void awaitReady(Pod pod, String probe) {
    URI url = URI.create("http://127.0.0.1:" + pod.http() + probe);
    Await.until(
        pod.name(),
        () -> {
          HttpResponse<String> answer =
              HTTP.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
          return Await.unless(answer.statusCode() == 200, answer.body());
        });
  }
}
