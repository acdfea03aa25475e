package dev.memdi.cli.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.admin.Site;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.migration.ImportWriter;
import dev.memdi.cli.migration.RemoteKeyspace;
import dev.memdi.command.KeyspaceState;
import dev.memdi.command.RandomState;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two sites, and the commands of docs/sites.md. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
@Timeout(600)
class StandbyTest {
  private static final String LIBRARY =
      "#!lua\tname=lib\nredis.register_function{function_name='f',callback=function()return\t%d\tend,flags={'no-writes'}}";

  @TempDir Path directory;

  private Path file(String name) {
    return directory.resolve(name);
  }

  private static void await(Site site, String command, String reply) {
    Await.value(command, () -> site.call(command.split("; ", -1)), it -> it.contains(reply));
  }

  private static void loadLibrary(Site site, int result) {
    try (RawRespClient client = site.client()) {
      assertThat(
              client.call(
                  "FUNCTION", "LOAD", "REPLACE", LIBRARY.replace("\t", " ").formatted(result)))
          .contains("lib");
    }
  }

  @Test
  void aPlannedMoveAndTheWayBackLoseNothing() throws IOException {
    try (Site near = new Site(1, "");
        Site far = new Site(1, "memdi.cluster.shards = 3")) {
      var worker = CompletableFuture.supplyAsync(() -> far.call("BLPOP jobs 0"));
      await(far, "INFO clients", "blocked_clients:1");
      try (var archiver = near.archive(file("near"), "1s");
          var standby = far.start(new StandbyCommand(), file("near"));
          RawRespClient client = near.client()) {
        var _ = RandomState.write(client, TestProfile.firstSeed(), 50, 1000);
        near.call("RPUSH jobs only-here", "SET first 1");
        await(far, "GET first", "1");
        assertThat(far.call("SET first 2")).startsWith("-READONLY this cluster is a standby");
        assertThat(far.call("BLPOP jobs 0")).startsWith("-READONLY");
        assertThat(worker.join()).startsWith("-READONLY");
        assertThat(far.succeed(new KeyspaceCommand(), "list")).contains("standby");
        assertThat(far.fail(new RestoreCommand(), file("near"), "--time=latest", "--into-existing"))
            .contains("is a standby");

        near.call("SET last write");
        KeyspaceState moved = near.state();
        near.succeed(new KeyspaceCommand(), "freeze", "default");
        assertThat(far.succeed(new StandbyCommand(), file("near"), "--promote"))
            .contains("with every write");

        moved.assertSameAs(far.state(), "after the move");
        assertThat(standby.awaitExit()).as(standby.output() + archiver.output()).isZero();
        assertThat(standby.output()).doesNotContain("fails", "warning");
      }
      assertThat(far.call("SET at far")).isEqualTo("+OK");
      assertThat(far.succeed(new StandbyCommand(), file("near"))).contains("is promoted");
      KeyspaceState grown = far.state();

      try (var _ = far.archive(file("far"), "1s")) {
        assertThat(near.fail(new StandbyCommand(), file("far"))).contains("--replace FILE");
        try (var standby =
            near.start(new StandbyCommand(), file("far"), "--replace", file("only-near"))) {
          standby.awaitOutput("has the 0 keys");
          far.succeed(new KeyspaceCommand(), "freeze", "default");
          near.succeed(new StandbyCommand(), file("far"), "--promote");
        }
      }
      grown.assertSameAs(near.state(), "after the way back");
    }
  }

  private static void closeMarkerAsAnInterruptedPromotion(Site site) throws IOException {
    NodeClient node = NodesOption.Nodes.anonymous(List.of(URI.create(site.urls()))).client();
    node.useAllDatabases();
    node.writeAsStandby(true);
    ImportWriter writer = Marker.writer(RemoteKeyspace.find(node, "default"));
    Marker.of(writer).promoted(true).write(writer);
  }

  @Test
  void aPlannedMoveTrustsNoPointOfAnEarlierFreeze() throws IOException {
    try (Site near = new Site(1, "");
        Site far = new Site(1, "")) {
      near.call("SET early 1");
      near.succeed(new KeyspaceCommand(), "freeze", "default");
      try (var _ = near.archive(file("near"), "1h");
          var _ = far.start(new StandbyCommand(), file("near"))) {
        await(far, "GET early", "1");
      }
      closeMarkerAsAnInterruptedPromotion(far);
      near.succeed(new KeyspaceCommand(), "thaw", "default");
      near.call("SET late 1");
      near.succeed(new KeyspaceCommand(), "freeze", "default");

      assertThat(far.fail(new StandbyCommand(), file("near"), "--promote"))
          .contains("while its archiver runs");
      try (var standby = far.start(new StandbyCommand(), file("near"))) {
        standby.awaitOutput("default: at the point");
        try (var _ = near.start(new ArchiveCommand(), file("near"), "--every", "1h")) {
          await(far, "GET late", "1"); // so the promotion needs a point without new writes
          assertThat(far.succeed(new StandbyCommand(), file("near"), "--promote"))
              .contains("with every write")
              .doesNotContain("so this command does");
        }
      }
    }
  }

