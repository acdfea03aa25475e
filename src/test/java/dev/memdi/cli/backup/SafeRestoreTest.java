package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.Site;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.cli.salvage.SalvageCommand;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.storage.StoppedNodes;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a restore does without any option. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
@Timeout(300)
class SafeRestoreTest {
  @TempDir Path directory;

  private Site site(String name) {
    return Site.onDisk(directory.resolve(name), "");
  }

  private void setUpShop(Site shop) {
    shop.call(
        "SET order 1",
        "CONFIG SET notify-keyspace-events Ex",
        "CONFIG SET maxmemory 100mb",
        "ACL SETUSER boss on >secret role=admin",
        "ACL SETUSER till on >coins ~order* +get",
        "ACL SETUSER backup on >tape role=operator",
        "ACL SETUSER default off");
    shop.signIn("boss", "secret");
  }

  private static void assertIsShop(Site site) {
    assertThat(site.call("GET order")).startsWith("-NOAUTH");
    assertThat(site.call("AUTH till coins", "GET order")).contains("1");
    site.signIn("boss", "secret");
    assertThat(site.call("CONFIG GET notify-keyspace-events")).contains("xE");
    assertThat(site.call("CONFIG GET maxmemory")).contains("104857600");
    assertThat(site.call("ACL USERS")).doesNotContain("memdi-restore");
  }

  @Test
  void backupsArchivesAndSalvageBringUsersSettingsAndQuotas() throws IOException {
    Path backup = directory.resolve("backup");
    Path archive = directory.resolve("archive");
    Path salvaged = directory.resolve("salvaged");
    try (Site shop = site("shop")) {
      setUpShop(shop);
      shop.succeed(new BackupCommand(), backup);
      shop.archive(archive, "1s").close();
      Await.that("the node has stored its catalog", () -> hasCatalog(directory.resolve("shop")));
    }
    try (Stream<Path> files = Files.walk(directory.resolve("shop"))) {
      Path data =
          files
              .filter(it -> it.endsWith("memdi.properties"))
              .findAny()
              .orElseThrow()
              .resolveSibling("");
      var salvage = new SalvageCommand(StoppedNodes.opener(NodeEngines::open));
      assertThat(Ended.run(salvage, data.toString(), salvaged.toString()).code()).isZero();
    }
    List<List<Object>> sources =
        List.of(List.of(backup), List.of(archive, "--time=latest"), List.of(salvaged));
    for (List<Object> source : sources) {
      try (Site fresh = site("new-" + sources.indexOf(source))) {
        assertThat(fresh.succeed(new RestoreCommand(), source.toArray()))
            .contains("restored: user till", "restored: quota of default");
        assertIsShop(fresh);
      }
    }
  }

