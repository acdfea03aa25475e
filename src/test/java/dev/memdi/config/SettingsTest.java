package dev.memdi.config;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {

  private static Config hocon(String text) {
    return ConfigFactory.parseString(
        text, ConfigParseOptions.defaults().setOriginDescription("node.conf"));
  }

  private static List<String> problemsOf(String text) {
    return assertThrows(InvalidConfigException.class, () -> Settings.from(hocon(text))).problems();
  }

  @Test
  void warmUpIsOffByDefaultAndWithAuto() {
    for (String text : List.of("", "memdi.node.warm-up = auto")) {
      assertEquals(Duration.ZERO, Settings.from(hocon(text)).node().warmUp());
    }
  }

  @Test
  void warmUpIsRefusedIfItIsNegativeOrVeryLong() {
    for (String time : List.of("-1s", "61s")) {
      List<String> problems = problemsOf("memdi.node.warm-up = " + time);
      assertEquals(1, problems.size());
      assertTrue(problems.getFirst().contains("must be from 0 to 60 seconds"), problems::toString);
    }
  }

  @Test
  void earlierNameOfLingerCountsUnlessTheNewOneIsSet() {
    String earlier = "memdi.node.resp.linger = 0\n";

    assertEquals(Duration.ZERO, lingerOf(earlier));
    assertEquals(Duration.ofMillis(7), lingerOf(earlier + "memdi.raft.linger = 7ms"));
    assertEquals(Duration.ofMillis(10), lingerOf(earlier + "memdi.raft.linger = 10ms"));
  }

  private static Duration lingerOf(String text) {
    return Settings.from(ConfigFactory.parseString(text)).raft().linger();
  }

  @Test
  void nodeAndClusterHaveTheDefaultsOfTheReference() {
    Settings settings = Settings.from(ConfigFactory.empty());

    assertAll(
        () ->
            assertEquals(
                new NodeSettings(
                    "127.0.0.1:25521",
                    "",
                    true,
                    new NodeSettings.Storage("", "memdi-journal", "memdi-snapshot-store", false),
                    new NodeSettings.Http(true, "127.0.0.1", 3001, List.of()),
                    new NodeSettings.Resp(
                        false,
                        "127.0.0.1",
                        6379,
                        "default",
                        Optional.empty(),
                        false,
                        true,
                        Optional.empty(),
                        10_000,
                        1 << 20,
                        Duration.ofMinutes(1),
                        Duration.ZERO,
                        Duration.ofSeconds(300),
                        ""),
                    new NodeSettings.Sentinel(
                        false, "127.0.0.1", 26379, Optional.empty(), false, List.of("mymaster")),
                    new NodeSettings.RespReplica(false, "127.0.0.1", 6380, Optional.empty()),
                    new NodeSettings.Grpc(false, "127.0.0.1", 50051, 10_000, 1024),
                    Long.MAX_VALUE,
                    Duration.ZERO,
                    true,
                    Duration.ZERO),
                settings.node()),
        () ->
            assertEquals(
                new ClusterSettings(
                    "127.0.0.1",
                    25521,
                    List.of(),
                    3,
                    3,
                    Keyspaces.single(8, Durability.MEMORY),
                    List.of(),
                    Duration.ofSeconds(2),
                    ClusterSettings.Leaders.AUTO,
                    new ClusterSettings.Link(true, 0, 16 << 20),
                    new ClusterSettings.Discovery(List.of(), "", Optional.empty(), true, false, ""),
                    List.of("default")),
                settings.cluster()));
  }

  @Test
  void otherSectionsHaveTheDefaultsOfTheReference() {
    Settings settings = Settings.from(ConfigFactory.empty());

    assertAll(
        () ->
            assertEquals(
                new RaftSettings(
                    Duration.ofMillis(75),
                    Duration.ofMillis(300),
                    new RaftSettings.SuspectAfter(Duration.ofSeconds(1), Duration.ofMillis(1500)),
                    Duration.ofMillis(60),
                    0.01,
                    true,
                    Duration.ofMillis(15),
                    Duration.ofMillis(10),
                    128 << 10,
                    1 << 20,
                    64 << 20,
                    new RaftSettings.Snapshot(64 << 20, 16 << 20, 200_000, 128 << 10),
                    new RaftSettings.Flush(Duration.ofMillis(200), 4 << 20),
                    1000),
                settings.raft()),
        () ->
            assertEquals(
                new StoreSettings(16 << 20, 20_000, Map.of(), Set.of("default")), settings.store()),
        () ->
            assertEquals(
                new EngineSettings(256 << 20, new SizeOrShare(0, 10), new TreeMap<>()),
                settings.engines()),
        () ->
            assertEquals(
                new RequestDefaults(Duration.ofSeconds(5), Ack.QUORUM, Consistency.LINEARIZABLE),
                settings.requests()),
        () -> assertEquals(new AccessSettings("", false, "", false, false), settings.access()),
        () ->
            assertEquals(
                new TlsSettings(
                    "",
                    "",
                    "",
                    "",
                    "",
                    Duration.ofMinutes(1),
                    TlsSettings.Clients.ON,
                    TlsSettings.ClientCertificates.OFF,
                    TlsSettings.ClientUser.CN,
                    "memdi-node"),
                settings.tls()),
        () ->
            assertEquals(
                new PlacementConfig(
                    true,
                    Duration.ofSeconds(30),
                    Duration.ofMinutes(10),
                    64 << 20,
                    Duration.ofSeconds(10),
                    new ReshardingSettings(Duration.ofMinutes(10), Duration.ofMinutes(1))),
                settings.placement()));
  }

  @Test
  void theLevelsOfLoggingAreSystemProperties() {
    Config properties =
        ConfigFactory.parseMap(
            Map.of("memdi.log.level", "DEBUG", "memdi.log.pekko.level", "INFO"),
            "system properties");
    assertEquals(Settings.from(ConfigFactory.empty()), Settings.from(properties));
  }

  @Test
  void seedsAreHostsAndPorts() {
    assertEquals(
        List.of(new Address("a.example", 1), new Address("::1", 65535)),
        Settings.from(hocon("memdi.cluster.seeds = [\"a.example:1\", \"[::1]:65535\"]"))
            .cluster()
            .seeds());
  }

  @Test
  void aGivenNameStandsWhateverTheAddress() {
    assertEquals(
        "n1", Settings.from(hocon("memdi { node.name = n1, cluster.port = 0 }")).node().name());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
              memdi.cluster.port = abc       | memdi.cluster.port: expected a whole number, got "abc" (node.conf: 1)
              memdi.cluster.port = 3.7       | memdi.cluster.port: expected a whole number, got 3.7 (node.conf: 1)
              memdi.cluster.port = 99999999999 | memdi.cluster.port: expected a whole number, got 99999999999 (node.conf: 1)
              memdi.cluster.port = 70000     | memdi.cluster.port = 70000: must be a port from 0 (any free one) to 65535 (node.conf: 1)
              memdi.cluster.port = 0         | memdi.node.name = "": must be set if memdi.cluster.port is 0, because the default name would not be unique
              memdi.cluster.host = "0.0.0.0" | memdi.cluster.host = "0.0.0.0": must be the address at which other nodes reach this one, not all interfaces (node.conf: 1)
              memdi.cluster.host = db_1      | memdi.cluster.host = "db_1": is not a valid host name: use letters, digits, dots and hyphens, but no underscores (node.conf: 1)
              memdi.cluster.seeds = ["db_1:1"] | memdi.cluster.seeds = ["db_1:1"]: is not a valid host name: use letters, digits, dots and hyphens, but no underscores (node.conf: 1)
              memdi.cluster.seeds = "a:1"    | memdi.cluster.seeds: expected a list of "host:port", got "a:1" (node.conf: 1)
              memdi.cluster.seeds = ["a"]    | memdi.cluster.seeds: expected a list of "host:port", got ["a"] (node.conf: 1)
              memdi.cluster.seeds = ["a:0"]  | memdi.cluster.seeds: expected a list of "host:port", got ["a:0"] (node.conf: 1)
              memdi.cluster.seeds = ["a:1", "a:1"] | memdi.cluster.seeds = ["a:1","a:1"]: lists a node twice (node.conf: 1)
              memdi.cluster.expect = 0       | memdi.cluster.expect = 0: must be at least 1 (node.conf: 1)
              memdi.cluster.shards = 1025    | memdi.cluster.shards = 1025: must be from 1 to 1024 (node.conf: 1)
              memdi.cluster.replicas = 0     | memdi.cluster.replicas = 0: must be at least 1 (node.conf: 1)
              memdi.cluster.rebalance-after = soon | memdi.cluster.rebalance-after: expected a duration, such as 75ms or 2s, got "soon" (node.conf: 1)
              memdi.cluster = 5              | memdi.cluster: expected a section { … }, got 5 (node.conf: 1)
              memdi = 5                      | memdi: expected a section { … }, got 5 (node.conf: 1)
              memdi.node.name = null         | memdi.node.name: expected a string, got nothing
              memdi.node.name = "a b"        | memdi.node.name = "a b": must be 1 to 255 letters, digits and . _ : @ [ ] - (node.conf: 1)
              memdi.node.zone = "a b"        | memdi.node.zone = "a b": must be at most 63 letters, digits and . _ - (node.conf: 1)
              memdi.node.holds-data = off    | memdi.node.holds-data = "off": needs a cluster to join: set memdi.cluster.seeds to nodes that hold data, without this node (node.conf: 1)
              memdi.node.http.enabled = 3    | memdi.node.http.enabled: expected on or off, got 3 (node.conf: 1)
              memdi.node.http.port = -1      | memdi.node.http.port = -1: must be a port from 0 (any free one) to 65535 (node.conf: 1)
              memdi.node.http.allowed-hosts = ["a:1"] | memdi.node.http.allowed-hosts = ["a:1"]: must be a list of host names, without scheme and port, as in [ "kv.example.com" ] (node.conf: 1)
              memdi.raft.lease = 1s          | memdi.raft.lease = "1s": must be less than memdi.raft.suspect-after.min (1000ms), or a follower starts an election while it must still refuse votes (node.conf: 1)
              memdi.raft.beat-interval = 150 | memdi.raft.beat-interval = 150: must be less than half of memdi.raft.lease (300ms), or a single lost heartbeat ends a lease (node.conf: 1)
              memdi.raft.suspect-after.max = 1s | memdi.raft.suspect-after.min = "1s": must be less than memdi.raft.suspect-after.max (1000ms), or all followers start an election at once
              memdi.raft.linger = 1s         | memdi.raft.linger = "1s": must be from 0 to 100ms (node.conf: 1)
              memdi.node.resp.linger = 1s    | memdi.node.resp.linger = "1s": must be from 0 to 100ms (node.conf: 1)
              memdi.raft.clock-drift = 0.21  | memdi.raft.clock-drift = 0.21: must be from 0 to 0.2 (node.conf: 1)
              memdi.raft.window-bytes = 1KiB | memdi.raft.window-bytes = "1KiB": must hold at least one batch (memdi.raft.batch-bytes = 131072) (node.conf: 1)
              memdi.raft.batch-bytes = 3GiB  | memdi.raft.batch-bytes: expected a size below 2GiB, such as 128KiB, got "3GiB" (node.conf: 1)
              memdi.raft.pending-bytes = 1MiB | memdi.raft.pending-bytes = "1MiB": is less than the largest write (memdi.limits.value, and up to 1KiB for the key), which would always be refused (node.conf: 1)
              memdi.limits.key = 65KiB       | memdi.limits.key = "65KiB": must be from 1 byte to 64KiB (node.conf: 1)
              memdi.limits.scan = 0          | memdi.limits.scan = 0: must be at least 1 (node.conf: 1)
              memdi.placement.balance = 2    | memdi.placement.balance: expected on or off, got 2 (node.conf: 1)
              memdi.placement.replace-in-memory-after = 30 | memdi.placement.replace-in-memory-after = 30: must be at least 30s; a number without a unit is in milliseconds (node.conf: 1)
              memdi.placement.replace-on-disk-after = 29s | memdi.placement.replace-on-disk-after = "29s": must be at least 30s; a number without a unit is in milliseconds (node.conf: 1)
              memdi.placement.report-interval = 2 | memdi.placement.report-interval = 2: must be from 1s to 10s (node.conf: 1)
              memdi.placement.rate = 64      | memdi.placement.rate = 64: must be at least 1MiB (a second) (node.conf: 1)
              memdi.requests.timeout = 61s   | memdi.requests.timeout = "61s": must be positive and at most 1 minute (node.conf: 1)
              memdi.access.anonymous = "a b" | memdi.access.anonymous = "a b": must be the name of a role, or none (node.conf: 1)
              memdi.requests.ack = most      | memdi.requests.ack: expected leader or quorum or disk or one or all, got "most" (node.conf: 1)
              memdi.requests.read = [1]      | memdi.requests.read: expected linearizable or local or one or quorum or all, got [1] (node.conf: 1)
              memdi.node.http.prot = 1       | memdi.node.http.prot: unknown key; did you mean memdi.node.http.port? (node.conf: 1)
              memdi.cluster.beat-interval = 1s | memdi.cluster.beat-interval: unknown key; did you mean memdi.raft.beat-interval? (node.conf: 1)
              memdi.rafft.lease = 1s         | memdi.rafft: unknown key (node.conf: 1)
              memdi.log.level = DEBUG        | memdi.log.level: works as a system property only: -Dmemdi.log.level=… (node.conf: 1)
          memdi.astonishing = 1          | memdi.astonishing: unknown key (node.conf: 1)
              memdi.cluster."a.b" = 1        | memdi.cluster."a.b": unknown key (node.conf: 1)
          """)
  void oneProblemIsNamedWithItsKeyItsValueAndItsPlace(String text, String problem) {
    List<String> problems = problemsOf(text);

    assertEquals(1, problems.size(), problems::toString);
    String origin = " (reference.conf"; // where the other of two compared keys may have its value
    assertEquals(problem, problems.getFirst().split(Pattern.quote(origin))[0]);
  }

  @Test
  void queuesThatFitShortKeysAreEnoughForTheDefaultKeyLimit() {
    Config tight = hocon("memdi.limits { value = 1MiB, session-pending-bytes = 1025KiB }");

    assertEquals(64 * 1024, Settings.from(tight).limits().key());
  }

  @Test
  void allProblemsAreToldAtOnce() {
    InvalidConfigException invalid =
        assertThrows(
            InvalidConfigException.class,
            () ->
                Settings.from(
                    hocon(
                        """
                        memdi {
                          node.http.port = 70000
                          cluster.shards = many
                          raft { lease = 2s, clock-drfit = 0 }
                        }
                        """)));

    assertEquals(
        """
        the configuration has 4 problems:
          memdi.cluster.shards: expected a whole number or auto, got "many" (node.conf: 3)
          memdi.node.http.port = 70000: must be a port from 0 (any free one) to 65535 (node.conf: 2)
          memdi.raft.lease = "2s": must be less than memdi.raft.suspect-after.min (1000ms), or a \
        follower starts an election while it must still refuse votes (node.conf: 4)
          memdi.raft.clock-drfit: unknown key; did you mean memdi.raft.clock-drift? (node.conf: 4)\
        """,
        invalid.getMessage());
  }

  @Test
  void theLargestOperationMustFitIntoTheLargestFrameOfTheTransport() {
    String frame = "pekko.remote.artery.advanced.maximum-large-frame-size = ";
    List<String> problems = problemsOf(frame + "35MiB");

    assertEquals(1, problems.size());
    assertTrue(
        problems
            .getFirst()
            .startsWith(
                "memdi.limits.session-pending-bytes = \"32MiB\": plus 4MiB of overhead does not"
                    + " fit into a frame of 36700160 bytes"
                    + " (pekko.remote.artery.advanced.maximum-large-frame-size)"),
        problems::toString);
    assertEquals(
        36L << 20,
        Settings.from(
                hocon(
                    frame + "40MiB\nmemdi.limits { value = 20MiB, session-pending-bytes = 36MiB }"))
            .limits()
            .sessionPendingBytes());
  }

  @Test
  void aBatchMustFitIntoAFrameOfTheTransport() {
    List<String> problems = problemsOf("pekko.remote.artery.advanced.maximum-frame-size = 128KiB");

    assertEquals(2, problems.size());
    assertTrue(
        problems
            .getFirst()
            .startsWith("memdi.raft.batch-bytes = \"128KiB\": plus 4KiB of overhead"));
  }

  @Test
  void theReferenceExplainsEveryKey() {
    ConfigObject memdi = ConfigFactory.parseResources("reference.conf").getConfig("memdi").root();
    List<String> unexplained = new ArrayList<>();
    collectUnexplained("memdi", memdi, unexplained);

    assertEquals(List.of(), unexplained);
  }

  private static void collectUnexplained(String path, ConfigObject section, List<String> into) {
    section.forEach((name, value) -> {
      if (value instanceof ConfigObject inner) {
        collectUnexplained(path + "." + name, inner, into);
      } else if (!hasComment(value)) {
        into.add(path + "." + name);
      }
    });
  }

  private static boolean hasComment(ConfigValue value) {
    return !value.origin().comments().isEmpty();
  }

  @Test
  void anAddressIsPrintedAsItIsRead() {
    assertEquals("[::1]:80", Address.parse("[::1]:80").orElseThrow().toString());
    assertEquals("h:80", Address.parse("h:80").orElseThrow().toString());
    assertFalse(Address.parse("::1:80").isPresent());
    assertFalse(Address.parse("h:+8").isPresent());
    assertFalse(Address.parse(":80").isPresent());
  }

  @Test
  void aDurationWithoutAUnitIsTakenAndDoubted() {
    Config given = hocon("memdi.requests.timeout = 5000, memdi.raft.lease = 200ms");

    assertEquals(Duration.ofSeconds(5), Settings.from(given).requests().timeout());
    assertEquals(
        List.of(
            "memdi.requests.timeout = 5000: has no unit and means milliseconds; write 5000ms, or"
                + " 5000s (node.conf: 1)"),
        Settings.warnings(given));
    assertEquals(List.of(), Settings.warnings(ConfigFactory.empty()));
  }

  @ParameterizedTest
  @CsvSource({
    "8 mb, 8000000",
    "8MB, 8000000",
    "8 Mib, 8388608",
    "8M, 8388608",
    "512 KB, 512000",
    "0.5 mib, 524288"
  })
  void theUnitOfASizeMayBeInAnyCase(String size, int bytes) {
    Config given =
        hocon(
            "memdi.limits { session-pending-bytes = 64MiB, value = \"%s\", memory = \"%s\" }"
                .formatted(size, size));

    assertEquals(bytes, Settings.from(given).limits().value());
    assertEquals(bytes, Settings.from(given).limits().memory());
  }
}