  @Test
  void afterADisasterTheOldSiteSavesWhatOnlyItHas() {
    try (Site near = new Site(1, "");
        Site far = new Site(1, "")) {
      try (var _ = near.archive(file("near"), "1s")) {
        try (var _ = far.start(new StandbyCommand(), file("near"))) {
          near.call("MSET common 1 changed 1");
          await(far, "GET common", "1");
        }
        near.call("SET unfollowed 1");
        near.awaitArchived(file("near"));
      }
      near.call("MSET lost 1 changed 2");

      assertThat(far.fail(new StandbyCommand(), file("near"), "--promote"))
          .contains("--accept-loss");
      assertThat(far.call("SET x 1")).startsWith("-READONLY");
      assertThat(far.succeed(new StandbyCommand(), file("near"), "--promote", "--accept-loss"))
          .contains("later writes are lost");
      assertThat(far.call("EXISTS common changed unfollowed lost")).isEqualTo(":3");
      assertThat(far.call("SET new 1")).isEqualTo("+OK");

      try (var _ = far.archive(file("far"), "1s")) {
        assertThat(near.fail(new StandbyCommand(), file("far"), "--replace", file("saved")))
            .contains("freeze");
        assertThat(far.succeed(new StandbyCommand(), file("near"), "--replace", file("saved")))
            .contains("is promoted");
        near.succeed(new KeyspaceCommand(), "freeze", "default");
        try (var standby =
            near.start(new StandbyCommand(), file("far"), "--replace", file("saved"))) {
          standby.awaitOutput("default: at the point");
          assertThat(near.call("EXISTS lost")).isEqualTo(":0");
          assertThat(near.call("GET changed")).contains("1");
        }
        assertThat(far.succeed(new RestoreCommand(), file("saved"), "--only-missing"))
            .contains("2 keys of", "key 'changed'", "1 key was written");
        assertThat(far.call("EXISTS lost")).isEqualTo(":1");
      }
    }
  }

  @Test
  void functionsIndexesKeyspacesUsersAndSettingsFollow() throws IOException {
    int port = Ports.free();
    try (Site near = Site.onDisk(file("near-data"), "");
        Site far = Site.onDisk(file("far-data"), "")) {
      near.call(
          "ACL SETUSER boss on >secret role=admin",
          "ACL SETUSER till on >coins ~* +get",
          "ACL SETUSER default off");
      near.signIn("boss", "secret");
      near.succeed(new KeyspaceCommand(), "create", "carts", "--mode=leaderless");
      near.call("CLIENT KEYSPACE carts", "SET cart 1");
      loadLibrary(near, 1);
      try (var _ = near.archive(file("near"), "1s")) {
        assertThat(far.fail(new StandbyCommand(), file("near")))
            .contains("needs a password", "--open");
        far.call("ACL SETUSER follower on >own role=admin", "ACL SETUSER default off");
        far.signIn("follower", "own");
        try (var standby = far.start(new StandbyCommand(), file("near"), "--metrics", port)) {
          await(far, "FCALL_RO f 1 key", ":1");
          await(far, "AUTH till coins; ACL WHOAMI", "till");
          await(far, "CLIENT KEYSPACE carts; GET cart", "1");

          loadLibrary(near, 2);
          near.succeed(new KeyspaceCommand(), "create", "cache");
          near.call(
              "ACL DELUSER till",
              "CONFIG SET notify-keyspace-events Ex",
              "CONFIG SET maxmemory 100mb",
              "FT.CREATE books ON HASH SCHEMA title TEXT",
              "HSET book title emma",
              "CLIENT KEYSPACE cache",
              "SET page 1");

          await(far, "FCALL_RO f 1 key", ":2");
          await(far, "FT.SEARCH books emma", "book");
          await(far, "CLIENT KEYSPACE cache; GET page", "1");
          await(far, "AUTH till coins", "WRONGPASS");
          await(far, "CONFIG GET notify-keyspace-events", "xE");
          try (InputStream in =
              URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                .containsPattern("memdi_standby_lag_seconds\\{keyspace=\"default\"} \\d");
          }

          near.succeed(new KeyspaceCommand(), "drop", "cache", "--yes");
          standby.awaitOutput("followed: the drop of keyspace cache");
          far.succeed(new StandbyCommand(), file("near"), "--promote", "--accept-loss");
          assertThat(far.call("CONFIG GET maxmemory")).contains("104857600");
        }
      }
    }
  }
}
