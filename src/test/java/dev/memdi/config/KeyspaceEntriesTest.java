package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Siblings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceEntriesTest {
  private static Settings settings(String hocon) {
    return Settings.from(
        ConfigFactory.parseString(
            hocon, ConfigParseOptions.defaults().setOriginDescription("test.conf")));
  }

  private static Keyspaces keyspaces(String hocon) {
    return settings(hocon).cluster().keyspaces();
  }

  @Test
  void withoutAListThereIsTheDefaultKeyspace() {
    assertThat(keyspaces("")).isEqualTo(Keyspaces.single(8, Durability.MEMORY));
  }

  @Test
  void whatAnEntryLeavesOutItTakesFromTheCluster() {
    assertThat(
            keyspaces(
                    """
                    memdi.node.data = /data
                    memdi.cluster { shards = 5, durability = async, on-majority-loss = continue }
                    memdi.requests { ack = leader, read = local }
                    memdi.keyspaces = [ { name = default }, { name = b } ]
                    """)
                .named("b"))
        .hasValue(
            new Keyspace(
                "b",
                5,
                5,
                Durability.ASYNC,
                OnMajorityLoss.CONTINUE,
                Ack.LEADER,
                Consistency.LOCAL));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          node.data = /data                              | SYNC   | false
          node { journal = j, snapshot-store = s }       | SYNC   | false
          node.data = /data, cluster.durability = async  | ASYNC  | false
          node.data = /data, cluster.durability = memory | MEMORY | false
          cluster.durability = memory                    | MEMORY | false
          node.name = a                                  | MEMORY | true
          """)
  void placeForDataImpliesSyncForKeyspacesOfBothModes(
      String given, Durability expected, boolean isByDefault) {
    String config =
        """
        memdi { %s }
        memdi.keyspaces = [
          { name = default }, { name = cache, durability = memory }, { name = carts, mode = leaderless }
        ]
        """
            .formatted(given);
    ClusterSettings cluster = settings(config).cluster();

    assertThat(cluster.keyspaces().byDefault().durability()).isEqualTo(expected);
    assertThat(cluster.leaderless().getFirst().durability()).isEqualTo(expected);
    var parsed = ConfigFactory.parseString(config);
    assertThat(Durabilities.isInMemoryByDefault(parsed, "default")).isEqualTo(isByDefault);
    assertThat(Durabilities.isInMemoryByDefault(parsed, "cache")).isFalse();
  }

  @Test
  void inheritedDurabilityOfCopiesNeedsACatalogOnDiskToo() {
    assertThat(
            problems(
                """
                memdi.node.data = /data
                memdi.keyspaces = [
                  { name = default, durability = memory }, { name = b, mode = leaderless, copies = 3 }
                ]
                """))
        .singleElement()
        .asString()
        .startsWith("memdi.keyspaces.1.durability = sync: needs a keyspace with leaders")
        .contains("durability = memory");
  }

  @Test
  void anEntryHasItsOwnPolicy() {
    Keyspaces keyspaces =
        keyspaces(
            """
            memdi.node.data = /data
            memdi.cluster { shards = 5, durability = sync }
            memdi.keyspaces = [
              { name = default }
              { name = cache, shards = 2, durability = memory, ack = leader, read = local }
              { name = log, shards = 1, ack = disk, on-majority-loss = continue }
            ]
            """);

    assertThat(keyspaces.shards()).isEqualTo(8);
    assertThat(keyspaces.of(4).map(Keyspace::name)).hasValue("default");
    assertThat(keyspaces.of(5).map(Keyspace::name)).hasValue("cache");
    assertThat(keyspaces.of(6).map(Keyspace::name)).hasValue("cache");
    assertThat(keyspaces.of(7).map(Keyspace::name)).hasValue("log");
    assertThat(keyspaces.of(8)).isEmpty();
    assertThat(keyspaces.of(-1)).isEmpty();
    assertThat(keyspaces.named("cache").orElseThrow().ack()).isEqualTo(Ack.LEADER);
    assertThat(keyspaces.named("log").orElseThrow().ack()).isEqualTo(Ack.DISK);
    assertThat(keyspaces.named("nothing")).isEmpty();
    assertThat(keyspaces.layout()).hasToString("default:5:sync,cache:2:memory,log:1:sync");
  }

  @Test
  void keyspacesWithoutLeadersStandBesideTheOthers() {
    ClusterSettings settings =
        settings(
                """
                memdi.keyspaces = [
                  { name = default }
                  { name = carts, mode = leaderless }
                  { name = cache, mode = leader }
                  { name = visits, mode = leaderless, ack = one, read = quorum, merge = siblings, copies = 3 }
                ]
                """)
            .cluster();
    assertThat(settings.keyspaces().layout()).hasToString("default:8:memory,cache:8:memory");
    assertThat(settings.leaderless())
        .containsExactly(
            new LeaderlessKeyspace(
                "carts",
                0,
                Durability.MEMORY,
                Ack.QUORUM,
                Consistency.ONE,
                Siblings.HIDDEN,
                LeaderlessKeyspace.EVERYWHERE),
            new LeaderlessKeyspace(
                "visits",
                1,
                Durability.MEMORY,
                Ack.ONE,
                Consistency.QUORUM,
                new Siblings(true, Siblings.Blind.BESIDE),
                3));
    assertThat(settings.hasKeyspace("carts")).isTrue();
    assertThat(settings.hasKeyspace("other")).isFalse();
  }

  @Test
  void oneWithoutLeadersCanBeOnDisk() {
    String entries = "[{ name = default }, { name = b, mode = leaderless, durability = async }]";
    assertThat(problems("memdi.keyspaces = " + entries))
        .singleElement()
        .asString()
        .startsWith("memdi.node.data = \"\": must be the directory for this node's data");
    ClusterSettings settings =
        settings(
                "memdi { node.data = /data, cluster.durability = memory, keyspaces = %s }"
                    .formatted(entries))
            .cluster();
    assertThat(settings.keyspaces().areOnDisk()).isFalse();
    assertThat(settings.areOnDisk()).isTrue();
    assertThat(settings.leaderless().getFirst().view().refuseMode(Ack.DISK)).isEmpty();
  }

  @Test
  void copiesOnDiskNeedACatalogOnDisk() {
    String entries =
        "[{ name = default, durability = %s }, { name = b, mode = leaderless, copies = 3, durability = sync }]";
    assertThat(
            problems(
                "memdi { node.data = /data, keyspaces = %s }"
                    .formatted(entries.formatted("memory"))))
        .singleElement()
        .asString()
        .startsWith(
            "memdi.keyspaces.1.durability = \"sync\": needs a keyspace with leaders that is on disk"
                + " too, because copies is set");
    ClusterSettings settings =
        settings(
                "memdi { node.data = /data, keyspaces = %s }".formatted(entries.formatted("async")))
            .cluster();
    assertThat(settings.leaderless().getFirst().copies()).isEqualTo(3);
  }

  @Test
  void oneOnDiskNeedsADirectory() {
    assertThat(problems("memdi.keyspaces = [{ name = default }, { name = b, durability = sync }]"))
        .containsExactly(
            "memdi.node.data = \"\": must be the directory for this node's data, because"
                + " memdi.cluster.durability or that of a keyspace is not memory (reference.conf:"
                + " N)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          { name = a } | .0.name = "a": is first in the list, but the first keyspace must be 'default', which serves requests that name no keyspace
          { name = default }, { name = a b } | .1.name = "a b": must be 1 to 64 letters, digits, _ and -
          { name = default }, { name = default } | .1.name = "default": is the name of an earlier keyspace
          { name = default }, cache | .1: expected a section { … }, got "cache"
          { name = default, shards = 0 } | .0.shards = 0: must be from 1 to 1024
          { name = default, shards = many } | .0.shards: expected a whole number or auto, got "many"
          { name = default }, { name = b, shards = 1017 } | .1.name = "b": makes 1025 shards in total; the maximum is 1024
          { name = default }, { name = b, durability = disk } | .1.durability: expected memory or async or sync, got "disk"
          { name = default, ack = disk } | .0.ack = "disk": keyspace default does not support it: its durability is memory, not sync
          { name = default, ack = one } | .0.ack = "one": keyspace default does not support it: its mode is leader, not leaderless
          { name = default, mode = leaderless } | .0.mode = "leaderless": is first in the list, but the first keyspace must have leaders
          { name = default }, { name = b, mode = leaderless, ack = disk } | .1.ack = "disk": needs durability = async or sync
          { name = default }, { name = b, mode = leaderless, ack = leader } | .1.ack = "leader": needs a leader: use one, quorum or all
          { name = default }, { name = b, mode = leaderless, read = linearizable } | .1.read = "linearizable": needs a leader: use one, quorum or all
          { name = default }, { name = b, mode = leaderless, blind = refuse } | .1.blind = "refuse": needs merge = siblings
          { name = default, read = quorum } | .0.read = "quorum": keyspaces with leaders do not support it: use linearizable or local
          { name = default }, { name = b, mode = leaderless }, { name = b } | .2.name = "b": is the name of an earlier keyspace
          { name = default }, { name = b, mode = leaderless, shards = 2 } | .1.shards: a leaderless keyspace does not have this setting
          { name = default }, { name = b, shard = 3 } | .1.shard: unknown key; did you mean memdi.keyspaces.1.shards?
          """)
  void whatIsWrongIsNamed(String entries, String problem) {
    assertThat(problems("memdi.keyspaces = [ " + entries + " ]"))
        .containsExactly("memdi.keyspaces" + problem + " (test.conf: N)");
  }

  @Test
  void everyEntryHasAName() {
    assertThat(problems("memdi.keyspaces = [ { name = default }, { shards = 1 } ]"))
        .containsExactly("memdi.keyspaces.1.name: expected a string, got nothing");
  }

  @Test
  void aListHasEntries() {
    assertThat(problems("memdi.keyspaces = []"))
        .containsExactly(
            "memdi.keyspaces: expected a list of sections [ { … } ], got [] (test.conf: N)");
    assertThat(problems("memdi.keyspaces = default"))
        .containsExactly(
            "memdi.keyspaces: expected a list of sections [ { … } ], got \"default\""
                + " (test.conf: N)");
  }

  @Test
  void anAckOfAllRequestsIsOneThatEveryKeyspaceGives() {
    assertThat(problems("memdi.requests.ack = disk"))
        .containsExactly(
            "memdi.requests.ack = \"disk\": keyspace default does not support it: its durability"
                + " is memory, not sync (test.conf: N)");
  }

  @Test
  void connectionsBeginInAKeyspaceThatThereIs() {
    assertThat(problems("memdi.node.resp.keyspace = cache"))
        .containsExactly(
            "memdi.node.resp.keyspace = \"cache\": is not among memdi.keyspaces"
                + " (test.conf: N)");
    assertThat(
            settings(
                    """
                    memdi.keyspaces = [ { name = default }, { name = cache, mode = leaderless } ]
                    memdi.node.resp.keyspace = cache
                    """)
                .node()
                .resp()
                .keyspace())
        .isEqualTo("cache");
  }

  private static java.util.List<String> problems(String hocon) {
    return catchThrowableOfType(InvalidConfigException.class, () -> settings(hocon))
        .problems()
        .stream()
        .map(problem ->
            problem
                .replaceAll("\\(test.conf: \\d+\\)", "(test.conf: N)")
                .replaceAll("\\(reference.conf.*\\)", "(reference.conf: N)"))
        .toList();
  }
}
