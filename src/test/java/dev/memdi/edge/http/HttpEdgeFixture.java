package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.admin.LoadHistory;
import dev.memdi.edge.http.server.HttpServer;
import dev.memdi.edge.http.server.ServerDrain;
import dev.memdi.edge.http.server.UnguardedServices;
import dev.memdi.routing.Routers;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** A real server on a port of its own, in front of a keyspace in memory, and a real client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
@SuppressWarnings("this-escape") // subclasses give the settings of the client and the server
public abstract class HttpEdgeFixture {
  public static final LiveSettings SETTINGS =
      LiveSettings.of(
          ConfigFactory.parseString(
              """
              memdi {
                node.http.port = 0
                limits { key = 32B, value = 1KiB, batch-operations = 3, scan = 5 }
                limits.session-pending-bytes = 8KiB
                raft.pending-bytes = 2KiB
              }
              """));

  public final InMemoryRouter router = new InMemoryRouter();
  public final FakeAdministration administration = new FakeAdministration();
  public final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  public final HttpClient client = httpClient().version(HttpClient.Version.HTTP_1_1).build();
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "http-edge",
          config()
              .withFallback(ConfigFactory.parseString("pekko.actor.provider = local"))
              .withFallback(ConfigFactory.load()));
  private HttpServer binding;

  public ActorSystem<Void> system() {
    return system;
  }

  @BeforeAll
  void bind() throws Exception {
    binding =
        bind(
                system,
                DataPath.threadsOf(system),
                settings(),
                routers(),
                administration,
                access(),
                meters,
                heartbeat())
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS);
  }

  /** Of the actor system. */
  public Config config() {
    return ConfigFactory.empty();
  }

  /** The keyspaces that are served. */
  public Routers routers() {
    return new Routers(List.of(router));
  }

  /** By default, everyone may use the server. */
  public Access access() {
    return FixedAccess.OPEN;
  }

  /** The heartbeat interval of a watch. */
  public Duration heartbeat() {
    return Duration.ofMillis(50);
  }

  public LiveSettings settings() {
    return SETTINGS;
  }

  @AfterAll
  void stop() throws Exception {
    client.shutdownNow();
    binding.terminate(Duration.ofSeconds(1)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @BeforeEach
  void reset() {
    router.reset();
    administration.ready = true;
    administration.silent = false;
  }

  public int port() {
    return binding.localAddress().getPort();
  }

  /** Called before the fields of a subclass have values. */
  HttpClient.Builder httpClient() {
    return HttpClient.newBuilder();
  }

  /** Where the server is, as in {@code http://127.0.0.1:3001}. */
  public String origin() {
    return "http://127.0.0.1:" + port();
  }

  /** A new connection to the server. */
  public Socket connect() throws IOException {
    return new Socket("127.0.0.1", port());
  }

  public HttpRequest.Builder request(String method, String target, byte[] body) {
    return HttpRequest.newBuilder(URI.create(origin() + target))
        .timeout(Duration.ofSeconds(20))
        .method(
            method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
  }

  public Answer send(HttpRequest.Builder request) {
    return send(client, request);
  }

  protected final Answer sendOnNewConnection(HttpRequest.Builder request) {
    try (HttpClient own = httpClient().version(HttpClient.Version.HTTP_1_1).build()) {
      return send(own, request);
    }
  }

  private static Answer send(HttpClient client, HttpRequest.Builder request) {
    try {
      return new Answer(client.send(request.build(), BodyHandlers.ofByteArray()));
    } catch (IOException e) {
      throw new AssertionError("no answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** {@code headers} are names and values by turns. */
  public Answer send(String method, String target, String body, String... headers) {
    HttpRequest.Builder request = request(method, target, body.getBytes(StandardCharsets.UTF_8));
    return send(headers.length == 0 ? request : request.headers(headers));
  }

  public Answer get(String target, String... headers) {
    return send("GET", target, "", headers);
  }

  public Answer put(String target, String body, String... headers) {
    return send("PUT", target, body, headers);
  }

  public Answer post(String target, String body, String... headers) {
    return send("POST", target, body, headers);
  }

  public Answer delete(String target, String... headers) {
    return send("DELETE", target, "", headers);
  }

  /** Sends bytes that no client would, and gives all that comes back. */
  public String raw(String bytes) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", port())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
      socket.getOutputStream().flush();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** What came back. */
  public record Answer(HttpResponse<byte[]> response) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public int status() {
      return response.statusCode();
    }

    public String text() {
      return new String(response.body(), StandardCharsets.UTF_8);
    }

    /** Empty text where there is no such header. */
    public String header(String name) {
      return response.headers().firstValue(name).orElse("");
    }

    public JsonNode json() {
      try {
        return JSON.readTree(response.body());
      } catch (IOException e) {
        throw new AssertionError(text(), e);
      }
    }

    public Answer is(int status) {
      assertThat(status()).as(text()).isEqualTo(status);
      return this;
    }

    public Answer isJson(int status, String json) {
      is(status);
      assertThat(header("Content-Type")).isEqualTo("application/json");
      assertThat(text()).isEqualTo(json + "\n");
      return this;
    }

    /** A problem of which the detail contains {@code detail}. */
    public Answer isProblem(int status, String type, String outcome, String detail) {
      is(status);
      assertThat(header("Content-Type")).isEqualTo("application/problem+json");
      assertThat(text()).endsWith("}\n");
      JsonNode problem = json();
      assertThat(problem.path("type").asText()).isEqualTo("urn:memdi:" + type);
      assertThat(problem.path("title").asText()).isNotEmpty();
      assertThat(problem.path("status").asInt()).isEqualTo(status);
      assertThat(problem.path("outcome").asText()).isEqualTo(outcome);
      assertThat(problem.path("detail").asText()).contains(detail);
      return this;
    }
  }

  /** Starts a server that the caller stops, with its own heartbeat interval for watches. */
  public static CompletionStage<HttpServer> bind(
      ActorSystem<?> system,
      EventLoopGroup threads,
      LiveSettings settings,
      Routers routers,
      ClusterAdministration administration,
      Access access,
      PrometheusMeterRegistry meters,
      Duration heartbeat) {
    return HttpEdge.bind(
        system,
        threads,
        settings,
        new UnguardedServices(routers, Optional.of(administration), access, settings),
        HttpEdge.routes(administration, meters, heartbeat, new LoadHistory()),
        meters,
        ServerDrain.of(system));
  }
}
