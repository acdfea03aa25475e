package dev.memdi.recovery.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.memdi.Ports;
import dev.memdi.api.Bytes;
import dev.memdi.recovery.archive.store.ArchiveStore.DeniedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
    return ArchiveStores.open(TARGET, environment, _ -> {});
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
    ArchiveStore single = ArchiveStores.open(TARGET, environment, _ -> {});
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
        .isNotInstanceOf(DeniedException.class) // it may have free space later
        .hasMessageContainingAll(TARGET + "/a", "full");
  }

  private static String listing(boolean isTruncated, String key) {
    return ("<ListBucketResult><IsTruncated>%s</IsTruncated><Contents><Key>shop/%s</Key>"
            + "<Size>1</Size></Contents></ListBucketResult>")
        .formatted(isTruncated, key);
  }

  private static void cutShort(HttpExchange exchange, int status, String body, int length)
      throws IOException {
    exchange.sendResponseHeaders(status, body.length());
    exchange.getResponseBody().write(body.substring(0, length).getBytes(UTF_8));
    exchange.getResponseBody().flush();
  }

  @Test
  void listUsesMarkersIfTheStoreGivesNoToken() throws IOException {
    ArchiveStore store =
        serve(exchange -> {
          String query = exchange.getRequestURI().getQuery();
          String key =
              query.contains("marker=shop/b") ? "c" : query.contains("marker=shop/a") ? "b" : "a";
          answer(exchange, 200, listing(!key.equals("c"), key));
        });

    assertThat(store.list("")).extracting(ArchiveStore.Stored::name).containsExactly("a", "b", "c");
  }

  @Test
  void listFailsIfTheStoreRepeatsATruncatedPage() throws IOException {
    ArchiveStore store = serve(exchange -> answer(exchange, 200, listing(true, "a")));

    assertThatThrownBy(() -> store.list("")).hasMessageContainingAll(TARGET, "truncated");
  }

  @Test
  void listRetriesAnswersThatAreCutShort() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    String whole = listing(false, "a");
    List<Integer> lengths = List.of(0, whole.indexOf("<Contents>"), whole.length());
    ArchiveStore store =
        serve(exchange -> cutShort(exchange, 200, whole, lengths.get(requests.getAndIncrement())));

    assertThat(store.list("")).extracting(ArchiveStore.Stored::name).containsExactly("a");
  }

  @Test
  void readAndListOutlastTheRetriesOfTheSdk() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    ArchiveStore store =
        serve(exchange -> {
          if (requests.incrementAndGet() % 6 != 0) {
            refuse(exchange, 503, "ServiceUnavailable");
          } else {
            boolean isList = exchange.getRequestURI().getQuery() != null;
            answer(exchange, 200, isList ? listing(false, "a") : "content");
          }
        });

    assertThat(ArchiveStoreContract.read(store, "a").utf8()).isEqualTo("content");
    assertThat(store.list("")).hasSize(1);
  }

  /** The second answer brings no byte, and the third one ignores the range. */
  @Test
  void readAndDownloadResumeAnswersThatAreCutShort() throws IOException {
    List<String> ranges = new CopyOnWriteArrayList<>();
    ArchiveStore store =
        serve(exchange -> {
          ranges.add(Objects.toString(exchange.getRequestHeaders().getFirst("Range"), "all"));
          switch (ranges.size()) {
            case 1 -> cutShort(exchange, 200, "0123456789", 4);
            case 2 -> cutShort(exchange, 206, "456789", 0);
            case 3 -> cutShort(exchange, 200, "0123456789", 7);
            default -> answer(exchange, 206, "789");
          }
        });

    assertThat(ArchiveStoreContract.read(store, "a").utf8()).isEqualTo("0123456789");
    assertThat(ranges).containsExactly("all", "bytes=4-", "bytes=4-", "bytes=7-");
    ranges.clear();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    S3File.open(TARGET + "/a", environment).download(out, S3File.Progress.NONE);
    assertThat(out.toString(UTF_8)).isEqualTo("0123456789");
  }

  @Test
  void readFailsIfTheObjectWasReplacedBeforeItResumes() throws IOException {
    AtomicInteger version = new AtomicInteger();
    ArchiveStore store =
        serve(exchange -> {
          exchange.getResponseHeaders().add("ETag", "v" + version.incrementAndGet());
          cutShort(exchange, 200, "0123456789", 4);
        });

    assertThatThrownBy(() -> ArchiveStoreContract.read(store, "a"))
        .hasMessageContainingAll(TARGET + "/a", "replaced");
  }

  @Test
  void conflictAtTheEndOfAMultipartUploadStartsANewUpload(@TempDir Path directory)
      throws IOException {
    AtomicInteger uploads = new AtomicInteger();
    List<String> ends = new CopyOnWriteArrayList<>();
    var _ =
        serve(exchange -> {
          String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getQuery();
          if (request.startsWith("POST uploads")) {
            answer(
                exchange,
                200,
                "<Result><UploadId>%d</UploadId></Result>".formatted(uploads.incrementAndGet()));
          } else if (request.matches("(POST|DELETE) .*")) {
            ends.add(request);
            if (ends.size() == 1) {
              refuse(exchange, 409, "ConditionalRequestConflict");
            } else {
              answer(exchange, 200, "<Result/>");
            }
          } else {
            answer(exchange, 200, "");
          }
        });
    Path file = Files.write(directory.resolve("large"), new byte[S3File.PART_BYTES + 1]);

    S3File.open(TARGET + "/a", environment).upload(file, true, S3File.Progress.NONE);

    assertThat(ends).containsExactly("POST uploadId=1", "DELETE uploadId=1", "POST uploadId=2");
  }

  @Test
  void deadAndHangingServersAreNamed() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      for (int port : List.of(Ports.free(), silent.getLocalPort())) {
        S3Store store =
            new S3Store(TARGET, S3Server.environment(port), Duration.ofSeconds(1), _ -> {});
        byte[] beyondTheBuffers = new byte[16 << 20];

        assertThatThrownBy(() -> store.put("a", beyondTheBuffers, null, Map.of()))
            .hasMessageContainingAll(TARGET + "/a", "127.0.0.1:" + port, "network");
        assertThatThrownBy(() -> store.read("a")).hasMessageContaining("127.0.0.1:" + port);
      }
    }
  }

  @Test
  void missingSettingsAreNamed() {
    for (String wrong :
        List.of(
            "s3://",
            "gs://bucket/x",
            "s3://key:secret@bucket/x",
            "s3:/bucket/x",
            "S3:bucket",
            "s3//bucket",
            "host:/x")) {
      assertThatThrownBy(() -> ArchiveStores.open(wrong, environment, _ -> {}))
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
    assertThatThrownBy(() -> ArchiveStores.open(TARGET, environment, _ -> {}))
        .isInstanceOf(DeniedException.class)
        .hasMessageContainingAll(TARGET, why);
  }
}
