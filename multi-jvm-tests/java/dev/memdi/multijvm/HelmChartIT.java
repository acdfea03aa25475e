package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The chart in conf/helm, with Kubernetes' own API server and controllers. */
@Tag("long")
@Tag("release")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HelmChartIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String MANIFEST = "conf/kubernetes.yaml";
  private static final String RELEASED = "src/test/compat/kubernetes.yaml";
  private static final String TEMPLATE =
      "helm template memdi conf/helm -n shop --kube-version 1.34.0 ";
  private static final String JOBS =
      "--set archive.enabled=true,archive.target=s3://backups/shop,backup.enabled=true";

  @TempDir private static Path folder;
  private static ControlPlane cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ControlPlane(folder);
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void releaseKeepsItsMajorityThroughUpdatesEvictionsAndScaling() {
    PlayedPods pods = namespace("shop", "restricted");
    String upgrade = "helm upgrade --install memdi conf/helm -n shop " + JOBS;
    cluster.run(upgrade + ",tls.secretName=tls,users.fileSecretName=users");
    pods.start(3);
    awaitGuard("shop");

    pods.fail("memdi-0");
    cluster.run("kubectl -n shop rollout restart statefulset/memdi");
    pods.assertSafe();
    cluster.run(upgrade + ",image=memdi:2");
    pods.assertSafe();
    assertThat(pods.evict("memdi-1")).isEqualTo(429);
    assertThat(cluster.run("kubectl -n shop get events")).contains("the update waits until");
    pods.rollOut();

    assertThat(pods.evict("memdi-0")).isEqualTo(201);
    assertThat(pods.evict("memdi-1")).isEqualTo(429);
    cluster.run(upgrade + ",image=memdi:3");
    pods.rollOut();

    cluster.run(upgrade + ",image=memdi:3,replicas=5");
    pods.start(5);
    assertThat(cluster.refusal(upgrade + ",image=memdi:3")).contains("may hold replicas");
    String renumber = "{\"spec\":{\"ordinals\":{\"start\":2}}}";
    assertThat(cluster.refusal("kubectl -n shop patch statefulset/memdi -p " + renumber))
        .contains("keep ordinals");
    pods.drainDownTo(4);
    assertThat(cluster.refusal("kubectl -n shop scale statefulset/memdi --replicas 3"))
        .contains("memdi drain memdi-3 --wait");
    pods.drainDownTo(3);
    cluster.run(upgrade + ",image=memdi:3");
    pods.rollOut();

    // two pods that are not ready may still be the majority of a shard
    pods.fail("memdi-0");
    pods.setReady("memdi-1", false);
    Await.that(
        "the budget",
        () -> cluster.run("kubectl -n shop get pdb -o yaml").contains("currentHealthy: 1"));
    assertThat(pods.evict("memdi-1")).isEqualTo(429);
    assertThat(cluster.refusal(asController("shop", "memdi-1"))).contains("the update waits");
    cluster.run("helm uninstall memdi -n shop");
    assertThat(cluster.run("kubectl -n shop get pvc")).contains("data-memdi-4", "memdi-backups");
  }

  /** The planted fault is the manifest without its guard. */
  @Test
  @Order(2)
  void manifestIsUnsafeWithoutItsGuard() {
    String unguarded = MANIFEST + " -l !memdi.dev/guard";
    PlayedPods restarted = started("restarted", unguarded);
    restarted.fail("memdi-0");
    cluster.run("kubectl -n restarted rollout restart statefulset/memdi");
    assertThatThrownBy(restarted::assertSafe).hasMessageContaining(PlayedPods.UNSAFE);

    PlayedPods scaled = started("scaled", unguarded);
    cluster.run("kubectl -n scaled scale statefulset/memdi --replicas 5");
    scaled.start(5);
    cluster.run("kubectl -n scaled scale statefulset/memdi --replicas 3");
    assertThatThrownBy(scaled::assertSafe).hasMessageContaining(PlayedPods.UNSAFE);
  }

  @Test
  @Order(3)
  void releasedManifestTakesTheNewOne() {
    String namespace = "released";
    PlayedPods pods = started(namespace, RELEASED);
    awaitGuard(namespace);
    pods.fail("memdi-0");
    cluster.run("kubectl -n %s apply -f %s".formatted(namespace, MANIFEST));
    cluster.run("kubectl -n %s rollout restart statefulset/memdi".formatted(namespace));
    pods.rollOut();

    cluster.run("kubectl -n %s scale statefulset/memdi --replicas 5".formatted(namespace));
    pods.start(5);
    assertThat(cluster.refusal("kubectl -n %s apply -f %s".formatted(namespace, MANIFEST)))
        .contains("Keep replicas at 5");
    pods.assertSafe();
  }

  /** Each rule must hold where the other one is blind, also after the uninstall above. */
  @Test
  @Order(3)
  void updateWaitsForAMissingPodAndWithoutABudget() {
    PlayedPods pods = namespace("missing", "restricted");
    cluster.run("kubectl -n missing apply -f " + MANIFEST);
    pods.start(3);
    awaitGuard("missing");
    cluster.run(asController("missing", "memdi-2"));

    cluster.run("kubectl -n missing create quota none --hard pods=0");
    cluster.call(
        "PATCH",
        "/api/v1/namespaces/missing/resourcequotas/none/status",
        "{\"status\": {\"hard\": {\"pods\": \"0\"}, \"used\": {\"pods\": \"0\"}}}");
    cluster.run("kubectl -n missing delete pod memdi-0 --force");
    pods.awaitBudget(0);

    assertThat(cluster.refusal(asController("missing", "memdi-2"))).contains("memdi-budget");

    cluster.run("kubectl -n missing delete pdb memdi");
    Await.that("no budget", () -> cluster.attempt(asController("missing", "memdi-2")).code() == 0);
    pods.setReady("memdi-1", false);
    Await.value(
        "the other rule",
        () -> cluster.attempt(asController("missing", "memdi-2")).err(),
        error -> error.contains("waits until memdi-1 is ready"));
  }

  @Test
  void allPodsAreRestricted() throws IOException {
    namespace("strict", "restricted");
    String apply = "kubectl -n strict apply --dry-run=server --warnings-as-errors -f ";
    Path all = folder.resolve("all.yaml");
    Files.writeString(
        all,
        cluster.run(TEMPLATE + JOBS + " --set-string tls.secretName=1,users.fileSecretName=no"));

    cluster.run(apply + all);
    Files.writeString(all, cluster.run(TEMPLATE + JOBS + " -f " + HelmValuesIT.ALL_OPTIONS));
    cluster.run(apply + all);
    Files.writeString(
        all, Files.readString(all).replace("runAsNonRoot: true", "runAsNonRoot: false"));
    assertThat(cluster.refusal(apply + all)).contains("PodSecurity");
  }

  @Test
  void manifestsAreRenderedFromTheChart(@TempDir Path rendered) {
    cluster.run("src/packaging/render-manifests " + rendered);

    for (String file :
        List.of(
            "kubernetes.yaml",
            "kubernetes-archive.yaml",
            "kubernetes-backup.yaml",
            "helm/defaults.yaml")) {
      assertThat(Path.of("conf", file))
          .as("run src/packaging/render-manifests")
          .hasSameTextualContentAs(rendered.resolve(file), UTF_8);
    }
  }

  @Test
  void schemaRefusesWrongValues() {
    Map.of(
            "replicas=2", "replicas",
            "replica=5", "replica",
            "archive.enabled=true", "target",
            "tls.issuerRef.name=ca", "secretName",
            "resources.limits.memory=null", "memory")
        .forEach((value, word) ->
            assertThat(cluster.refusal(TEMPLATE + "--set " + value)).contains("schema", word));
    assertThat(cluster.refusal(TEMPLATE.replace("memdi", "no").strip()))
        .contains("choose another name");
  }

  @Test
  void alertsAreThoseOfPrometheus() throws IOException {
    String parts = cluster.run(TEMPLATE + "--set monitoring.enabled=true");
    Object alerts = new Yaml().load(Files.readString(Path.of("conf/prometheus-alerts.yml")));

    assertThat(find(parts, "PrometheusRule").path("spec"))
        .as("run src/packaging/render-manifests")
        .isEqualTo(JSON.valueToTree(alerts));
  }

  /** One node as a process, with the files, variables and arguments of its pod. */
  @Test
  void nodeStartsWithTlsUsersAndItsZone(@TempDir Path root) throws Exception {
    int http = Ports.free();
    Path config =
        Files.writeString(
            root.resolve("more.conf"),
            """
            memdi.node { data = "%s/data", http { host = 127.0.0.1, port = %d } }
            memdi.node { resp.enabled = off, grpc.enabled = off }
            memdi.node.http.allowed-hosts = [memdi-0.memdi] # needed only on loopback
            memdi.cluster { port = %3$d, seeds = ["memdi-0.memdi:%3$d"], expect = 1, replicas = 1 }
            """
                .formatted(root, http, Ports.free()));
    String values = "tls.secretName=tls,tls.issuerRef.name=ca,users.fileSecretName=users";
    String parts =
        cluster
            .run(
                TEMPLATE
                    + "--set sentinel.enabled=false,"
                    + values
                    + " --set-file config="
                    + config)
            .replace("/etc/memdi", root.toString())
            .replace(":3001", ":" + http);
    JsonNode pod = find(parts, "StatefulSet").at("/spec/template");
    JsonNode container = pod.at("/spec/containers/0");
    Map<String, Path> mounts = new HashMap<>();
    for (JsonNode mount : container.path("volumeMounts")) {
      mounts.put(mount.path("name").asText(), Path.of(mount.path("mountPath").asText()));
    }
    Files.writeString(root.resolve("hosts"), "127.0.0.1 localhost memdi-0.memdi\n");
    JsonNode file = pod.findValue("downwardAPI").at("/items/0");
    String annotation = file.at("/fieldRef/fieldPath").asText().split("'", -1)[1];
    Files.writeString(
        Files.createDirectory(mounts.get("config")).resolve(file.path("path").asText()),
        pod.at("/metadata/annotations").get(annotation).asText());
    issue(find(parts, "Certificate"), Files.createDirectory(mounts.get("tls")));
    Path users = Files.createDirectory(mounts.get("users")).resolve("users.conf");
    String added = output(memdi(root, Map.of(), "user add admin --role admin --file " + users));
    Map<String, String> env = environment(container, added.replaceAll("(?s).*(mdi_\\S+).*", "$1"));
    String args = String.join(" ", JSON.convertValue(container.path("args"), String[].class));

    Path log = root.resolve("node.log");
    Process node =
        memdi(root, env, args + " --stop-with-parent").redirectOutput(log.toFile()).start();
    try {
      for (String kind : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
        JsonNode probe = container.path(kind).path("httpGet");
        String url =
            "%s://127.0.0.1:%d%s"
                .formatted(probe.path("scheme").asText("http"), http, probe.path("path").asText());
        // as the kubelet, which checks no certificate
        Await.that(
            kind,
            () -> !node.isAlive() || cluster.attempt("curl -kfs --noproxy * " + url).code() == 0);
        assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
      }
      Await.success(
          "the zone", () -> assertThat(output(memdi(root, env, "nodes"))).contains("east"));
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  /** Makes the Secret that cert-manager would, but as its own CA. */
  private static void issue(JsonNode certificate, Path secret) throws IOException {
    List<String> names = new ArrayList<>();
    certificate.at("/spec/dnsNames").forEach(name -> names.add("DNS:" + name.asText()));
    cluster.run(
        """
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=memdi-node -keyout %1$s/tls.key
        -out %1$s/tls.crt -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=%2$s\
        """
            .formatted(secret, String.join(",", names)));
    Files.copy(secret.resolve("tls.crt"), secret.resolve("ca.crt"));
  }

  private static Map<String, String> environment(JsonNode container, String secret) {
    Map<String, String> fields =
        Map.of(
            "metadata.name", "memdi-0",
            "metadata.namespace", "shop",
            "metadata.labels['topology.kubernetes.io/zone']", "east");
    Map<String, String> environment = new HashMap<>();
    for (JsonNode variable : container.path("env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      String value = fields.getOrDefault(field, variable.path("value").asText(secret));
      for (Map.Entry<String, String> earlier : environment.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      environment.put(variable.path("name").asText(), value);
    }
    return environment;
  }

  private static ProcessBuilder memdi(Path root, Map<String, String> environment, String args) {
    String line =
        "%s -Xmx320m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=%s/hosts -jar %s %s"
            .formatted(MemdiProcess.JAVA, root, MemdiProcess.JAR, args);
    ProcessBuilder process = new ProcessBuilder(line.split(" ", -1)).redirectErrorStream(true);
    process.environment().putAll(environment);
    return process;
  }

  private static String output(ProcessBuilder command) throws Exception {
    Process process = command.start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  private static JsonNode find(String parts, String kind) {
    for (Object part : new Yaml().loadAll(parts)) {
      JsonNode tree = JSON.valueToTree(part);
      if (tree.path("kind").asText().equals(kind)) {
        return tree;
      }
    }
    throw new AssertionError("there is no " + kind);
  }

  private static PlayedPods namespace(String name, String level) {
    String path = "/api/v1/namespaces";
    cluster.call(
        "POST",
        path,
        "{\"metadata\": {\"name\": \"%s\", \"labels\": {\"pod-security.kubernetes.io/enforce\": \"%s\"}}}"
            .formatted(name, level));
    String account = path + "/" + name + "/serviceaccounts/default";
    Await.that("the controllers", () -> cluster.send("GET", account, "").statusCode() == 200);
    return new PlayedPods(cluster, name);
  }

  private static PlayedPods started(String namespace, String manifest) {
    PlayedPods pods = namespace(namespace, "baseline");
    cluster.run("kubectl -n %s apply -f %s".formatted(namespace, manifest));
    pods.start(3);
    return pods;
  }

  /** The API server needs a moment to load policies. The one for scaling is the last. */
  private static void awaitGuard(String namespace) {
    String scale = "/apis/apps/v1/namespaces/%s/statefulsets/memdi/scale?dryRun=All";
    Await.value(
        "the guard",
        () ->
            cluster
                .send("PATCH", scale.formatted(namespace), "{\"spec\": {\"replicas\": 0}}")
                .body(),
        answer -> answer.contains("memdi needs three pods"));
  }

  private static String asController(String namespace, String pod) {
    return "kubectl -n %s delete pod %s --dry-run=server --as %s"
        .formatted(namespace, pod, "system:serviceaccount:kube-system:statefulset-controller");
  }
}