  private static boolean hasCatalog(Path data) {
    try (Stream<Path> files = Files.walk(data)) {
      var catalog = files.filter(it -> it.endsWith("catalog") && Files.isRegularFile(it)).findAny();
      return catalog.isPresent()
          && Files.readString(catalog.get(), StandardCharsets.ISO_8859_1).contains("backup");
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }

  @Test
  void aDamagedSetupIsReportedAndKeepsTheKeysClosed() throws IOException {
    Path archive = directory.resolve("archive");
    try (Site shop = new Site(1, "")) {
      shop.call("SET order 1");
      shop.archive(archive, "1s").close();
      shop.call("FLUSHALL");
      try (Stream<Path> setups = Files.list(archive.resolve("default/setup"))) {
        Files.writeString(setups.findAny().orElseThrow(), "rubbish", StandardOpenOption.WRITE);
      }

      Ended verified = shop.run(new ArchiveCommand(), "--verify", archive);
      assertThat(verified.code()).isOne();
      assertThat(verified.out() + verified.err()).contains("default/setup/");
      assertThat(shop.fail(new RestoreCommand(), archive, "--time=latest")).contains("--open");
      assertThat(shop.succeed(new RestoreCommand(), archive, "--time=latest", "--open"))
          .contains("Users and settings are left out", "1 key was written");
    }
  }

  @Test
  void aKeyThatIsTooLargeStopsNoOther() {
    Path backup = directory.resolve("backup");
    try (Site shop = new Site(1, "")) {
      shop.call("SET " + "k".repeat(900) + " 1", "SET small 1");
      IntStream.range(0, 6).forEach(_ -> shop.call("RPUSH list " + "e".repeat(500_000)));
      shop.succeed(new BackupCommand(), backup);
    }
    String limits = "memdi.limits { key = 500B, value = 600kB, message = 2MiB }";
    for (String option : List.of("--only-missing", "--into-existing")) {
      try (Site other = new Site(1, limits)) {
        other.call("SET own 1");
        assertThat(other.fail(new RestoreCommand(), backup, option))
            .contains("kkk", "was not restored", "The others are named above");
        assertThat(other.call("EXISTS own small")).isEqualTo(":2");
      }
    }
  }

  @Test
  void closedKeysNeedTheirUsersOrTheOptionAndAUsedClusterKeepsItsSetup() {
    Path ofAdmin = directory.resolve("of-admin");
    Path ofOperator = directory.resolve("of-operator");
    try (Site shop = site("shop");
        Site other = site("other")) {
      setUpShop(shop);
      shop.succeed(new BackupCommand(), ofAdmin);
      shop.call("ACL DELUSER till", "FLUSHALL");

      assertThat(shop.succeed(new RestoreCommand(), ofAdmin)).contains("left out: user till");
      assertThat(shop.call("ACL USERS")).doesNotContain("till");

      shop.signIn("backup", "tape");
      assertThat(shop.succeed(new BackupCommand(), ofOperator)).contains("has no users");
      assertThat(other.succeed(new RestoreCommand(), "--check", ofOperator))
          .doesNotContain("  user ");
      assertThat(other.fail(new RestoreCommand(), ofOperator))
          .contains("nothing was written", "--open");
      assertThat(other.call("DBSIZE")).isEqualTo(":0");

      other.call("SET own key");
      assertThat(other.fail(new RestoreCommand(), ofAdmin, "--into-existing")).contains("--open");
      assertThat(other.succeed(new RestoreCommand(), ofAdmin, "--into-existing", "--open"))
          .contains("left out: user boss", "left out: setting", "left out: quota of default");
      assertThat(other.call("CONFIG GET notify-keyspace-events")).doesNotContain("xE");
      assertThat(other.call("GET order")).contains("1");
    }
  }

  @Test
  void expiredTokensStayExpiredAndOverwrittenKeysAreCounted() {
    Path backup = directory.resolve("backup");
    try (Site shop = new Site(1, "")) {
      shop.call(
          "MSET a 1 b 1",
          "RPUSH jobs a",
          "HSET h kept 1 code 2",
          "HPEXPIRE h 3000 FIELDS 1 code",
          "SET token ada PX 3000");
      shop.succeed(new BackupCommand(), backup);
      Await.value("the token expires", () -> shop.call("EXISTS token"), ":0"::equals);
      shop.call("FLUSHALL", "RPUSH jobs b", "MSET a 2 new 2");

      assertThat(shop.succeed(new RestoreCommand(), backup, "--into-existing"))
          .contains("overwriting 2 keys", "1 key expired", "4 keys were written");
      assertThat(shop.call("EXISTS token")).isEqualTo(":0");
      assertThat(shop.call("HEXISTS h code")).isEqualTo(":0");

      assertThat(shop.succeed(new RestoreCommand(), backup, "--into-existing", "--restart-ttls"))
          .contains("5 keys were written");
    }
  }

  @Test
  void keysThatDoNotFitAreRefusedBeforeTheFirstWrite() {
    Path backup = directory.resolve("backup");
    try (Site shop = new Site(1, "memdi.limits.memory = 16MiB")) {
      try (RawRespClient client = shop.client()) {
        IntStream.range(0, 1000).forEach(n -> client.call("SET", "key" + n, "x".repeat(10_000)));
      }
      shop.succeed(new BackupCommand(), backup);

      assertThat(
              shop.fail(
                  new RestoreCommand(),
                  backup,
                  "--keyspace=default",
                  "--as=old",
                  "--create-keyspaces"))
          .contains("of memory", "nothing was written", "--match");
      assertThat(shop.call("CLIENT KEYSPACE old")).startsWith("-");
      assertThat(shop.succeed(new RestoreCommand(), backup, "--into-existing"))
          .contains("overwriting 1000 keys");

      shop.call("FLUSHALL", "CONFIG SET maxmemory 5mb");
      assertThat(shop.fail(new RestoreCommand(), backup)).contains("quota of keyspace default");
      assertThat(shop.call("DBSIZE")).isEqualTo(":0");
      assertThat(shop.succeed(new RestoreCommand(), backup, "--match=key1*"))
          .contains("111 keys were written");

      shop.call("CONFIG SET maxmemory 2mb");
      assertThat(shop.fail(new RestoreCommand(), backup, "--match=key2*"))
          .as("they fit only without the keys that are there")
          .contains("quota of keyspace default", "nothing was written");
      assertThat(shop.call("DBSIZE")).isEqualTo(":111");
    }
  }

  @Test
  void aPipeLeavesNoPlainCopyOnDisk() throws IOException {
    Path scratch = Files.createDirectory(directory.resolve("scratch"));
    List<String> onDisk = new ArrayList<>();
    var piped =
        new ByteArrayOutputStream() {
          @Override
          public void flush() throws IOException {
            try (Stream<Path> files = Files.walk(scratch)) {
              for (Path file : files.filter(Files::isRegularFile).toList()) {
                onDisk.add(Files.readString(file, StandardCharsets.ISO_8859_1));
              }
            }
          }
        };
    try (Site shop = new Site(1, "")) {
      shop.call("SET card 4929-1846-3075-2210");
      var streams = new StandardStreams(Optional.empty(), new PrintStream(piped), () -> false);
      var command = Ended.with(Map.of("TMPDIR", scratch.toString()), streams, new BackupCommand());
      assertThat(Ended.run(command, "--at", shop.urls(), "-").code()).isZero();
    }

    assertThat(piped.toString(StandardCharsets.ISO_8859_1)).contains("4929-1846-3075-2210");
    assertThat(onDisk)
        .isNotEmpty()
        .noneMatch(it -> it.contains("4929-1846") || it.contains("memdi-backup"));
    assertThat(
            BackupReader.read(
                    Files.write(directory.resolve("backup"), piped.toByteArray()), (_, _, _) -> {})
                .keys())
        .isOne();
  }
}
