package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Database;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redis' databases in backups, over HTTP, and where there is only database 0. */
@Tag("cluster")
@Tag("long")
class DatabaseBackupTest {
  @Test
  void aBackupCarriesAllDatabasesToOtherShards(@TempDir Path directory) throws Exception {
    String file = directory.resolve("backup").toString();
    try (RespNode source = RespNode.start(1, "memdi.cluster.shards = 3");
        RawRespClient client = source.raw(0)) {
      for (String database : new String[] {"1", "15"}) {
        client.call("SELECT", database);
        for (int i = 0; i < 20; i++) {
          client.call("SET", "key" + i, database);
        }
        client.call("RPUSH", "k".repeat(1024), "in", database);
        assertThat(client.call("SET", "k".repeat(1025), "v")).contains("the key of 1025 bytes");
      }
      Ended backup =
          Ended.run(new BackupCommand(), "--from", HttpOf.url(source.cluster().node(0)), file);
      assertThat(backup.code()).as(backup.err()).isZero();
    }
    try (RespNode target = RespNode.start(1, "memdi.cluster.shards = 5");
        RawRespClient client = target.raw(0)) {
      String url = HttpOf.url(target.cluster().node(0));
      // the time that the shard keeps for its scripts leaves the keyspace empty
      assertThat(client.call("EVAL", "return #redis.call('time')", "1", "k")).isEqualTo(":2");
      assertThat(client.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
      Ended restore = Ended.run(new RestoreCommand(), "--to", url, file);
      assertThat(restore.code()).as(restore.err()).isZero();
      assertThat(client.call("DBSIZE")).isEqualTo(":0");
      for (String database : new String[] {"1", "15"}) {
        client.call("SELECT", database);
        assertThat(client.call("DBSIZE")).isEqualTo(":21");
        assertThat(client.call("GET", "key7")).isEqualTo(database);
        assertThat(client.call("LINDEX", "k".repeat(1024), "1")).isEqualTo(database);
      }
      assertThat(Ended.run(new RestoreCommand(), "--to", url, file).err())
          .contains("has 42 keys already");

      String key =
          "/kv/" + HexFormat.of().withPrefix("%").formatHex(Database.prefix(15).array()) + "key7";
      assertThat(get(url + key, "Accept", "*/*")).contains("reserved for another database");
      assertThat(get(url + key, "Memdi-Databases", "all")).isEqualTo("15");
      assertThat(get(url + "/kv?show=all", "Accept", "*/*")).contains("\"entries\":[]");
    }
  }

  @Test
  void restoreIgnoresCachedScriptsButNotFunctions(@TempDir Path directory) throws Exception {
    String file = directory.resolve("backup").toString();
    try (RespNode node = RespNode.start(1, "memdi.cluster.shards = 3");
        RawRespClient client = node.raw(0)) {
      String url = HttpOf.url(node.cluster().node(0));
      client.call("EVAL", "return redis.call('set', KEYS[1], 'saved')", "1", "k");
      String sha = client.call("SCRIPT", "LOAD", "return 7");
      assertThat(Ended.run(new BackupCommand(), "--from", url, file).code()).isZero();

      client.call("FLUSHALL");
      Ended restore = Ended.run(new RestoreCommand(), "--to", url, file);
      assertThat(restore.code()).as(restore.err()).isZero();
      assertThat(client.call("GET", "k")).isEqualTo("saved");
      assertThat(client.call("EVALSHA", sha, "0")).isEqualTo(":7");
      assertThat(Ended.run(new RestoreCommand(), "--to", url, file).err())
          .contains("has 1 key already");

      client.call(
          "FUNCTION",
          "LOAD",
          "#!lua name=l\nredis.register_function('f', function() return 1 end)");
      assertThat(client.call("FCALL", "f", "1", "k")).isEqualTo(":1");
      client.call("FLUSHALL");
      assertThat(Ended.run(new RestoreCommand(), "--to", url, file).err())
          .contains("nothing was written", "FUNCTION FLUSH");
      client.call("FUNCTION", "FLUSH");
      assertThat(Ended.run(new RestoreCommand(), "--to", url, file).code()).isZero();
    }
  }

  private static String get(String url, String header, String value) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request = HttpRequest.newBuilder(URI.create(url)).header(header, value).build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void aLeaderlessKeyspaceHasOnlyDatabaseZero() {
    try (RespNode node =
            RespNode.start(
                1, "memdi.keyspaces = [{ name = default }, { name = free, mode = leaderless }]");
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("SELECT", "1")).isEqualTo("+OK");
      assertThat(client.call("CLIENT", "KEYSPACE", "free")).contains("only database 0");
      assertThat(client.call("SELECT", "0")).isEqualTo("+OK");
      assertThat(client.call("CLIENT", "KEYSPACE", "free")).isEqualTo("+OK");
      assertThat(client.call("MOVE", "k", "1")).startsWith("-NEEDLEADER");
      assertThat(client.call("SELECT", "1")).startsWith("-NEEDLEADER");
      assertThat(client.call("SET", "k", "1")).contains("SELECT has failed");
    }
  }

  @Test
  void aRedirectingNodeAnswersAsRedisCluster() {
    try (RespNode node = RespNode.startRedirecting(1);
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("SELECT", "0")).isEqualTo("+OK");
      assertThat(client.call("SELECT", "1"))
          .isEqualTo("-ERR SELECT is not allowed in cluster mode");
      assertThat(client.call("MOVE", "k", "1"))
          .isEqualTo("-ERR MOVE is not allowed in cluster mode");
      assertThat(client.call("COPY", "k", "k", "DB", "1"))
          .isEqualTo("-ERR Copying to another database is not allowed in cluster mode");
    }
  }
}
