package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.MachineClock;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.UserFeed;
import dev.memdi.edge.resp.StandardCommands;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserRulesTest {
  private static UserRules rules(String text) {
    return UserRules.initial("u").with(List.of(text.split(" ")), _ -> true);
  }

  private static Grants grants(String text) {
    return rules(text).toUser("u", StandardCommands.table()::ruled).grants();
  }

  @ParameterizedTest
  @CsvSource({
    "~* &* +@all, STATUS OPERATE MANAGE",
    "~* &* +@all -@dangerous, ''",
    "~a* +@all -acl, STATUS",
    "~* +@all -flushall -acl, STATUS",
    "~* +@read +info +config|set, STATUS",
    "~* +@all -config|set -acl, STATUS",
    "~* +@all -@search -acl, STATUS OPERATE",
    "~* +@all -hotkeys -bgrewriteaof -acl, STATUS OPERATE",
    "role=writer -keys, ''",
    "role=writer +config|set +client|list, ''",
    "role=operator -keys, STATUS OPERATE",
    "role=admin -@dangerous, ''"
  })
  void verbsForTheClusterFollowFromCommands(String rules, String verbs) {
    Grants grants = grants(rules);
    assertThat(
            Stream.of(Verb.STATUS, Verb.OPERATE, Verb.MANAGE)
                .filter(grants::allows)
                .map(Verb::name))
        .containsExactly(verbs.isEmpty() ? new String[0] : verbs.split(" "));
  }

  @Test
  void ruleThatForbidsGivesNoPermissionToOthersFunctions() {
    assertThat(grants("role=writer -keys").commands().allow("function|flush")).isTrue();
    Grants narrow =
        UserRules.of(List.of("grant=read,write default/a:", "-keys"))
            .toUser("u", StandardCommands.table()::ruled)
            .grants();
    assertThat(narrow.commands().allow("function|flush")).isFalse();
  }

  @Test
  void storedRulesGiveTheSameUserAndNoPassword() {
    UserRules user = rules("on >secret ~e %R~x* %W~x* %R~y &c role=reader -@dangerous +keys");

    assertThat(UserRules.of(user.rules()).rules()).isEqualTo(user.rules());
    assertThat(user.keyRules()).containsExactly("~e", "~x*", "%R~y");
    assertThat(user.rules().toString()).doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "on >a nopass, on nopass",
    "on >a resetpass, on",
    "on nopass resetpass, on",
    "on nopass >a <a, on",
    "~a &b resetkeys, off &b",
    "~a &b resetchannels, off ~a",
    "role=admin grant=read ~a resetgrants, off ~a",
    "on >a ~a &b role=admin grant=read +@all reset, off",
    "~a &b +get allkeys allchannels allcommands, off ~* &* +@all",
    "role=admin +get nocommands, off role=admin -@all",
    "~a %R~* &b &c grant=read, off ~a %R~* &b &c grant=read",
    "+get +set -get, off +set -get"
  })
  void laterRulesReplaceEarlierOnes(String given, String stored) {
    assertThat(rules(given).rules()).containsExactly(stored.split(" "));
  }

  @Test
  void oldPasswordsCanBeRemoved() {
    List<String> newest = rules("on >b").rules();

    assertThat(newest).hasSize(2).isNotEqualTo(rules("on >a").rules());
    assertThat(rules("on >a >b keepnewest").rules()).isEqualTo(newest);
    assertThat(rules("on >a >b <a").rules()).isEqualTo(newest);
  }

  /** An operator would believe that it has taken a permission or a password away. */
  @ParameterizedTest
  @ValueSource(strings = {"<other", "-gte", "-get\n", "~a\n", "of", "drop=admin", "role=raeder"})
  void mistypedRuleIsRefused(String rule) {
    assertThatThrownBy(() -> rules("on >a").with(List.of(rule), "get"::equals))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("rule 1: ");
  }

  /** The empty name is that of clients that have not authenticated. */
  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "a\n"})
  void userNeedsAPrintableName(String name) {
    assertThatThrownBy(() -> UserRules.initial(name)).hasMessageStartingWith("a user's name");
  }

  @Test
  void userHasALimitedNumberAndLengthOfPatterns() {
    UserRules some = rules(">a &c").with(patterns(1022, 4), _ -> true);

    assertThatThrownBy(() -> some.with(List.of("~more"), _ -> true))
        .hasMessage("more than 1024 passwords and patterns");
    assertThatThrownBy(() -> rules("on").with(patterns(66, 1000), _ -> true))
        .hasMessageContaining("more than 65536 characters");
  }

  private static List<String> patterns(int count, int length) {
    return IntStream.range(1000, 1000 + count)
        .mapToObj(i -> "~" + i + "x".repeat(length - 4))
        .toList();
  }

  @Test
  void lockingAUserOutNeedsNoFreeHeap() {
    assertThat(UserRules.heapBytes(rules("on ~a off -@all").rules()))
        .isEqualTo(UserRules.heapBytes(rules("on ~a").rules()));
  }

  @Test
  void disabledUserHasNoPermissionForTheCluster() {
    var table = StandardCommands.table().ruled();
    assertThat(rules("on +@all").allows(Verb.MANAGE, table)).isTrue();
    assertThat(rules("off +@all").allows(Verb.MANAGE, table)).isFalse();
    assertThat(rules("on role=writer").allows(Verb.MANAGE, table)).isFalse();
  }

  @Test
  void commandRulesKeepTheKeysOfARole() {
    Grants grants = grants("role=reader -keys &own*");

    assertThat(grants.keys(Verb.READ, "default").isAll()).isTrue();
    assertThat(grants.allows(Verb.WRITE)).isFalse();
    assertThat(grants.channels(Verb.PUBLISH).inOrder()).containsExactly(Bytes.utf8("own"));
    assertThat(grants("~*").commands().allow("get")).as("without a role").isFalse();
  }

  @Test
  void onlyARuleWithItsNameDeniesTheJavaClient() {
    assertThat(grants("-@all +get").commands().allow("memdi|do")).isTrue();
    assertThat(grants("+@all -memdi|do").commands().allow("memdi|do")).isFalse();
  }

  @Test
  void onlyUsersWithRulesForAllKeyspacesNeedNoPatternForKeylessCommands() {
    List<String> ofKeyspace = List.of("+@all", "grant=read cache/");

    assertThat(grants("+@all ~a").areRedisRules()).isTrue();
    assertThat(grants("role=reader").areRedisRules()).isFalse();
    assertThat(UserRules.of(ofKeyspace).toUser("u", List::of).grants().areRedisRules()).isFalse();
  }

  @Test
  void limitedUserWithAPasswordHasItsOwnSeal() {
    SessionSeal seal = rules("on >a role=writer").toUser("u", List::of).seal();

    assertThat(SessionSeal.COMMON.fits("c", 1, seal.on("c", 1))).isFalse();
    assertThat(seal)
        .isEqualTo(rules("on >a role=reader").toUser("u", List::of).seal())
        .isNotEqualTo(rules("on >b role=writer").toUser("u", List::of).seal());
  }

  @Test
  void patternNeverStandsForAllKeysOrHiddenOnes() {
    Prefixes keys = grants("~ ~?* ~*[a]* +@all").keys(Verb.READ, "default");

    assertThat(keys.contains(Bytes.utf8("x"))).isTrue();
    assertThat(keys.covers(Bytes.utf8("x"))).isFalse();
    assertThat(keys.contains(Bytes.EMPTY)).isFalse();
    assertThat(keys.contains(Database.name(ScriptCommand.LOADED))).isFalse();
  }

  @Test
  void nodeIsClosedUntilItKnowsTheUsers() {
    UserFeed feed = new UserFeed();
    var cluster = new AccessControl.Cluster(feed, List::of, Duration.ZERO, Optional::empty);
    var settings = new AccessSettings("", false, "admin", false, false);
    Origin origin = new Origin("http", "192.0.2.1");
    try (var access =
        new AccessControl(settings, "a", new MachineClock(), new SimpleMeterRegistry(), cluster)) {
      Caller anybody = access.anonymous(origin);
      assertThat(Need.READ.isMetBy(anybody.user())).isFalse();
      assertThat(access.authenticate(origin, "u", Bytes.utf8("x")).toCompletableFuture().join())
          .isInstanceOf(Authentication.Busy.class);

      feed.follow(new TreeMap<>());
      assertThat(anybody.user().grants().isUnlimited()).isTrue();

      feed.follow(new TreeMap<>(Map.of("default", new UserFeed.Stored("1", List.of("off"), true))));
      assertThat(Need.USER.isMetBy(anybody.user())).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-cluster|reset",
        "+arcount",
        "+vadd",
        "-@array",
        "+script|debug",
        "+sentinel|set"
      })
  void ruleMayNameWhatOnlyRedisHas(String rule) {
    var table = StandardCommands.table().ruled();
    assertThat(UserRules.isCommand(rule.substring(1), table)).isTrue();
    assertThat(UserRules.isCommand(rule.substring(1) + "x", table)).isFalse();
    assertThat(grants("~* +get " + rule).commands()).isEqualTo(grants("~* +get").commands());
  }

  @Test
  void skipSanitizePayloadIsAcceptedAndNotStored() {
    assertThat(rules("on alldbs skip-sanitize-payload").rules()).containsExactly("on");
  }

  @Test
  void waitIsABlockingCommand() {
    CommandPermissions commands = grants("+@all -@blocking").commands();
    assertThat(List.of("wait", "waitaof")).noneMatch(commands::allow);
  }

  @ParameterizedTest
  @ValueSource(strings = {">", "<", "#", "~", "%R~", "&", "+", "role=", "grant=read default/"})
  void noRuleMayBeLong(String start) {
    assertThatThrownBy(
            () -> UserRules.initial("u").with(List.of(start + "x".repeat(1024)), _ -> true))
        .hasMessage("rule 1: it has more than 1024 bytes");
  }
}
