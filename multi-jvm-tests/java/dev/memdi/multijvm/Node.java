package dev.memdi.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Ports;
import dev.memdi.testing.Await;
import dev.memdi.testing.NodeStarts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** A node in a process of its own, through several lives of it. */
final class Node {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** More than any test lets a request take. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final HttpClient WITHOUT_TLS = client(HttpClient.newBuilder());

  private final String name;
  private final int httpPort;
  private final String mainClass;
  private final List<String> jvmOptions;
  private final List<String> arguments = new ArrayList<>();
  private final Path logs;
  private Optional<Path> data = Optional.empty();
  private Optional<Process> process = Optional.empty();
  private Optional<Release> release = Optional.empty();
  private Optional<Launcher> launcher = Optional.empty();
  private HttpClient http = WITHOUT_TLS;
  private Optional<String> authorization = Optional.empty();
  private int respPort;
  private int lives;
  private volatile boolean stopped;

  /**
   * A node that is not started yet.
   *
   * @param cluster where the others reach it
   * @param mainClass what the process runs
   * @param logs the folder for what it writes, a file for each life
   */
  Node(
      String name,
      String cluster,
      List<String> seeds,
      Map<String, String> settings,
      String mainClass,
      List<String> jvmOptions,
      Path logs) {
    this.name = name;
    this.httpPort = Ports.free();
    this.mainClass = mainClass;
    this.jvmOptions = List.copyOf(jvmOptions);
    this.logs = logs;
    // The process ends with this JVM, even if that is killed.
    arguments.addAll(List.of("node", "--stop-with-parent", "--name", name));
    arguments.addAll(List.of("--http", "127.0.0.1:" + httpPort, "--cluster", cluster));
    if (!seeds.isEmpty()) {
      arguments.addAll(List.of("--seeds", String.join(",", seeds)));
    }
    settings.forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
  }

  private static HttpClient client(HttpClient.Builder builder) {
    return builder.version(HttpClient.Version.HTTP_1_1).connectTimeout(PATIENCE).build();
  }

  /** Makes the node's clients use TLS. */
  void useTls(SSLContext context) {
    http = client(HttpClient.newBuilder().sslContext(context));
  }

  /** Makes the test's HTTP requests to this node as that user. */
  void authenticate(String user, String secret) {
    byte[] both = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
    authorization = Optional.of("Basic " + Base64.getEncoder().encodeToString(both));
  }

  /** Keeps the node's log in {@code folder}, from its next start on. */
  void keepIn(Path folder) {
    data = Optional.of(folder);
    arguments.addAll(List.of("--data", folder.toString()));
  }

  /** Changes a setting, from the node's next start on. */
  void set(String key, Object value) {
    arguments.addAll(List.of("--set", key + "=" + value));
  }

  /** Serves the Redis protocol, from the node's next start on. */
  void serveResp() {
    respPort = Ports.free();
    set("memdi.node.resp.enabled", "on");
    set("memdi.node.resp.port", respPort);
  }

  int respPort() {
    return respPort;
  }

  /** Selects the release for the node's next start. Empty selects the current build. */
  void install(Optional<Release> earlier) {
    release = earlier;
  }

  /** Starts one life of a node. */
  interface Launcher {
    Process start(List<String> arguments, Path log) throws IOException;
  }

  /** Lets {@code other} start the node in place of a new JVM, from its next start on. */
  void launchWith(Launcher other) {
    launcher = Optional.of(other);
  }

  /** Returns the current life. */
  Process process() {
    return process.orElseThrow();
  }

  /** Where it keeps its log. */
  Path data() {
    return data.orElseThrow();
  }

  String name() {
    return name;
  }

  URI url(String target) {
    String scheme = http == WITHOUT_TLS ? "http" : "https";
    return URI.create(scheme + "://127.0.0.1:" + httpPort + target);
  }

