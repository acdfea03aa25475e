package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.FixedAccess;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.testkit.MemdiTestKit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user has permissions on one leaderless keyspace, which operators create, copy, drop and
 * restore.
 */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class LimitedKeyspaceTest {
  private static final Map<String, String> ALICE =
      Map.of("MEMDI_USER", "alice", "MEMDI_SECRET", "s3cret");

  private final HttpClient http = HttpClient.newHttpClient();
  private String url = "";

  private void succeed(Object command, String... arguments) {
    Ended ended =
        Ended.run(
            command,
            Stream.concat(Stream.of("--at", url), Stream.of(arguments)).toArray(String[]::new));
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  private void create(String name) {
    succeed(
        Ended.with(ALICE, new KeyspaceCommand.Create()),
        name,
        "--mode=leaderless",
        "--merge=siblings");
  }

  /** What bob is answered. */
  private HttpResponse<String> ask(String method, String key, String keyspace) throws Exception {
    String bob = Base64.getEncoder().encodeToString("bob:b0b".getBytes(StandardCharsets.UTF_8));
    return http.send(
        HttpRequest.newBuilder(URI.create("%s/kv/%s?keyspace=%s".formatted(url, key, keyspace)))
            .header("Authorization", "Basic " + bob)
            .method(method, HttpRequest.BodyPublishers.ofString("2 apples"))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void permissionsAndBackupsOutliveTheKeyspace(@TempDir Path folder) throws Exception {
    try (MemdiTestKit cluster =
        MemdiTestKit.start(2, ConfigFactory.parseString("memdi.cluster.shards = 1"))) {
      url =
          HttpOf.url(
              cluster.node(0),
              new FixedAccess()
                  .with("alice", "s3cret", "status", "operate", "read", "write")
                  .with("bob", "b0b", "read,write carts/b:"));

      assertThat(ask("PUT", "b:1", "carts").body()).contains("there is no keyspace 'carts'");

      create("carts");
      create("notes");
      assertThat(ask("PUT", "b:1", "carts").statusCode()).isEqualTo(201);
      assertThat(ask("PUT", "a:1", "carts").body()).contains("bob may not write carts/a:1");
      assertThat(ask("PUT", "b:1", "notes").body()).contains("bob may not write notes/b:1");

      String file = folder.resolve("backup").toString();
      Ended backup = Ended.run(Ended.with(ALICE, new BackupCommand()), "--from", url, file);
      assertThat(backup.out()).as(backup.err()).contains("1 key of 1 shard and 32 partitions");
      succeed(Ended.with(ALICE, new KeyspaceCommand.Drop()), "carts", "--yes");
      assertThat(ask("GET", "b:1", "carts").body()).contains("there is no keyspace 'carts'");
      Ended refused = Ended.run(Ended.with(ALICE, new RestoreCommand()), "--to", url, file);
      assertThat(refused.err()).contains("has no keyspace carts: nothing was written");

      create("carts");
      assertThat(ask("GET", "b:1", "carts").statusCode()).isEqualTo(404);
      Ended restore = Ended.run(Ended.with(ALICE, new RestoreCommand()), "--to", url, file);
      assertThat(restore.code()).as(restore.err()).isZero();
      assertThat(ask("GET", "b:1", "carts").body()).isEqualTo("2 apples");
      assertThat(ask("GET", "a:1", "carts").statusCode()).isEqualTo(403);
    }
  }
}
