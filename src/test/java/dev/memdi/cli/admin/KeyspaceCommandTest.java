package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator creates, limits, copies and drops keyspaces of two nodes. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class KeyspaceCommandTest {
  private static final Key KEY = Key.utf8("k");

  private MemdiTestKit cluster;
  private String url = "";

  @BeforeAll
  void start() throws Exception {
    cluster =
        MemdiTestKit.start(
            2,
            ConfigFactory.parseString(
                SharedClusters.STEADY
                    + """
                    memdi.cluster.shards = 1
                    memdi.keyspaces = [ { name = default }, { name = presence, mode = leaderless } ]
                    """));
    set(cluster.node(0).keyspace("presence"), "hello");
    url = HttpOf.url(cluster.node(0));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Ended run(Object command, String... arguments) {
    return Ended.run(
        command,
        Stream.concat(Stream.of("--at", url), Stream.of(arguments)).toArray(String[]::new));
  }

  private String outputOf(Object command, String... arguments) {
    Ended ended = run(command, arguments);
    assertThat(ended.err()).isEmpty();
    assertThat(ended.code()).isZero();
    return ended.out();
  }

  private void create(String... arguments) {
    assertThat(outputOf(new KeyspaceCommand.Create(), arguments))
        .isEqualTo("keyspace %s is created\n".formatted(arguments[0]));
  }

  private void assertQuota(String name, String expected) {
    assertThat(outputOf(new KeyspaceCommand.Limit(), name))
        .isEqualTo("keyspace %s has %s\n".formatted(name, expected));
  }

  private void drop(String name) {
    assertThat(outputOf(new KeyspaceCommand.Drop(), name, "--yes"))
        .isEqualTo("keyspace %s is dropped\n".formatted(name));
  }

  @Test
  void keyspaceIsCreatedWithoutRedelivery() {
    create("queues", "--shards", "1", "--no-redeliver");

    Await.value(
        "the cluster has the setting",
        () ->
            cluster.node(1).clusterAdministration().settings().toCompletableFuture().join().stream()
                .map(setting -> setting.key() + " " + setting.value())
                .toList(),
        settings -> settings.contains("memdi.keyspaces.queues.redeliver off"));
    drop("queues");
  }

  @Test
  void keyspaceIsCreatedWithAnEvictionPolicy() {
    create("pages", "--shards", "1", "--eviction", "volatile-lfu");
    Await.value(
        "the cluster has the policy",
        () ->
            cluster.node(1).clusterAdministration().settings().toCompletableFuture().join().stream()
                .map(setting -> setting.key() + " " + setting.value())
                .toList(),
        settings -> settings.contains("memdi.keyspaces.pages.eviction volatile-lfu"));
    assertThat(
            outputOf(
                new KeyspaceCommand.Create(), "pages", "--shards=1", "--eviction=volatile-lfu"))
        .contains("exists already");
    drop("pages");
  }

  @Test
  void creationDoesNotTurnAnExistingKeyspaceIntoACache() {
    create("bills", "--shards", "1");
    Ended again =
        run(new KeyspaceCommand.Create(), "bills", "--shards=1", "--eviction=allkeys-lru");
    drop("bills");
    assertThat(again.err()).contains("keyspace bills exists already with the policy noeviction");
  }

  @Test
  void listShowsCreatedKeyspacesAndQuotas() throws Exception {
    create("carts", "--shards", "2", "--ack", "leader", "--read", "local", "--bytes", "1MiB");
    Await.until(
        "the sizes, which leaders report",
        () -> {
          String list = outputOf(new KeyspaceCommand.ListAll());
          return Await.unless(list.matches("(?s).*carts .* 0     0 B\n.*"), list);
        });
    assertThat(outputOf(new KeyspaceCommand.ListAll()))
        .isEqualTo(
            """
            KEYSPACE  MODE        SHARDS  REPLICAS  DURABILITY  ENGINE  ACK     READ          MERGE  QUOTA    EVICTION  REDELIVER  STATE  KEYS  SIZE
            default   leader      1       -         memory      memory  quorum  linearizable  -      -        -         on         -      0     0 B
            carts     leader      2       -         memory      memory  leader  local         -      1.0 MiB  -         on         -      0     0 B
            presence  leaderless  -       -         memory      memory  quorum  one           last   -        -         -          -      1     6 B
            """);

    assertThat(
            outputOf(
                new KeyspaceCommand.Limit(), "carts", "--keys", "9", "--writes-per-second", "5"))
        .isEqualTo("keyspace carts has a quota of 9 keys, 5 writes per second\n");
    assertQuota("carts", "a quota of 9 keys, 5 writes/s");
    String limits = "keyspace carts has a quota of 9 keys, 5 writes/s\n";
    assertThat(outputOf(new KeyspaceCommand.Limit(), "carts"))
        .as("it is only shown")
        .isEqualTo(limits);

    assertThat(outputOf(new KeyspaceCommand.Limit(), "carts", "--none"))
        .isEqualTo("keyspace carts has no quota\n");
    assertQuota("carts", "no quota");
    drop("carts");
  }

  @Test
  void aLeaderlessKeyspaceHasSettingsOfItsOwn() {
    create("notes", "--mode", "leaderless", "--copies", "2", "--merge", "siblings", "--ack", "one");
    assertThat(outputOf(new KeyspaceCommand.ListAll()))
        .containsPattern(
            "notes +leaderless +- +2 +memory +memory +one +one +siblings +- +- +- +- +0 +0 B\n");
    assertThat(
            outputOf(
                new KeyspaceCommand.Create(),
                "notes",
                "--mode=leaderless",
                "--copies=2",
                "--merge=siblings",
                "--ack=one"))
        .isEqualTo("keyspace notes exists already\n");
    drop("notes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--mode=leaderless --ack=leader  | ack = \"leader\": needs a leader: use one, quorum or all",
        "--mode=leaderless --ack=disk    | ack = \"disk\": needs durability = async or sync",
        "--mode=leaderless --copies=0    | copies = \"0\": must be at least 1",
        "--mode=leaderless --copies=some | copies: expected a whole number, got \"some\"",
        "--mode=leaderless --copies=     | copies: expected a whole number, got \"\"",
        "--mode=leaderless --merge=x     | merge: expected last or siblings, got \"x\"",
        "--mode=leaderless --durability=sync | keyspace wrong can only be in memory",
        "--mode=leaderless --durability=sync --copies=2 | keyspace wrong can only be in memory",
        "--mode=                         | mode: '' is not one of leader, leaderless",
        "--mode=leaderless --blind=refuse | blind = \"refuse\": needs merge = siblings",
        "--mode=leaderless --shards=2    | shards: a leaderless keyspace does not have this setting",
        "--mode=leaderless --keys=2      | keys: a leaderless keyspace has no quota",
        "--mode=none                     | mode: 'none' is not one of leader, leaderless",
        "--merge=last                    | merge: needs mode=leaderless",
        "--ack=one                       | ack: 'one' needs mode=leaderless",
      })
  void aWrongCombinationIsRefused(String options, String why) {
    Ended ended =
        run(
            new KeyspaceCommand.Create(),
            Stream.concat(Stream.of("wrong"), Stream.of(options.split(" ")))
                .toArray(String[]::new));
    assertThat(ended.code()).isNotZero();
    assertThat(ended.err()).contains(why);
    assertThat(outputOf(new KeyspaceCommand.ListAll())).doesNotContain("wrong");
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "presence"})
  void aNameOfTheConfigurationIsTaken(String name) {
    assertThat(run(new KeyspaceCommand.Create(), name, "--mode=leaderless").err())
        .isEqualTo("memdi: keyspace %s is in memdi.keyspaces already\n".formatted(name));
  }

  @Test
  void impossibleCommandsAreExplained() {
    assertThat(run(new KeyspaceCommand.Drop(), "default", "--yes"))
        .satisfies(ended -> assertThat(ended.code()).isEqualTo(1))
        .satisfies(ended -> assertThat(ended.err()).contains("is in memdi.keyspaces"));
    assertThat(run(new KeyspaceCommand.Drop(), "carts"))
        .satisfies(ended -> assertThat(ended.code()).isEqualTo(2))
        .satisfies(ended -> assertThat(ended.err()).contains("add --yes"));
    assertThat(run(new KeyspaceCommand.Create(), "a.b").err()).contains("is no name");
    assertThat(run(new KeyspaceCommand.Create(), "a", "--ack", "disk").err())
        .contains("needs durability=sync");
    assertThat(run(new KeyspaceCommand.Limit(), "a", "--bytes", "much").err())
        .contains("is not a size such as 1GiB");
    for (String limit : List.of("--keys", "--bytes", "--writes-per-second")) {
      assertThat(run(new KeyspaceCommand.Limit(), "default", limit, "0").err())
          .contains("0 is no limit");
    }
    assertThat(run(new KeyspaceCommand.Limit(), "default", "--none", "--keys", "1").err())
        .contains("--none takes all limits away");
    assertThat(run(new KeyspaceCommand.Limit(), "presence", "--keys", "1").err())
        .contains("keyspace presence has no leaders, and so no quota");
    assertThat(run(new KeyspaceCommand.Drop(), "presence", "--yes").err())
        .contains("presence is in memdi.keyspaces");
    assertThat(run(new KeyspaceCommand.Limit(), "a"))
        .isEqualTo(new Ended(1, "", "memdi: there is no keyspace a\n"));
  }

  @Test
  @Tag("long")
  void aBackupHasTheKeyspaceAndARestoreFillsAnother(@TempDir Path folder) throws Exception {
    String file = folder.resolve("file").toString();
    create("gone", "--shards", "1");
    create("kept", "--shards", "2");
    drop("gone"); // so that the numbers of the shards have a gap
    set(cluster.node(0).keyspace("kept"), "value");
    Ended backup = Ended.run(new BackupCommand(), "--from", url, file);
    assertThat(backup.complaints()).isEmpty();
    assertThat(backup.out())
        .contains("2 keys of 3 shards and 16 partitions (default, kept, presence)");

    drop("kept");
    create("kept", "--shards", "1");
    KeyValues presence = cluster.node(0).keyspace("presence");
    presence.delete(KEY).toCompletableFuture().get(30, TimeUnit.SECONDS);
    Ended restore = Ended.run(new RestoreCommand(), "--to", url, file);
    assertThat(restore.code()).as(restore.err()).isZero();
    assertThat(presence.get(KEY).toCompletableFuture().get(30, TimeUnit.SECONDS)).isPresent();

    assertThat(
            cluster
                .node(0)
                .keyspace("kept")
                .get(KEY)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .orElseThrow()
                .value())
        .isEqualTo(Bytes.utf8("value"));
    drop("kept");
  }

  private static void set(KeyValues keyspace, String value) throws Exception {
    var _ = keyspace.set(KEY, Bytes.utf8(value)).toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
