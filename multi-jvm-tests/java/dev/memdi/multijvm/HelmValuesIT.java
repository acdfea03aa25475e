package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** What Helm renders from the values that people write. It needs no cluster. */
@Tag("long")
@Tag("release")
class HelmValuesIT {
  static final String ALL_OPTIONS = "src/test/resources/dev/memdi/multijvm/helm-options.yaml";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CHART = "conf/helm";
  private static final String TEMPLATE = "helm template shop -n prod --kube-version 1.34.0 ";
  private static final String JOBS =
      " --set archive.enabled=true,archive.target=s3://b/a,backup.enabled=true,monitoring.enabled=true"
          + ",standby.enabled=true,standby.source=s3://b/other";
  private static final String NODE = "/spec/template/spec/containers/0";

  @TempDir private Path folder;

  @Test
  void keysWithoutAValueHaveTheirDefaults() throws Exception {
    ObjectNode values =
        JSON.valueToTree(new Yaml().load(Files.readString(Path.of(CHART, "values.yaml"))));
    ObjectNode sections = values.deepCopy();
    values.fieldNames().forEachRemaining(sections::putNull);
    Map<String, JsonNode> withJobs = render(CHART + JOBS);

    assertThat(render(CHART + " -f " + write("sections.json", sections))).isEqualTo(render(CHART));
    assertThat(render(CHART + " -f " + write("leaves.json", withoutLeaves(values)) + JOBS))
        .isEqualTo(withJobs);
    assertThat(
            render(CHART + " --set resources.requests=null")
                .get("StatefulSet/shop")
                .at(NODE + "/resources"))
        .hasToString("{\"limits\":{\"memory\":\"2Gi\"}}");
    assertThat(run(TEMPLATE + CHART + " --set archive.enabled=true,archive.target=null", 1))
        .contains("target");
  }

  private static ObjectNode withoutLeaves(ObjectNode values) {
    ObjectNode empty = JSON.createObjectNode();
    for (Map.Entry<String, JsonNode> field : values.properties()) {
      if (field.getValue() instanceof ObjectNode inner
          && !inner.isEmpty()
          && !field.getKey().equals("resources")) {
        empty.set(field.getKey(), withoutLeaves(inner));
      } else {
        empty.putNull(field.getKey());
      }
    }
    return empty;
  }

  @Test
  void objectsKeepTheNamesOfEarlierReleases() throws Exception {
    assertThat(render(CHART + JOBS).keySet())
        .contains(
            "StatefulSet/shop",
            "PodDisruptionBudget/shop",
            "NetworkPolicy/shop",
            "Service/shop",
            "Service/shop-client",
            "Deployment/shop-archive",
            "CronJob/shop-backup",
            "PersistentVolumeClaim/shop-backups",
            "PodMonitor/shop",
            "PodMonitor/shop-archive",
            "PrometheusRule/shop",
            "ValidatingAdmissionPolicy/shop-budget.prod");
  }

  @Test
  void dependencyHasAConditionAndANameOfItsOwn() throws Exception {
    Files.createDirectory(folder.resolve("charts"));
    run("cp -r " + CHART + " " + folder.resolve("charts/memdi"), 0);
    write(
        "Chart.yaml",
        """
        apiVersion: v2
        name: parent
        version: 1.0.0
        dependencies: [{name: memdi, version: "*", condition: memdi.enabled}]
        """);
    write(
        "values.yaml",
        "memdi:\n  enabled: true\n  fullnameOverride: kv\n  nodeSelector:\n  zones:\n");

    Map<String, JsonNode> objects = render(folder + JOBS.replaceAll("(set |,)", "$1memdi."));

    assertThat(objects).containsKeys("StatefulSet/kv", "Service/kv-client", "CronJob/kv-backup");
    assertThat(objects.toString()).as("the name of the release").doesNotContain("shop");
    assertThat(render(folder + " --set memdi.enabled=false")).isEmpty();
  }

  @Test
  void memoryLimitAloneLeavesNoOtherRequest() throws Exception {
    Map<String, JsonNode> objects =
        render(CHART + JOBS + ",resources.limits.memory=1Gi,archive.resources.limits.memory=1Gi");

    for (String name : List.of("StatefulSet/shop", "Deployment/shop-archive")) {
      JsonNode resources = objects.get(name).at(NODE + "/resources");
      assertThat(resources.at("/limits/memory").asText()).isEqualTo("1Gi");
      assertThat(resources.path("requests").has("memory")).isFalse();
    }
  }

  @Test
  void argoCdPrunesNothingThatHelmKeeps() throws Exception {
    assertThat(render(CHART + JOBS).values())
        .map(object -> object.at("/metadata/annotations"))
        .filteredOn(annotations -> annotations.has("helm.sh/resource-policy"))
        .map(annotations -> annotations.path("argocd.argoproj.io/sync-options").asText())
        .containsExactly("Prune=false", "Prune=false", "Prune=false");
  }

