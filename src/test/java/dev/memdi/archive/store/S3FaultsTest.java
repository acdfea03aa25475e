package dev.memdi.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.memdi.Ports;
import dev.memdi.api.Bytes;
import dev.memdi.archive.store.ArchiveStore.DeniedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Against a scripted server on loopback. */
@Tag("long")
@Timeout(120)
class S3FaultsTest {
  private static final String TARGET = "s3://bucket/shop";

  private final Map<String, String> objects = new ConcurrentHashMap<>();
  private HttpServer server;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    environment = S3Server.environment(server.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private ArchiveStore serve(HttpHandler handler) throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            handler.handle(exchange);
          }
        });
    return ArchiveStores.open(TARGET, environment);
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
    exchange.getResponseBody().write(body.getBytes(UTF_8));
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    answer(exchange, status, "<Error><Code>" + code + "</Code></Error>");
  }

  @Test
  void storeThatIgnoresTheConditionNeedsASingleWriter() throws IOException {
    ArchiveStore store =
        serve(exchange -> {
          String path = exchange.getRequestURI().getPath();
          switch (exchange.getRequestMethod()) {
            case "PUT" -> objects.put(path, "");
            case "DELETE" -> objects.remove(path);
            default -> {
              if (!objects.containsKey(path)) {
                refuse(exchange, 404, "NoSuchKey");
                return;
              }
            }
          }
          answer(exchange, 200, "");
        });

    assertThatThrownBy(() -> store.create("a", Bytes.EMPTY))
        .isInstanceOf(DeniedException.class)
        .hasMessageContainingAll(TARGET + "/a", "If-None-Match", S3Store.SINGLE_WRITER);
    assertThat(objects).isEmpty();

    environment.put(S3Store.SINGLE_WRITER, "true");
    ArchiveStore single = ArchiveStores.open(TARGET, environment);
    single.create("a", Bytes.EMPTY);
    assertThatThrownBy(() -> single.create("a", Bytes.EMPTY))
        .isInstanceOf(ArchiveStore.ExistsException.class);
  }

  @Test
  void writeWhoseAnswerIsLostIsNotTakenForAnothers() throws IOException {
    String header = "x-amz-meta-memdi-write";
    ArchiveStore store =
        serve(exchange -> {
          String path = exchange.getRequestURI().getPath();
          if (!exchange.getRequestMethod().equals("PUT")) {
            exchange.getResponseHeaders().add(header, objects.get(path));
            answer(exchange, 200, "");
          } else if (objects.putIfAbsent(path, "" + exchange.getRequestHeaders().getFirst(header))
              == null) {
            refuse(exchange, 503, "ServiceUnavailable");
          } else {
            refuse(exchange, 412, "PreconditionFailed");
          }
        });

    store.create("a", Bytes.utf8("mine"));
    assertThatThrownBy(() -> store.create("a", Bytes.utf8("mine")))
        .isInstanceOf(ArchiveStore.ExistsException.class);
  }

  @Test
  void listFollowsAllPages() throws IOException {
    ArchiveStore store =
        serve(exchange -> {
          boolean isFirst = !exchange.getRequestURI().getQuery().contains("token=more");
          answer(
              exchange,
              200,
              "<ListBucketResult>%s<Contents><Key>shop/%s</Key><Size>1</Size></Contents></ListBucketResult>"
                  .formatted(
                      isFirst ? "<NextContinuationToken>more</NextContinuationToken>" : "",
                      isFirst ? "a" : "b"));
        });

    assertThat(store.list("")).extracting(ArchiveStore.Stored::name).containsExactly("a", "b");
  }

  @Test
  void fullStoreIsNamed() throws IOException {
    ArchiveStore store = serve(exchange -> refuse(exchange, 403, "QuotaExceeded"));

    assertThatThrownBy(() -> store.create("a", Bytes.EMPTY))
        .isNotInstanceOf(DeniedException.class) // it may have room later
        .hasMessageContainingAll(TARGET + "/a", "full");
  }

  @Test
  void answerThatIsCutShortFailsAReadAndResumesADownload() throws IOException {
    ArchiveStore store =
        serve(exchange -> {
          if ("bytes=4-".equals(exchange.getRequestHeaders().getFirst("Range"))) {
            answer(exchange, 206, "456789");
          } else {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().write("0123".getBytes(UTF_8));
            exchange.getResponseBody().flush();
          }
        });

    assertThatThrownBy(() -> ArchiveStoreContract.read(store, "a"))
        .hasMessageContaining(TARGET + "/a");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    S3File.open(TARGET + "/a", environment).download(out, (_, _) -> {});
    assertThat(out.toString(UTF_8)).isEqualTo("0123456789");
  }

  @Test
  void deadAndHangingServersAreNamed() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (int port : List.of(Ports.free(), silent.getLocalPort())) {
        S3Store store = new S3Store(TARGET, S3Server.environment(port), Duration.ofSeconds(1));
        byte[] beyondTheBuffers = new byte[16 << 20];

        assertThatThrownBy(() -> store.put("a", beyondTheBuffers, null, Map.of()))
            .hasMessageContainingAll(TARGET + "/a", "127.0.0.1:" + port, "network");
        assertThatThrownBy(() -> store.read("a")).hasMessageContaining("127.0.0.1:" + port);
      }
    }
  }

  @Test
  void missingSettingsAreNamed() {
    for (String wrong : List.of("s3://", "gs://bucket/x", "s3://key:secret@bucket/x")) {
      assertThatThrownBy(() -> ArchiveStores.open(wrong, environment))
          .hasMessageContaining("s3://BUCKET/PATH")
          .hasMessageNotContaining("secret");
    }
    environment.remove("AWS_SECRET_ACCESS_KEY");
    assertCannotOpen("set both");
    environment.remove("AWS_ACCESS_KEY_ID");
    assertCannotOpen("no credentials");
    environment.put("AWS_ENDPOINT_URL_S3", "127.0.0.1:1");
    assertCannotOpen("AWS_ENDPOINT_URL must be like");
    environment.remove("AWS_REGION");
    assertCannotOpen("set AWS_REGION");
  }

  private void assertCannotOpen(String why) {
    assertThatThrownBy(() -> ArchiveStores.open(TARGET, environment))
        .isInstanceOf(DeniedException.class)
        .hasMessageContainingAll(TARGET, why);
  }
}