  void start() throws IOException {
    stopped = false;
    lives++;
    List<String> arguments = new ArrayList<>(this.arguments);
    if (data.isEmpty() && arguments.stream().noneMatch(it -> it.contains("cluster.durability"))) {
      arguments.addAll(List.of("--durability", "memory"));
    }
    if (launcher.isPresent()) {
      process = Optional.of(launcher.get().start(arguments, log()));
      return;
    }
    NodeStarts.add();
    ProcessBuilder command =
        release.isPresent()
            ? release.get().memdi(arguments)
            : MemdiProcess.of(mainClass, jvmOptions, arguments);
    process = Optional.of(command.redirectOutput(log().toFile()).start());
  }

  /** Starts all of them, and waits for none. */
  static void startAtOnce(List<Node> nodes) throws IOException {
    for (Node node : nodes) {
      node.start();
    }
  }

  /** Returns whether the test has ended this process, or has sent a command that ends it. */
  boolean isStopped() {
    return stopped;
  }

  /** Notes that the test is about to end this life. */
  void expectEnd() {
    stopped = true;
  }

  private Path log() {
    return logs.resolve("%s-%d.log".formatted(name, lives));
  }

  /** Returns the output of the current process. */
  String said() throws IOException {
    return Files.readString(log());
  }

  long pid() {
    return process.orElseThrow().pid();
  }

  boolean isAlive() {
    return process.map(Process::isAlive).orElse(false);
  }

  /** As {@code kill -9}. */
  void kill() {
    killAtOnce(List.of(this));
  }

  /** Kills all these nodes at once, like {@code kill -9}. */
  static void killAtOnce(List<Node> nodes) {
    nodes.forEach(Node::expectEnd);
    nodes.forEach(node -> node.process.ifPresent(Process::destroyForcibly));
    nodes.forEach(Node::awaitEnd);
  }

  /** Sends SIGTERM, and waits until the process has ended. */
  void terminate() {
    terminateAtOnce(List.of(this));
  }

  /** Terminates all these nodes at once. */
  static void terminateAtOnce(List<Node> nodes) {
    nodes.forEach(Node::expectEnd);
    nodes.forEach(node -> node.process.ifPresent(Process::destroy));
    nodes.forEach(Node::awaitEnd);
  }

  /** Of a process that has ended. */
  int exitCode() {
    return process.orElseThrow().exitValue();
  }

  void awaitEnd() {
    Await.until("the end of " + name, () -> Await.unless(!isAlive(), "it lives"));
  }

  /** Stops the process where it stands, without its knowing. */
  void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  /** Lets it continue after a {@link #pause}. */
  void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    String pid = Long.toString(pid());
    int exit = new ProcessBuilder("kill", "-" + signal, pid).inheritIO().start().waitFor();
    if (exit != 0) {
      throw new IOException("kill -%s %s: exit code %d".formatted(signal, pid, exit));
    }
  }

  boolean isReady() throws IOException, InterruptedException {
    return send("GET", "/health/ready").statusCode() == 200;
  }

  /** Returns the status of the current process. */
  JsonNode status() throws IOException, InterruptedException {
    return json("/status");
  }

  /** Returns the node's view of the cluster. */
  JsonNode cluster() throws IOException, InterruptedException {
    return json("/cluster");
  }

  /** Returns the sum of a metric over all shards of the node. */
  long metric(String metric) throws IOException, InterruptedException {
    return send("GET", "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(metric))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  JsonNode json(String target) throws IOException, InterruptedException {
    HttpResponse<String> response = send("GET", target);
    if (response.statusCode() != 200) {
      throw new IOException("%s: %s".formatted(target, response.body()));
    }
    return JSON.readTree(response.body());
  }

  HttpResponse<String> send(String method, String target) throws IOException, InterruptedException {
    return send(method, target, BodyPublishers.noBody());
  }

  HttpResponse<String> send(String method, String target, BodyPublisher body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url(target)).method(method, body).timeout(PATIENCE);
    authorization.ifPresent(value -> request.header("Authorization", value));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public String toString() {
    return name;
  }
}
