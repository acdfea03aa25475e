package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.Retry;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.recovery.archive.store.ArchiveStore;
import dev.memdi.recovery.archive.store.ArchiveStores;
import dev.memdi.recovery.archive.store.S3Server;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.testkit.MemdiTestKit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups go through buckets and pipes, and come back beside the present data. */
@Timeout(300)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class BackupPlacesTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static MemdiTestKit cluster;
  private static String url;
  private static NodeClient node;

  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                "memdi { requests.timeout = 1m, cluster.shards = 2, keyspaces = ["
                    + " { name = default }, { name = cache, shards = 3 } ] }"));
    url = HttpOf.url(cluster.node(0), FixedAccess.OPEN, "memdi.requests.ack = leader");
    node = NodesOption.Nodes.anonymous(List.of(URI.create(url))).client();
    node.useAllDatabases(); // as the client of a restore does
    node.send("PUT", "/kv/k", "of default");
    node.send("PUT", "/kv/k?keyspace=cache", "of cache");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private Map<String, String> environment(Map<String, String> more) throws IOException {
    Map<String, String> all = new HashMap<>(more);
    all.put("MEMDI_URL", url);
    all.put("TMPDIR", Files.createDirectories(directory.resolve("tmp")).toString());
    return all;
  }

  private Ended run(Map<String, String> variables, Object command, String line) throws IOException {
    Ended ended = Ended.run(Ended.with(environment(variables), command), line.split(" "));
    assertThat(directory.resolve("tmp")).isEmptyDirectory();
    return ended;
  }

  private Ended piped(byte[] in, OutputStream out, boolean isTerminal, Object command, String line)
      throws IOException {
    StandardStreams streams =
        new StandardStreams(
            Optional.of(new ByteArrayInputStream(in)), new PrintStream(out), () -> isTerminal);
    return Ended.run(Ended.with(environment(Map.of()), streams, command), line.split(" "));
  }

  private static void assertFails(Ended ended, String... words) {
    assertThat(ended.err()).contains(words);
    assertThat(ended.code()).isEqualTo(1);
  }

  private static void assertSucceeds(Ended ended) {
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  @Test
  void backupGoesThroughABucket() throws IOException {
    try (S3Server server = S3Server.start(directory.resolve("s3"));
        ArchiveStore store =
            ArchiveStores.open(server.url("shop"), server.environment(), _ -> {})) {
      Map<String, String> s3 = server.environment();
      String object = server.url("shop/monday.backup");
      store.create("monday.backup", Bytes.utf8("precious"));

      assertFails(run(s3, new BackupCommand(), object), object + " exists", "--overwrite");
      assertFails(run(s3, new RestoreCommand(), object), object + ": not a memdi backup");
      assertFails(run(s3, new RestoreCommand(), object + "x"), object + "x does not exist");
      assertFails(run(s3, new BackupCommand(), "s3://absent/x"), "no such bucket");
      assertFails(run(s3, new BackupCommand(), server.url("shop/")), "s3://BUCKET/PATH/");
      assertSucceeds(run(s3, new BackupCommand(), "--overwrite " + object));
      assertSucceeds(run(s3, new BackupCommand(), server.url("top.backup")));
      assertThat(run(s3, new RestoreCommand(), "--check " + object).out())
          .startsWith(object + ": complete");

      assertSucceeds(
          run(s3, new RestoreCommand(), "--keyspace cache --as old --create-keyspaces " + object));
      assertThat(node.send("GET", "/kv/k?keyspace=old")).isEqualTo("of cache");
      assertThat(store.list("")).hasSize(1);
    }
  }

  @Test
  void backupGoesThroughAPipe() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    assertFails(piped(new byte[0], out, true, new BackupCommand(), "-"), "terminal");
    assertFails(piped(new byte[0], closed, false, new BackupCommand(), "-"), "standard output");
    Ended backup = piped(new byte[0], out, false, new BackupCommand(), "-");
    assertSucceeds(backup);
    assertThat(backup.out()).isEmpty();

    String beside = "--keyspace default --as piped --create-keyspaces -";
    byte[] cut = Arrays.copyOf(out.toByteArray(), out.size() - 1);
    assertFails(piped(cut, closed, false, new RestoreCommand(), beside), "cut short");
    assertThat(node.send("GET", "/cluster/keyspaces")).doesNotContain("piped");
    Ended restore = piped(out.toByteArray(), closed, false, new RestoreCommand(), beside);

    assertThat(restore.out()).as(restore.err()).contains("1 key", "CLIENT KEYSPACE piped");
    assertThat(node.send("GET", "/kv/k?keyspace=piped")).isEqualTo("of default");
    assertThat(KeyspaceList.read(node).values())
        .filteredOn(it -> it.name().equals("piped"))
        .singleElement()
        .satisfies(it ->
            assertThat(it.settings()).containsEntry("shards", "2").containsEntry("ack", "leader"));
  }

  @Test
  void onlyChosenKeyspacesAreRestored() throws IOException {
    String file = directory.resolve("backup").toString();
    assertSucceeds(run(Map.of(), new BackupCommand(), file));
    node.send("PUT", "/kv/k", "newer");
    node.send("DELETE", "/kv/k?keyspace=cache");

    assertFails(run(Map.of(), new RestoreCommand(), "--keyspace none " + file), "no keyspace none");
    assertFails(
        run(Map.of(), new RestoreCommand(), "--keyspace cache --as other " + file),
        "no keyspace other",
        "--create-keyspaces");
    assertThat(run(Map.of(), new RestoreCommand(), "--as other " + file).code()).isEqualTo(2);
    assertSucceeds(run(Map.of(), new RestoreCommand(), "--keyspace cache " + file));

    assertThat(node.send("GET", "/kv/k?keyspace=cache")).isEqualTo("of cache");
    assertThat(node.send("GET", "/kv/k")).isEqualTo("newer");
    node.send("PUT", "/kv/k", "of default");
  }

  @Test
  void lateDuplicateDoesNotCutALargeCollection() throws Exception {
    List<HttpRequest> late = new CopyOnWriteArrayList<>();

    // Each piece is first held back with an unknown outcome, and arrives after the restore.
    int[] seen = {0};
    restoreThrough(
        "late",
        hashOfThreePieces(Optional.empty()),
        (path, request) ->
            path.equals("/collections") && seen[0]++ % 2 == 0 && late.add(request) ? 504 : 0);
    assertThat(late).hasSize(3);
    for (HttpRequest request : late.reversed()) {
      HTTP.send(request, HttpResponse.BodyHandlers.discarding());
    }

    for (int i = 0; i < 6; i++) {
      assertThat(node.send("GET", "/kv/h/fields/f" + i + "?keyspace=late")).hasSize(400_000);
    }
  }

  /** Each field that expires changes the revision of its hash, as this write does. */
  @Test
  void largeCollectionReplacesOneWhoseRevisionKeepsChanging() throws Exception {
    restoreThrough("restless", hashOfThreePieces(Optional.empty()), changesHash("restless", 0));

    for (int i = 0; i < 6; i++) {
      assertThat(node.send("GET", "/kv/h/fields/f" + i + "?keyspace=restless")).hasSize(400_000);
    }
  }

  @Test
  void firstPieceWithoutAConditionIsNotSentTwice() throws Exception {
    assertFails(
        tryRestoreThrough(
            "unsure", hashOfThreePieces(Optional.empty()), changesHash("unsure", 504)),
        "key 'h' of keyspace unsure",
        "0 of 1 key");
  }

  /** Writes to the hash before each piece, and answers a piece without a condition by itself. */
  private static BiFunction<String, HttpRequest, Integer> changesHash(String keyspace, int status) {
    return (path, request) -> {
      if (!path.equals("/collections")) {
        return 0;
      }
      command(keyspace, "HINCRBY", "h", "other", "1");
      return request.headers().map().keySet().stream().anyMatch(it -> it.startsWith("If-"))
          ? 0
          : status;
    };
  }

  private static Part.Page hashOfThreePieces(Optional<Duration> ttl) {
    List<Result.Entry> parts = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      Element field = new Element(Bytes.utf8("f" + i), Bytes.wrap(new byte[400_000]));
      Bytes part = new CollectionPart(CollectionType.HASH, i == 0, List.of(field)).toBytes();
      parts.add(new Result.Entry(Key.utf8("h"), part, new Revision(1), ttl));
    }
    return new Part.Page(parts, true);
  }

  @Test
  void collectionThatVanishesBetweenItsPiecesLeavesNoTail() throws Exception {
    createLeaderless("loose");
    for (String name : List.of("deleted", "loose")) {
      Ended ended = restoreAndDeleteAfterFirstPiece(name, Optional.of(Duration.ofHours(1)));

      assertFails(ended, "key 'h'", "deleted or evicted");
      assertThat(node.send("GET", "/kv?keyspace=" + name)).contains("\"entries\":[]");
    }
  }

  @Test
  void collectionThatExpiresBetweenItsPiecesIsNoError() throws Exception {
    assertSucceeds(restoreAndDeleteAfterFirstPiece("expired", Optional.of(Duration.ofMillis(1))));

    assertThat(node.send("GET", "/kv?keyspace=expired")).contains("\"entries\":[]");
  }

  private Ended restoreAndDeleteAfterFirstPiece(String keyspace, Optional<Duration> ttl)
      throws IOException {
    List<String> paths = new CopyOnWriteArrayList<>();
    return tryRestoreThrough(
        keyspace,
        hashOfThreePieces(ttl),
        (path, _) -> {
          if (!paths.isEmpty() && paths.indexOf("/collections") == paths.size() - 1) {
            URI key = URI.create(url + "/kv/h?keyspace=" + keyspace);
            HTTP.sendAsync(
                    HttpRequest.newBuilder(key).DELETE().build(),
                    HttpResponse.BodyHandlers.discarding())
                .join();
          }
          paths.add(path);
          return 0;
        });
  }

  @Test
  void leaderlessKeyspaceIsRefusedOtherDatabasesBeforeTheFirstWrite() throws Exception {
    createLeaderless("flat");
    for (int database : new int[] {1, Database.SCRIPTS}) {
      Key key = Database.key(database, Bytes.utf8("k"));
      var entry = new Result.Entry(key, Bytes.utf8("v"), new Revision(1), Optional.empty());

      assertFails(
          tryRestoreThrough("flat", new Part.Page(List.of(entry), false), (_, _) -> 0),
          "nothing was written. Give it leaders");
    }
  }

  private static void createLeaderless(String name) throws Exception {
    KeyspaceList.create(
        node,
        new Part.Keyspace(name, 1, new TreeMap<>(Map.of("mode", "leaderless"))),
        new Retry(Duration.ofMinutes(1)));
  }

  @Test
  void stringsOfSeveralBatchesKeepTheirTtls() throws Exception {
    restoreThrough("batches", strings(5000), (_, _) -> 0);

    assertThat(KeyspaceList.count(node, "batches", 0)).isEqualTo(5000);
    assertThat(node.send("GET", "/kv/k4999/type?keyspace=batches")).contains("ttlMillis");
  }

  /** A node reads these keys in turn. With distant replicas, a full batch would time out. */
  @Test
  void keysThatNeedContextsGoInSmallBatches() throws Exception {
    var settings = new TreeMap<>(Map.of("mode", "leaderless", "merge", "siblings"));
    KeyspaceList.create(
        node, new Part.Keyspace("distant", 1, settings), new Retry(Duration.ofMinutes(1)));
    List<String> pages = new CopyOnWriteArrayList<>();

    restoreThrough(
        "distant",
        strings(200),
        (path, _) -> {
          if (path.equals("/strings")) {
            pages.add(path);
          }
          return 0;
        });

    assertThat(pages).hasSize(4);
    assertThat(KeyspaceList.count(node, "distant", Keyspaces.FIRST_LEADERLESS)).isEqualTo(200);
  }

  @Test
  void pageWithTooManyStringsIsRefusedBeforeItIsDecoded() {
    byte[] page = CopyStream.pageBytes(strings(5000).entries()).array();
    byte[] cut = Arrays.copyOf(page, page.length / 2); // a decoder would call it malformed

    assertThatThrownBy(() -> node.post("/strings", cut))
        .isInstanceOfSatisfying(
            NodeClient.RefusedException.class, it -> assertThat(it.is("too-large")).isTrue());
  }

  @Test
  void adviceAfterAnInterruptionKeepsTheOtherName() throws Exception {
    List<String> pages = new CopyOnWriteArrayList<>();

    assertFails(
        tryRestoreThrough(
            "beside",
            strings(5000),
            (path, _) -> path.equals("/strings") && pages.add(path) && pages.size() > 1 ? 507 : 0),
        "--into-existing --keyspace default --as beside");
  }

  @Test
  void keyThatIsReplacedDuringItsRestoreGetsNoFurtherElements() throws Exception {
    AtomicInteger pieces = new AtomicInteger();

    Ended restore =
        tryRestoreThrough(
            "replaced",
            hashOfThreePieces(Optional.empty()),
            (path, _) -> {
              if (path.equals("/collections") && pieces.incrementAndGet() == 2) {
                command("replaced", "DEL", "h");
                command("replaced", "HSET", "h", "f0", "own");
              }
              return 0;
            });

    assertFails(restore, "a client changed it");
    assertThat(command("replaced", "HLEN", "h")).contains(":1}");
  }

  @Test
  void documentOfAnInterruptedRestoreIsNamedByABackupAndLeftByADrop() throws Exception {
    command("default", "JSON.SET", "doc", "$", "[" + "1,".repeat(600_000) + "1]");
    String file = directory.resolve("documents").toString();
    Ended whole = run(Map.of(), new BackupCommand(), file);
    command("default", "DEL", "doc");
    assertThat(whole.err()).doesNotContain("incomplete");

    Element root = new Element(Bytes.EMPTY, rootOfOneMissingPiece());
    Bytes part = new CollectionPart(CollectionType.JSON, true, List.of(root)).toBytes();
    var entry = new Result.Entry(Key.utf8("half"), part, new Revision(1), Optional.empty());
    restoreThrough("halves", new Part.Page(List.of(entry), true), (_, _) -> 0);
    Ended backup = run(Map.of(), new BackupCommand(), "--overwrite " + file);
    String replies =
        node.send(
            "POST",
            "/resp?keyspace=halves",
            "FT.CREATE i ON JSON SCHEMA $.n NUMERIC\r\nFT.DROPINDEX i DD\r\nDEL half\r\nQUIT\r\n");

    assertSucceeds(backup);
    assertThat(backup.err()).contains("'half' of keyspace halves is incomplete");
    assertThat(replies).isEqualTo("+OK\r\n+OK\r\n:1\r\n+OK\r\n");
  }

  private static Bytes rootOfOneMissingPiece() {
    ByteBuffer root = ByteBuffer.allocate(34).putShort((short) 1).putLong(2);
    return Bytes.wrap(root.putLong(1).putInt(100).array());
  }

  private static String command(String keyspace, String... words) {
    try {
      return node.send(
          "POST",
          "/command?keyspace=" + keyspace,
          "{\"words\":[\"" + String.join("\",\"", words) + "\"]}");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Part.Page strings(int count) {
    return new Part.Page(
        IntStream.range(0, count)
            .mapToObj(i ->
                new Result.Entry(
                    Key.utf8("k%04d".formatted(i)),
                    Bytes.utf8("v"),
                    new Revision(1),
                    Optional.of(Duration.ofHours(1))))
            .toList(),
        false);
  }

  private void restoreThrough(
      String keyspace, Part.Page page, BiFunction<String, HttpRequest, Integer> fault)
      throws IOException {
    assertSucceeds(tryRestoreThrough(keyspace, page, fault));
  }

  /**
   * Restores a page into a new keyspace through a proxy.
   *
   * @param fault returns the proxy's own status for a request, or 0 to pass it on
   */
  private Ended tryRestoreThrough(
      String keyspace, Part.Page page, BiFunction<String, HttpRequest, Integer> fault)
      throws IOException {
    Path file = directory.resolve(keyspace);
    try (BackupWriter writer =
        BackupWriter.create(
            file, new Part.Header(List.of(new Part.Keyspace("default", 1, new TreeMap<>())), 0))) {
      writer.beginShard(new Part.Shard(0, 1, 0));
      writer.page(page);
      writer.endShard();
      writer.finish();
    }
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", exchange -> forward(exchange, fault));
    proxy.start();
    try {
      return run(
          Map.of(),
          new RestoreCommand(),
          "--at http://127.0.0.1:%d --keyspace default --as %s --create-keyspaces --restart-ttls %s"
              .formatted(proxy.getAddress().getPort(), keyspace, file));
    } finally {
      proxy.stop(0);
    }
  }

  private static void forward(HttpExchange exchange, BiFunction<String, HttpRequest, Integer> fault)
      throws IOException {
    try (exchange) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(url + exchange.getRequestURI()))
              .method(
                  exchange.getRequestMethod(),
                  HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
      for (String name : List.of("If-Match", "If-None-Match", "Memdi-Databases")) {
        Optional.ofNullable(exchange.getRequestHeaders().getFirst(name))
            .ifPresent(value -> request.header(name, value));
      }
      int status = fault.apply(exchange.getRequestURI().getPath(), request.build());
      if (status != 0) {
        exchange.sendResponseHeaders(status, -1);
        return;
      }
      var answer = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      int length = answer.body().length;
      answer
          .headers()
          .firstValue("ETag")
          .ifPresent(tag -> exchange.getResponseHeaders().set("ETag", tag));
      exchange.sendResponseHeaders(answer.statusCode(), length == 0 ? -1 : length);
      exchange.getResponseBody().write(answer.body());
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }
}