  @Test
  void eachKindOfPodTakesItsOptions() throws Exception {
    Map<String, JsonNode> objects = render(CHART + JOBS + " -f " + ALL_OPTIONS);
    Map<String, JsonNode> pods =
        Map.of(
            "nodes", objects.get("StatefulSet/shop").at("/spec/template"),
            "archive", objects.get("Deployment/shop-archive").at("/spec/template"),
            "standby", objects.get("Deployment/shop-standby").at("/spec/template"),
            "backup", objects.get("CronJob/shop-backup").at("/spec/jobTemplate/spec/template"));

    pods.forEach((team, pod) -> {
      assertThat(pod.at("/metadata/annotations/team").asText()).isEqualTo(team);
      assertThat(pod.at("/spec/affinity").has("nodeAffinity")).isTrue();
      assertThat(pod.at("/spec/volumes").findValuesAsText("name")).contains("tls", "extra");
      assertThat(pod.findValuesAsText("mountPath")).contains("/extra");
      if (!team.equals("nodes")) {
        assertThat(pod.toString())
            .contains(
                "{\"name\":\"AWS_CA_BUNDLE\",\"value\":\"/etc/memdi/s3/ca.crt\"}",
                "{\"name\":\"s3-ca\",\"mountPath\":\"/etc/memdi/s3\"",
                "{\"name\":\"s3-ca\",\"secret\":{\"secretName\":\"private-ca\"");
      }
    });
    assertThat(pods.get("nodes").at("/metadata/annotations").has("memdi.dev/config")).isTrue();
    assertThat(pods.get("archive").findValue("command"))
        .map(JsonNode::asText)
        .endsWith("--keep", "30d", "--every", "1min");
    assertThat(pods.get("backup").findValue("command"))
        .map(JsonNode::asText)
        .endsWith("s3://backups/daily");
    assertThat(objects).doesNotContainKey("PersistentVolumeClaim/shop-backups");
    assertThat(run(TEMPLATE + CHART + " --set archive.keep=6m", 1)).contains("keep");
  }

