package dev.memdi.cli.admin;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.Ports;
import dev.memdi.Watch;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.testkit.MemdiTestKit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients hold must not mislead them when the shards of a real node begin anew. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
@Tag("long")
class RevisionsAcrossLivesTest {
  private static final Key KEY = Key.utf8("lock");

  private final int respPort = Ports.free();
  private final HttpClient http = HttpClient.newHttpClient();
  private MemdiTestKit kit;
  private String url = "";

  @BeforeAll
  void start() throws Exception {
    String settings = "memdi { cluster.shards = 1, node.resp { enabled = true, port = %d } }";
    kit = MemdiTestKit.start(1, ConfigFactory.parseString(settings.formatted(respPort)));
    serve();
  }

  private void serve() throws Exception {
    url = HttpOf.url(kit.node(0));
    kit.node(0).serveResp();
  }

  @AfterAll
  void stop() {
    http.shutdownNow();
    kit.close();
  }

  @Test
  void revisionsGrowAndWatchesGetGapAfterNewStartInMemory() throws Exception {
    long before = write("default");
    String token = firstLine("keyspace=default", "id: ");
    CompletableFuture<Changes.Gap> gap = new CompletableFuture<>();
    try (MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + respPort);
        Watch _ = await(client.keyValues().watch(Bytes.EMPTY, _ -> {}, gap::complete))) {
      kit.kill(0);
      kit.restart(0);
      assertThat(write("default")).isGreaterThan(before);
      serve();

      assertThat(firstLine("from=" + token, "event: ")).isEqualTo("gap");
      assertThat(await(gap).from()).isEqualTo(before + 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"leader", "leaderless"})
  void revisionsGrowAndTokenGetsGapInKeyspaceThatIsCreatedAgain(String mode) throws Exception {
    succeed(new KeyspaceCommand.Create(), mode, "--mode", mode);
    String token = firstLine("keyspace=" + mode, "id: ");
    long before = write(mode);
    succeed(new KeyspaceCommand.Drop(), mode, "--yes");
    succeed(new KeyspaceCommand.Create(), mode, "--mode", mode);
    firstLine("keyspace=" + mode, "id: "); // a leaderless keyspace notes changes from now on

    assertThat(write(mode)).isGreaterThan(before);
    assertThat(firstLine("keyspace=" + mode + "&from=" + token, "event: ")).isEqualTo("gap");
  }

  @Test
  void revisionsContinueAboveBackupOfClusterWhoseClockWasAhead(@TempDir Path directory)
      throws Exception {
    long ahead = Revision.floorAt(System.currentTimeMillis()).index() + 1_000_000_000_000L;
    Path file = directory.resolve("backup");
    try (BackupWriter backup =
        BackupWriter.create(
            file, new Part.Header(List.of(new Part.Keyspace("locks", 2, new TreeMap<>())), 0))) {
      for (int shard = 0; shard < 2; shard++) {
        backup.beginShard(new Part.Shard(shard, shard == 0 ? ahead : 7, 0));
        backup.endShard();
      }
      backup.finish();
    }
    succeed(new KeyspaceCommand.Create(), "locks", "--shards", "3");

    Ended restore = Ended.run(new RestoreCommand(), "--to", url, file.toString());

    assertThat(restore.complaints()).isEmpty();
    long restored = write("locks");
    assertThat(restored).isGreaterThan(ahead);
    succeed(new KeyspaceCommand.Drop(), "locks", "--yes");
    succeed(new KeyspaceCommand.Create(), "locks", "--shards", "1");
    assertThat(write("locks")).isGreaterThan(restored);
  }

  private void succeed(Object command, String... arguments) {
    Stream<String> all = Stream.concat(Stream.of("--at", url), Stream.of(arguments));
    Ended ended = Ended.run(command, all.toArray(String[]::new));
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  private long write(String keyspace) throws Exception {
    KeyValues store = kit.node(0).keyspace(keyspace);
    return await(store.set(KEY, Bytes.EMPTY)).revision().index();
  }

  /** The value of that field where a watch over HTTP first has it. */
  private String firstLine(String query, String field) throws Exception {
    HttpRequest watch = HttpRequest.newBuilder(URI.create(url + "/watch?" + query)).build();
    try (Stream<String> lines = http.send(watch, BodyHandlers.ofLines()).body()) {
      return lines
          .limit(20)
          .filter(line -> line.startsWith(field))
          .findFirst()
          .orElseThrow()
          .substring(field.length());
    }
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, SECONDS);
  }
}
