package dev.memdi.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Quota;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LiveSettingsTest {
  private static final String TIMEOUT = "memdi.requests.timeout";
  private static final String KEYSPACES =
      "memdi.keyspaces = [ { name = default }, { name = cache, ack = leader } ]";

  private static Config given(String text, String origin) {
    return ConfigFactory.parseString(
        text, ConfigParseOptions.defaults().setOriginDescription(origin));
  }

  private static LiveSettings of(String file) {
    return LiveSettings.of(given(file, "node.conf"));
  }

  private static List<String> follow(
      LiveSettings settings, Map<String, String> cluster, Keyspace... created) {
    return settings.follow(new TreeMap<>(cluster), List.of(created), Map.of());
  }

  private static Keyspace cache(LiveSettings settings) {
    return settings.get().cluster().keyspaces().named("cache").orElseThrow();
  }

  @Test
  void evictionOfAKeyspaceGoesBeforeTheDefaultAndSparesTheCatalog() {
    LiveSettings settings = of(KEYSPACES + ", memdi.cluster.eviction = volatile-ttl");
    assertEquals(EvictionPolicy.VOLATILE_TTL, settings.eviction(cache(settings)));

    assertEquals(
        List.of(), follow(settings, Map.of("memdi.keyspaces.cache.eviction", "noeviction")));
    var all = settings.get().cluster().keyspaces();
    assertEquals(EvictionPolicy.NOEVICTION, settings.eviction(cache(settings)));
    assertEquals(EvictionPolicy.VOLATILE_TTL, settings.eviction(all.inOrder().getFirst()));
    assertEquals(EvictionPolicy.NOEVICTION, settings.eviction(all.system()));
  }

  private static Keyspace created(String name, int number) {
    return new Keyspace(
        name,
        Keyspaces.FIRST_CREATED + number,
        1,
        Durability.MEMORY,
        OnMajorityLoss.WAIT,
        Ack.QUORUM,
        Consistency.LINEARIZABLE);
  }

  @Test
  void keyspaceDoesNotGetThePolicyOfAnotherWithItsName() {
    LiveSettings settings = of("");
    Map<String, String> lru = Map.of("memdi.keyspaces.pages.eviction", "allkeys-lru");
    follow(settings, lru, created("pages", 0));
    assertEquals(EvictionPolicy.ALLKEYS_LRU, settings.eviction(created("pages", 0)));
    assertEquals(
        EvictionPolicy.NOEVICTION, settings.eviction(created("pages", 1)), "created again");

    follow(settings, lru, created("renamed", 0), created("pages", 1));
    assertEquals(
        EvictionPolicy.NOEVICTION,
        settings.eviction(created("pages", 0)),
        "renamed by a rebuilt catalog");
  }

  @Test
  void evictionIsConfirmedOnlyByACurrentCatalogWithThatPolicyAndQuota() {
    LiveSettings settings = of(KEYSPACES + ", memdi.cluster.eviction = allkeys-lru");
    EvictionPolicy lru = EvictionPolicy.ALLKEYS_LRU;
    Quota small = new Quota(1, 0, 0);
    Keyspace pages = created("pages", 0).with(small);
    follow(settings, Map.of(), pages);
    assertFalse(settings.confirms(cache(settings), lru, Quota.NONE));

    settings.caughtUp();
    assertTrue(settings.confirms(cache(settings), lru, Quota.NONE));
    assertFalse(settings.confirms(cache(settings), lru, small), "the quota has arrived first");
    assertTrue(settings.confirms(pages, lru, small));
    assertFalse(settings.confirms(pages, lru, Quota.NONE));

    follow(settings, Map.of("memdi.keyspaces.pages.eviction", "noeviction"), pages);
    assertFalse(settings.confirms(pages, lru, small));
  }

  @Test
  void leaderlessKeyspaceRefusesEviction() {
    LiveSettings settings =
        of("memdi.keyspaces = [ { name = default }, { name = carts, mode = leaderless } ]");
    String problem =
        settings.problem("memdi.keyspaces.carts.eviction", "allkeys-lru").orElseThrow();
    assertTrue(problem.contains("a leaderless one can't evict"), problem);
  }

  @Test
  void aSettingOfTheClusterGoesBeforeTheFileUntilItIsTakenBack() {
    LiveSettings settings = of(TIMEOUT + " = 7s");

    assertEquals(List.of(), follow(settings, Map.of(TIMEOUT, "9s")));
    assertEquals(Duration.ofSeconds(9), settings.get().requests().timeout());
    assertEquals(Optional.of("9s"), settings.ofCluster(TIMEOUT));

    assertEquals(List.of(), follow(settings, Map.of()));
    assertEquals(Duration.ofSeconds(7), settings.get().requests().timeout());
    assertEquals(Optional.empty(), settings.ofCluster(TIMEOUT));
    assertFalse(settings.differing().containsKey(TIMEOUT));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--set memdi.requests.timeout=7s", "system properties"})
  void theCommandLineGoesBeforeTheCluster(String origin) {
    LiveSettings settings = LiveSettings.of(ConfigFactory.parseMap(Map.of(TIMEOUT, "7s"), origin));

    follow(settings, Map.of(TIMEOUT, "9s", "memdi.limits.scan", "50"));

    assertEquals(Duration.ofSeconds(7), settings.get().requests().timeout());
    assertEquals(50, settings.get().limits().scan());
    assertEquals("7s", settings.differing().get(TIMEOUT));
    assertFalse(settings.differing().containsKey("memdi.limits.scan"));
    assertEquals(Optional.empty(), settings.ofCluster(TIMEOUT));
  }

  @Test
  void keyspacesHaveTheirOwnPolicyOrThatOfTheCluster() {
    LiveSettings settings = of(KEYSPACES);
    Keyspace cache = cache(settings);
    Keyspace standard = settings.get().cluster().keyspaces().byDefault();

    follow(
        settings,
        Map.of(
            "memdi.requests.ack", "leader",
            "memdi.keyspaces.cache.ack", "quorum",
            "memdi.keyspaces.cache.read", "local",
            "memdi.cluster.on-majority-loss", "continue"));

    assertEquals(Ack.LEADER, settings.requests(standard).ack());
    assertEquals(
        new RequestDefaults(Duration.ofSeconds(5), Ack.QUORUM, Consistency.LOCAL),
        settings.requests(cache));
    assertEquals(OnMajorityLoss.CONTINUE, settings.keyspace(cache).onMajorityLoss());
    assertEquals(Ack.QUORUM, settings.keyspace(cache).ack());
  }

  @Test
  void aKeyspaceThatWasCreatedAtRunTimeHasSettingsToo() {
    LiveSettings settings = of(KEYSPACES);
    Keyspace carts =
        new Keyspace(
            "carts",
            Keyspaces.FIRST_CREATED,
            9,
            Durability.MEMORY,
            OnMajorityLoss.WAIT,
            Ack.QUORUM,
            Consistency.LOCAL);
    Map<String, String> leader = Map.of("memdi.keyspaces.carts.ack", "leader");

    assertEquals(1, follow(settings, leader).size(), "there is no such keyspace yet");
    assertEquals(List.of(), follow(settings, leader, carts));
    assertEquals(
        new RequestDefaults(Duration.ofSeconds(5), Ack.LEADER, Consistency.LOCAL),
        settings.requests(carts));
    assertEquals(Keyspaces.FIRST_CREATED, settings.keyspace(carts).first());
    assertEquals(2, settings.get().cluster().keyspaces().inOrder().size());
    assertEquals(
        Optional.of(
            "memdi.keyspaces.carts.ack = \"disk\": keyspace carts does not support it: its"
                + " durability is memory, not sync (the cluster's settings)"),
        settings.problem("memdi.keyspaces.carts.ack", "disk"));
  }

  /** Here they can't be on disk. They must not keep the node from following the cluster. */
  @Test
  void createdKeyspacesThatDoNotFitTheConfigurationOfTheNodeHaveNoSettings() {
    LiveSettings settings = of(KEYSPACES);
    Keyspace orders =
        new Keyspace(
            "orders",
            Keyspaces.FIRST_CREATED,
            1,
            Durability.SYNC,
            OnMajorityLoss.WAIT,
            Ack.DISK,
            Consistency.LOCAL);

    List<String> problems = follow(settings, Map.of(TIMEOUT, "9s"), orders);

    assertEquals(1, problems.size(), problems::toString);
    assertEquals(Duration.ofSeconds(9), settings.get().requests().timeout());
    assertEquals(
        new RequestDefaults(Duration.ofSeconds(9), Ack.DISK, Consistency.LOCAL),
        settings.requests(orders));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          memdi.requests.timeout          | 9s      |
          memdi.placement.balance         | off     |
          memdi.placement.rate            | 100 mib |
          memdi.limits.value              | 1MiB    |
          memdi.limits.value              | auto    |
          memdi.cluster.rebalance-after   | 1m      |
          memdi.keyspaces.cache.ack       | quorum  |
          memdi.log.level                 | DEBUG   |
          memdi.log.level                 | debug   | memdi.log.level = "debug": must be TRACE, DEBUG, INFO, WARN, ERROR or OFF
          memdi.requests.timeout          | 61s     | memdi.requests.timeout = "61s": must be positive and at most 1 minute (the cluster's settings)
          memdi.requests.timeout          | 9       | memdi.requests.timeout = "9": must be at least 100ms, as in 5s; a number without a unit is in milliseconds
          memdi.cluster.rebalance-after   | 2       | memdi.cluster.rebalance-after = "2": must be at least 1s, as in 2s; a number without a unit is in milliseconds
          memdi.limits.value              | 16      | memdi.limits.value = "16": must be at least 1KiB, as in 16MiB; a number without a unit is in bytes
          memdi.limits.scan               | 1       | memdi.limits.scan = "1": must be at least 10, as in 1000
          memdi.placement.rate            | 64      | memdi.placement.rate = "64": must be at least 1MiB (a second) (the cluster's settings)
          memdi.placement.replace-in-memory-after | 30 | memdi.placement.replace-in-memory-after = "30": must be at least 30s; a number without a unit is in milliseconds (the cluster's settings)
          memdi.placement.replace-on-disk-after   | 29s | memdi.placement.replace-on-disk-after = "29s": must be at least 30s; a number without a unit is in milliseconds (the cluster's settings)
          memdi.requests.timeout          | soon    | memdi.requests.timeout: expected a duration, such as 75ms or 2s, got "soon" (the cluster's settings)
          memdi.keyspaces.cache.ack       | disk    | memdi.keyspaces.cache.ack = "disk": keyspace cache does not support it: its durability is memory, not sync (the cluster's settings)
          memdi.keyspaces.other.ack       | quorum  | memdi.keyspaces.other.ack: there is no keyspace other
          memdi.requests.timeuot          | 9s      | memdi.requests.timeuot: unknown key; did you mean memdi.requests.timeout? (the cluster's settings)
          memdi.raft.lease                | 9s      | memdi.raft.lease can't change while nodes run: set it in the configuration of each node, and restart them
          memdi.cluster.shards            | 9       | memdi.cluster.shards can't change while nodes run: set it in the configuration of each node (node.conf: 2), and restart them
          memdi.keyspaces.cache.shards    | 9       | memdi.keyspaces.cache.shards: of a keyspace, only ack, read, eviction, on-majority-loss and redeliver can change
          memdi                           | 9       | memdi: is a section, not a setting
          memdi.requests                  | 9       | memdi.requests: is a section, not a setting
          a..b                            | 9       | 'a..b' is not the name of a setting, such as memdi.requests.timeout
          """)
  void aValueIsCheckedBeforeItIsSet(String key, String value, String problem) {
    LiveSettings settings = of(KEYSPACES + "\nmemdi.cluster.shards = 4");

    assertEquals(Optional.ofNullable(problem), settings.problem(key, value));
  }

  /** Some other version may have set it. */
  @Test
  void aValueThatWouldMakeTheNodeUselessIsNotFollowed() {
    LiveSettings settings = of("");

    assertEquals(1, follow(settings, Map.of(TIMEOUT, "9")).size());

    assertEquals(Duration.ofSeconds(5), settings.get().requests().timeout());
    assertEquals("5s", settings.differing().get(TIMEOUT));
  }

  @Test
  void aValueThatIsInvalidHereIsPassedOverAlone() {
    LiveSettings settings = of("memdi.limits.session-pending-bytes = 17MiB");

    List<String> problems =
        follow(
            settings,
            Map.of("memdi.limits.value", "20MiB", TIMEOUT, "9s", "memdi.of.a.later.version", "1"));

    assertEquals(2, problems.size(), problems::toString);
    assertEquals(16 << 20, settings.get().limits().value());
    assertEquals(Duration.ofSeconds(9), settings.get().requests().timeout());
    assertEquals("auto", settings.differing().get("memdi.limits.value"));
  }

  @Test
  void aConfiguredKeyspaceShowsItsQuotaInTheCatalog() {
    LiveSettings settings = LiveSettings.of(ConfigFactory.load());
    Keyspace keyspace = settings.get().cluster().keyspaces().inOrder().getFirst();
    Quota quota = new Quota(1, 0, 0);

    settings.follow(new TreeMap<>(), List.of(), Map.of(keyspace.name(), quota));

    assertEquals(keyspace.with(quota), settings.keyspace(keyspace));
  }
}
