package dev.memdi.cli.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Secrets;
import dev.memdi.api.Bytes;
import dev.memdi.cli.server.ConfigFile;
import dev.memdi.config.RedisConfText;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.StandardCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the files of Redis, and translates them, without a server. */
class RedisSettingsTest {
  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    return Files.writeString(directory.resolve(name), text);
  }

  private static SettingsPlan plan(Path file) throws IOException {
    return new SettingsPlan(
        RedisConfReader.read(file, Optional.empty()), "default", StandardCommands.table().ruled());
  }

  private SettingsPlan plan(String text) throws IOException {
    return plan(write("redis.conf", text));
  }

  private static String report(SettingsPlan plan) {
    return String.join("\n", SettingsReport.lines(plan));
  }

  static String hash(String password) {
    return HexFormat.of().formatHex(Secrets.sha256(Bytes.utf8(password)).array());
  }

  private static Settings load(SettingsPlan plan) {
    return Settings.from(ConfigFactory.load(ConfigFactory.parseString(plan.configFile())));
  }

  @Test
  void settingsBecomeCommandsAndAFileThatLoads() throws IOException {
    SettingsPlan plan =
        plan(
            """
            bind 10.0.0.7 -::1
            port 6400
            MaxMemory 1g
            maxmemory 1GB
            timeout 30
            tcp-keepalive 300
            notify-keyspace-events "E$x"
            slowlog-max-len 99999
            appendonly yes
            appendfsync always
            requirepass s3cret
            masterauth s3cret
            slaveof 10.0.0.1 6379
            hash-max-ziplist-entries 64
            client-output-buffer-limit replica 256mb 64mb 60
            loadmodule /opt/redistimeseries.so s3cret
            some-vendor-token s3cret
            """);

    assertThat(report(plan))
        .contains(
            "memdi keyspace quota default --bytes 1073741824",
            "memdi set memdi.node.resp.idle-timeout 30s",
            "memdi set memdi.node.resp.notify-keyspace-events '$xE'",
            "slowlog-max-len 99999 is left out",
            "default on ~* &* +@all (1 password)",
            "memdi.cluster.durability = sync",
            "module redistimeseries.so",
            "masterauth, replicaof: memdi replicates",
            "hash-max-listpack-entries: tuning",
            "some-vendor-token")
        .doesNotContain("s3cret", hash("s3cret"), "keepalive", "client-output");
    assertThat(load(plan).node().resp().port()).isEqualTo(6400);
    assertThat(load(plan).node().resp().host()).isEqualTo("10.0.0.7");
  }

  @Test
  void portIsNoMoreOpenThanInRedis() throws IOException {
    for (String text : List.of("bind 0.0.0.0", "requirepass a\nport 0\ntls-port 6380")) {
      assertThat(load(plan(text)).node().resp().host()).isEqualTo("127.0.0.1");
    }
    SettingsPlan open = plan("protected-mode no");
    assertThat(load(open).node().resp().host()).isEqualTo("0.0.0.0");
    assertThat(load(open).access().anonymous()).isEqualTo("admin");
    assertThat(report(open)).contains("need no password", "--requirepass");
  }

  @Test
  void redisWithoutAPortOrWithUnknownUsersOpensNoPort() throws IOException {
    SettingsPlan socketOnly = plan("port 0\nunixsocket /run/r.sock\nprotected-mode no");
    assertThat(load(socketOnly).node().resp().host()).isEqualTo("127.0.0.1");

    RedisSetup setup = plan("protected-mode no").setup;
    setup.users.clear(); // as if ACL LIST was refused
    assertThat(load(new SettingsPlan(setup, "default", List.of())).node().resp().host())
        .isEqualTo("127.0.0.1");
  }

  @Test
  void passwordOfACacheOutlastsARestart() throws IOException {
    assertThat(plan("save ''\nrequirepass a").configFile())
        .contains("durability = async", "on-majority-loss = continue", "memdi.node.data");
    assertThat(report(plan("save ''\nmaxmemory 1gb")))
        .contains("durability = memory", "forgets", "memdi.limits.memory");
  }

  @Test
  void reportTellsIfNoUserCanTakeBackups() throws IOException {
    assertThat(report(plan("rename-command FLUSHALL ''"))).contains("take backups");
    assertThat(report(plan("requirepass a"))).doesNotContain("take backups");
  }

  /** Otherwise {@code --apply} takes the user from the file for another one than the server's. */
  @Test
  void userIsTheSameAsAclListShowsIt() throws IOException {
    assertThat(plan("user a on >x resetchannels -@all +get").users.getFirst().rules().rules())
        .isEqualTo(plan("user a on >x +get").users.getFirst().rules().rules());
  }

  @Test
  void byteOrderMarkAndLineEndsDoNotMatter() throws IOException {
    String text = "# é\r\n\tmaxclients\t77 \r\nrequirepass \"p\\x41 é\\n\"";
    for (byte[] bytes :
        List.of(("\uFEFF" + text).getBytes(UTF_8), text.replace("\r\n", "\r").getBytes(UTF_8))) {
      Path file = Files.write(directory.resolve("redis.conf"), bytes);
      assertThat(plan(file).live).extracting(it -> it.value()).containsExactly("77", "off");
      assertThat(plan(file).users.getFirst().rules().hashes()).containsExactly(hash("pA é\n"));
      assertThatThrownBy(() -> ConfigFile.read(file)).hasMessageContaining("import --settings");
    }
  }

  @Test
  void otherEncodingsAreRefused() throws IOException {
    for (var other : List.of(ISO_8859_1, UTF_16, UTF_16LE)) {
      Path file = Files.writeString(directory.resolve("a.acl"), "user a on >é", other);
      assertThatThrownBy(() -> plan(file)).hasMessageContaining(file + " is not UTF-8 text");
    }
  }

  @Test
  void copiesOfIncludedFilesAreFoundBesideTheFirst() throws IOException {
    write("conf.d/2.conf", "maxclients 2");
    write("conf.d/1.conf", "maxclients 1\ntimeout 1");
    write("users.acl", "user a on >\"quoted\" +get");
    String absent = directory.resolve("absent").toString();

    SettingsPlan plan =
        plan("include %s/conf.d/*.conf\naclfile %s/users.acl".formatted(absent, absent));

    assertThat(plan.live).extracting(it -> it.value()).containsExactly("2", "1s", "off");
    assertThat(plan.users.getFirst().rules().hashes()).containsExactly(hash("\"quoted\""));
  }

  @Test
  void errorsNameTheLineAndQuoteNoPassword() {
    Stream.of(
            "requirepass \"s3cret",
            "requirepass 's3cret'x",
            "requirepass my s3cret",
            "requirepass = s3cret",
            "s3cret",
            "include redis.conf",
            "include absent.conf",
            "user a >s3cret")
        .forEach(line ->
            assertThatThrownBy(() -> plan("user a on\n" + line))
                .isInstanceOf(ImportException.class)
                .hasMessageContaining("redis.conf, line ")
                .hasMessageNotContaining("s3cret"));
    assertThatThrownBy(() -> plan("port\u00a01")).hasMessageContaining("no-break space");
    assertThatThrownBy(() -> plan("include absent/redis.conf"))
        .hasMessageContaining("there is no file absent/redis.conf");
    assertThatThrownBy(() -> plan("aclfile absent.acl")).hasMessageContaining("--acl-file");
  }

  @Test
  void doubtfulPasswordsGetAWarning() throws IOException {
    assertThat(report(plan("requirepass ${PASSWORD}"))).contains("variable of a template");
    write("users.acl", "user a on nopass");
    assertThat(report(plan("requirepass a\naclfile users.acl")))
        .contains("Redis may ignore requirepass", "default on ~* &* +@all (1 password)");
  }

  @Test
  void rulesThatMemdiLacksNeverWidenAUser() throws IOException {
    SettingsPlan plan =
        plan(
            """
            rename-command FLUSHALL s3cret
            user a on >x >y <x %R~r:* &news +@read -keys +select|0 (~b:* +set) -ts.add
            user b on nopass +@all reset on >y +select -select|1
            user c on >y role=boss
            user d on >y ~* +@all db=1
            user e on >y ~* +@all s3cret
            user f on >y ~* +@all (+get -set
            """);

    assertThat(plan.users)
        .extracting(it -> it.name() + " " + it.text())
        .containsExactly(
            "a on %R~r:* &news +@read -keys -flushall (1 password)",
            "b on -select -flushall (1 password)",
            "c off -flushall (1 password)",
            "d off ~* +@all -flushall (1 password)",
            "e off ~* +@all -flushall (1 password)",
            "f off ~* +@all -flushall (1 password)",
            "default on nopass ~* &* +@all -flushall");
    assertThat(report(plan))
        .contains("+select|0 is left out", "(~b:* +set) is left out", "its rule 5", "-ts.add")
        .doesNotContain("s3cret");
  }

  @Test
  void usersOfASentinelGetNoKeys() throws IOException {
    SettingsPlan plan =
        plan(
            """
            sentinel monitor shop 10.0.0.1 6379 2
            sentinel auth-pass shop s3cret
            user default on >s3cret ~* &* +@all
            """);

    assertThat(plan.users).isEmpty();
    assertThat(report(plan))
        .contains("names = [\"shop\"]", "port = 26379", "sign-in = on")
        .doesNotContain("s3cret");
    assertThat(load(plan).node().resp().enabled()).isTrue();
  }

  @Test
  void announcedAddressOfASentinelNeedsAttention() throws IOException {
    SettingsPlan plan =
        plan(
            """
            sentinel monitor shop 10.0.0.1 6379 2
            sentinel announce-ip 203.0.113.5
            sentinel announce-port 27000
            sentinel known-slave shop 10.0.0.2 6379
            """);

    assertThat(plan.attention)
        .contains(
            "sentinel announce-ip 203.0.113.5: give each node its own memdi.node.sentinel.advertise",
            "sentinel announce-port 27000: give each node its own memdi.node.sentinel.advertise")
        .anyMatch(line -> line.contains("memdi.node.resp-replica"));
    assertThat(plan.needless).isEmpty();
  }

  @Test
  void onlyASingleRedisTurnsTheClusterCommandsOff() throws IOException {
    SettingsPlan single = plan("port 6400");
    assertThat(report(single)).contains("memdi set memdi.node.resp.cluster-commands off");
    assertThat(load(single).node().resp().clusterCommands()).isFalse();
    assertThat(single.matters()).as("for an import of keys").isFalse();
    for (String other : List.of("cluster-enabled yes", "sentinel monitor shop 10.0.0.1 6379 2")) {
      assertThat(report(plan(other))).doesNotContain("cluster-commands");
    }
    assertThat(report(plan(write("users.acl", "user a on >x")))).doesNotContain("cluster-commands");
  }

  @Test
  void filesOfRedisAreToldFromThoseOfMemdi() throws IOException {
    assertThat(List.of("requirepass a=b", "user app on ~app:x", "bind ::1", "include /a/b.conf"))
        .allMatch(RedisConfText::matches);
    assertThat(
            List.of(
                "", "port = 1", "include \"a.conf\"", "include file(\"a\")", "memdi {\nport 1\n}"))
        .noneMatch(RedisConfText::matches);
    assertThat(RedisConfText.matches("memdi\n{\nlog # less\n{ level = WARN }\n}")).isFalse();
    try (Stream<Path> shipped = Files.list(Path.of("conf"))) {
      for (Path file : shipped.filter(it -> it.toString().endsWith(".conf")).toList()) {
        assertThat(RedisConfText.isIn(file)).as("%s", file).isFalse();
      }
    }
    assertThatThrownBy(() -> plan(Path.of("conf/redis.conf"))).hasMessageContaining("of memdi");
  }
}