  /** A script stands in for the command, and exits with the code that it is given. */
  @Test
  void standbyPodEndsAfterAFailureAndIdlesAfterAPromotion() throws Exception {
    Map<String, JsonNode> objects = render(CHART + JOBS);
    JsonNode container = objects.get("Deployment/shop-standby").at(NODE);
    List<String> command = new ArrayList<>();
    List.of("command", "args")
        .forEach(it -> container.get(it).forEach(w -> command.add(w.asText())));
    Files.createDirectory(folder.resolve("conf"));
    Path script = write("conf/container-start", "#!/bin/sh\necho \"$@\"\nexit $CODE\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    ProcessBuilder pod = new ProcessBuilder(command).directory(folder.toFile());

    pod.environment().put("CODE", "1");
    assertThat(pod.start().waitFor()).isOne();

    pod.environment().put("CODE", "0");
    Process promoted = pod.start();
    try {
      assertThat(promoted.inputReader().readLine())
          .isEqualTo("standby s3://b/other --metrics 0.0.0.0:9382");
      Await.that(
          "the pod idles",
          () ->
              promoted
                  .descendants()
                  .anyMatch(it -> it.info().command().orElse("").endsWith("sleep")));
    } finally {
      List<ProcessHandle> children = promoted.descendants().toList();
      promoted.toHandle().destroy();
      promoted.waitFor();
      children.forEach(ProcessHandle::destroy);
    }
    assertThat(promoted.exitValue()).isEqualTo(143);
    assertThat(objects.get("PodMonitor/shop-standby").toString()).contains("memdi-standby");
    assertThat(run(TEMPLATE + CHART + " --set standby.enabled=true", 1)).contains("source");
  }

  /** A secret that the chart generated would change whenever Argo CD renders it. */
  @Test
  void nodesTakeTheirSecretFromExistingSecrets() throws Exception {
    String own = "/MEMDI_CLUSTER_SECRET/valueFrom/secretKeyRef";
    assertThat(variables("").at(own))
        .hasToString("{\"name\":\"shop-cluster\",\"key\":\"secret\",\"optional\":true}");
    assertThat(variables(" -f " + ALL_OPTIONS).at(own))
        .hasToString("{\"name\":\"nodes\",\"key\":\"secret\",\"optional\":false}");

    JsonNode withUserFile = variables(" --set users.fileSecretName=users");
    assertThat(withUserFile.at("/MEMDI_ADMIN_SECRET/valueFrom/secretKeyRef/name").asText())
        .isEqualTo("shop-admin");
    assertThat(withUserFile.at("/MEMDI_CLUSTER_SECRET_FILE/value").asText())
        .as("the same file as without that value")
        .isEqualTo("/data/access/cluster-secret");
  }

  /** By default an upgrade must not switch, because its pods restart one at a time. */
  @Test
  void authenticationIsSwitchedOnlyOnRequest() throws Exception {
    String value = "/MEMDI_CLUSTER_AUTHENTICATION/value";
    assertThat(variables("").at(value).isMissingNode()).isTrue();
    for (String word : List.of("on", "off")) {
      Path unquoted = write("values.yaml", "cluster: {authentication: %s}".formatted(word));
      assertThat(variables(" -f " + unquoted).at(value).asText()).isEqualTo(word);
      assertThat(variables(" --set cluster.authentication=" + word).at(value).asText())
          .isEqualTo(word);
    }
    assertThat(run(TEMPLATE + CHART + " --set cluster.authentication=always", 1))
        .contains("authentication");
  }

  /** The nodes' variables by their names. */
  private static JsonNode variables(String options) throws InterruptedException, IOException {
    ObjectNode byName = JSON.createObjectNode();
    for (JsonNode variable : render(CHART + options).get("StatefulSet/shop").at(NODE + "/env")) {
      byName.set(variable.path("name").asText(), variable);
    }
    return byName;
  }

  @Test
  void replicaPortIsOpenUnlessClientsCouldNotReachIt() throws Exception {
    String advertise = "env[0].name=MEMDI_RESP_ADVERTISE,env[0].value=lb:6379";
    Map<String, Boolean> cases =
        Map.of(
            "replicas=3",
            true,
            "replicaPort.enabled=false",
            false,
            advertise,
            false,
            advertise + ",env[1].name=MEMDI_RESP_REPLICA_ADVERTISE,env[1].value=lb:6380",
            true);
    for (Map.Entry<String, Boolean> each : cases.entrySet()) {
      Map<String, JsonNode> objects = render(CHART + " --set " + each.getKey());
      assertThat(objects.get("StatefulSet/shop").toString())
          .contains("\"MEMDI_RESP_REPLICA\",\"value\":\"" + (each.getValue() ? "on" : "off"));
      for (String name : List.of("StatefulSet/shop", "Service/shop-client", "NetworkPolicy/shop")) {
        assertThat(objects.get(name).toString().contains("ort\":6380"))
            .as("%s with %s", name, each.getKey())
            .isEqualTo(each.getValue());
      }
    }
  }

  @Test
  void missingPodsAndFailedBackupRaiseAlerts() throws Exception {
    assertThat(render(CHART + " --set monitoring.enabled=true"))
        .doesNotContainKey("PrometheusRule/shop-backups");
    write("rules.yml", render(CHART + JOBS).get("PrometheusRule/shop-backups").path("spec"));
    String test =
        """
        rule_files: [rules.yml]
        tests:
          - interval: 1m
            input_series:
              - series: up{job="memdi-archive", namespace="prod", pod="shop-archive-7d9-x"}
                values: 1+0x100 stale
              - series: up{job="memdi-archive", namespace="prod", pod="other-archive-7d9-x"}
                values: 1+0x300
              - series: up{job="memdi-standby", namespace="prod", pod="shop-standby-7d9-x"}
                values: 1+0x200 stale
              - series: kube_cronjob_status_last_schedule_time{namespace="prod", cronjob="shop-backup"}
                values: 0+0x99 6000+0x200
              - series: kube_cronjob_status_last_successful_time{namespace="prod", cronjob="shop-backup"}
                values: _x2 120+0x300
            promql_expr_test:
        """;
    String firing =
        """
              - expr: count by (alertname) (ALERTS{alertstate="firing"})
                eval_time: %dm
                exp_samples: [%s]
        """;
    String archiver = "{labels: '{alertname=\"MemdiArchiverMissing\"}', value: 1}";
    String backup = "{labels: '{alertname=\"MemdiBackupFailed\"}', value: 1}";
    String standby = "{labels: '{alertname=\"MemdiStandbyMissing\"}', value: 1}";
    String expected =
        firing.formatted(90, "")
            + firing.formatted(120, archiver)
            + firing.formatted(180, archiver + ", " + backup)
            + firing.formatted(220, archiver + ", " + backup + ", " + standby);

    run("promtool test rules " + write("test.yml", test + expected), 0);
  }

  private Path write(String name, Object content) throws IOException {
    return Files.writeString(folder.resolve(name), content.toString());
  }

  /** The objects by their kind and name. */
  private static Map<String, JsonNode> render(String arguments)
      throws InterruptedException, IOException {
    Map<String, JsonNode> objects = new TreeMap<>();
    for (Object part : new Yaml().loadAll(run(TEMPLATE + arguments, 0))) {
      if (part != null) {
        JsonNode object = JSON.valueToTree(part);
        objects.put(
            object.path("kind").asText() + "/" + object.at("/metadata/name").asText(), object);
      }
    }
    return objects;
  }

  /** Returns the standard output, or the errors if the command is expected to fail. */
  private static String run(String command, int exitCode) throws InterruptedException, IOException {
    Process process = new ProcessBuilder(command.split(" +", -1)).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s: %s%s", command, output, errors).isEqualTo(exitCode);
    return exitCode == 0 ? output : errors;
  }
}
