package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The container of one service of compose.yaml. It does with buildah what Docker would do. */
final class ComposeService {
  private static final List<String> APPLIED =
      List.of("image", "hostname", "environment", "volumes", "stop_grace_period");
  private static final List<String> ONLY_FOR_DOCKER =
      List.of("build", "pull_policy", "ports", "restart");

  private final Buildah buildah;
  private final String name;
  private final String address;
  private final JsonNode service;
  private final JsonNode image;
  private final Path log;
  private final List<String> from = new ArrayList<>();
  private final List<String> run = new ArrayList<>();
  private Process runner;
  private ProcessHandle node;

  /** Creates the container. {@code addresses} has all services, in place of Docker's DNS. */
  ComposeService(
      Buildah buildah, String name, JsonNode service, Map<String, String> addresses, Path logs)
      throws Exception {
    assertThat(service.fieldNames())
        .toIterable()
        .as("settings of %s that this class must learn", name)
        .allMatch(key -> APPLIED.contains(key) || ONLY_FOR_DOCKER.contains(key));
    this.buildah = buildah;
    this.name = name;
    this.address = addresses.get(name);
    this.service = service;
    this.image = buildah.settingsOf(service.get("image").asText());
    this.log = logs.resolve(name + ".log");

    from.addAll(List.of("buildah", "from", "--pull-never", "--name", name));
    addresses.forEach((host, ip) -> from.add("--add-host=" + host + ":" + ip));
    from.add(service.get("image").asText());
    TestCommand.run(buildah.inside(from));

    run.addAll(List.of("nsenter", "--net=" + buildah.connect(name, address), "buildah", "run"));
    run.add("--hostname=" + service.get("hostname").asText());
    environment().forEach(variable -> run.add("--env=" + variable));
    String root = buildah.run("buildah", "mount", name);
    for (String volume : texts(service.get("volumes"))) {
      String[] nameAndPath = volume.split(":", 2);
      // A new volume starts as a copy of the image's directory, with its owner.
      String folder = "/run/volume-" + nameAndPath[0];
      buildah.run("sh", "-c", "[ -d $1 ] || cp -a $0 $1", root + nameAndPath[1], folder);
      run.add("--volume=" + folder + ":" + nameAndPath[1]);
    }
    run.addAll(List.of(name, "--"));
    run.addAll(texts(image.get("Entrypoint")));
    run.addAll(texts(image.get("Cmd")));
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  private List<String> environment() {
    return service
        .get("environment")
        .propertyStream()
        .map(variable -> variable.getKey() + "=" + variable.getValue().asText())
        .toList();
  }

  String address() {
    return address;
  }

  void start() throws IOException {
    runner =
        buildah.inside(run).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    node = Await.value(name + " runs Java", this::java, Optional::isPresent).orElseThrow();
  }

  private Optional<ProcessHandle> java() {
    assertRuns();
    return runner
        .descendants()
        .filter(process -> process.info().command().orElse("").endsWith("/java"))
        .findFirst();
  }

  private void assertRuns() {
    assertThat(runner.isAlive()).as(() -> name + " runs:\n" + log()).isTrue();
  }

  /** Returns the number of the user that the node runs as. */
  int user() throws IOException {
    return (Integer) Files.getAttribute(Path.of("/proc/" + node.pid()), "unix:uid");
  }

  /** Runs a command as {@code docker exec} does. Fails unless its exit code is 0. */
  String exec(String... command) throws Exception {
    return TestCommand.run(beside(List.of(command))).strip();
  }

  private ProcessBuilder beside(List<String> command) throws IOException {
    String enter =
        "nsenter --target=%d --mount --net --uts --pid --root --wd --setuid=%d --setgid=%s env -i"
            .formatted(
                node.pid(), user(), Files.getAttribute(Path.of("/proc/" + node.pid()), "unix:gid"));
    List<String> all = new ArrayList<>(List.of(enter.split(" ")));
    all.addAll(texts(image.get("Env")));
    all.addAll(environment());
    all.addAll(command);
    return new ProcessBuilder(all).redirectErrorStream(true);
  }

  /** Runs the image's health check once. */
  boolean isHealthy() {
    assertRuns();
    List<String> check = texts(image.at("/Healthcheck/Test"));
    assertThat(check).startsWith("CMD");
    try {
      return beside(check.subList(1, check.size())).start().onExit().join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitHealthy() {
    Await.that(name + " is healthy", this::isHealthy);
  }

  void kill() throws InterruptedException {
    node.destroyForcibly();
    runner.waitFor();
  }

  /** Sends SIGTERM, and waits as long as Docker would. The result is whether the node has ended. */
  CompletableFuture<Boolean> stop() {
    Duration grace = Duration.parse("PT" + service.get("stop_grace_period").asText());
    node.destroy();
    return runner
        .onExit()
        .thenApply(_ -> true)
        .completeOnTimeout(false, grace.toSeconds(), TimeUnit.SECONDS);
  }

  /** Replaces the stopped container with a new one. Only the volumes stay. */
  void recreate() throws Exception {
    buildah.run("buildah", "rm", name);
    TestCommand.run(buildah.inside(from));
  }

  String log() {
    try {
      return Files.exists(log) ? Files.readString(log) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
