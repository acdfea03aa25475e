package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.util.List;

/** Plays the scheduler and the kubelet for the StatefulSet {@code memdi} of one namespace. */
final class PlayedPods {
  static final String UNSAFE = "pods that may hold replicas are away";

  private final ControlPlane cluster;
  private final String pods;
  private final String set;

  /** The number of pods, from memdi-0 on, that may hold replicas. */
  private int holders = 3;

  PlayedPods(ControlPlane cluster, String namespace) {
    this.cluster = cluster;
    this.pods = "/api/v1/namespaces/" + namespace + "/pods";
    this.set = "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/memdi";
  }

  /** Starts new pods, which then hold replicas. */
  void start(int count) {
    Await.that("the pods", () -> list().size() == count);
    list().stream().filter(pod -> !isUp(pod)).forEach(pod -> setReady(name(pod), true));
    holders = count;
    awaitBudget(1);
  }

  void drainDownTo(int count) {
    for (; holders > count; holders--) {
      cluster.call(
          "PATCH",
          pods + "/memdi-" + (holders - 1),
          "{\"metadata\": {\"labels\": {\"memdi.dev/drained\": \"true\"}}}");
    }
  }

  /** A pod is bound first, since one without a machine would end at once when it is deleted. */
  void setReady(String pod, boolean ready) {
    cluster.send(
        "POST",
        pods + "/" + pod + "/binding",
        "{\"metadata\": {\"name\": \"%s\"}, \"target\": {\"name\": \"machine\"}}".formatted(pod));
    cluster.call(
        "PATCH",
        pods + "/" + pod + "/status",
        """
        {"status": {"phase": "Running",
          "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "2020-01-01T00:00:00Z"}],
          "containerStatuses": [{"name": "memdi", "ready": %s, "state": {"running": {}}}]}}\
        """
            .formatted(ready ? "True" : "False", ready));
  }

  /** Makes a pod unready, and waits until the budget has it. */
  void fail(String pod) {
    setReady(pod, false);
    awaitBudget(0);
  }

  void awaitBudget(int allowed) {
    String budget =
        set.replace("apps/v1", "policy/v1").replace("statefulsets", "poddisruptionbudgets");
    Await.value(
        "the budget",
        () -> cluster.call("GET", budget, "").path("status"),
        status ->
            status.path("expectedPods").asInt() == holders
                && status.path("disruptionsAllowed").asInt() == allowed);
  }

  int evict(String pod) {
    String eviction =
        "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"%s\"}}";
    return cluster
        .send("POST", pods + "/" + pod + "/eviction", eviction.formatted(pod))
        .statusCode();
  }

  /**
   * The property: any two pods may be a shard's majority, so at most one is away. The controller
   * reports a generation after it has acted on it.
   */
  void assertSafe() {
    Await.value(
        "the controller",
        () -> cluster.call("GET", set, ""),
        it -> it.at("/status/observedGeneration").equals(it.at("/metadata/generation")));
    assertSafe(list());
  }

  private void assertSafe(List<JsonNode> all) {
    List<String> up =
        all.stream()
            .filter(PlayedPods::isUp)
            .map(PlayedPods::name)
            .filter(name -> Integer.parseInt(name.substring("memdi-".length())) < holders)
            .toList();
    assertThat(up).as(UNSAFE).hasSizeGreaterThanOrEqualTo(holders - 1);
  }

  /** Lets pods end and start, a step at a time, until all are up and have the newest template. */
  void rollOut() {
    assertSafe();
    JsonNode revision = cluster.call("GET", set, "").at("/status/updateRevision");
    Await.that(
        "the rollout",
        () -> {
          List<JsonNode> all = list();
          assertSafe(all);
          all.stream().filter(pod -> !isUp(pod)).findFirst().ifPresent(this::advance);
          return all.size() == holders
              && all.stream().allMatch(PlayedPods::isUp)
              && all.stream()
                  .allMatch(
                      it -> it.at("/metadata/labels/controller-revision-hash").equals(revision));
        });
    awaitBudget(1);
  }

  private void advance(JsonNode pod) {
    if (pod.path("metadata").has("deletionTimestamp")) {
      cluster.call("DELETE", pods + "/" + name(pod) + "?gracePeriodSeconds=0", "");
    } else {
      setReady(name(pod), pod.at("/status/phase").asText().equals("Running"));
    }
  }

  private List<JsonNode> list() {
    return cluster.call("GET", pods, "").path("items").valueStream().toList();
  }

  private static String name(JsonNode pod) {
    return pod.at("/metadata/name").asText();
  }

  private static boolean isUp(JsonNode pod) {
    return !pod.path("metadata").has("deletionTimestamp")
        && pod.at("/status/containerStatuses/0/ready").asBoolean();
  }
}
