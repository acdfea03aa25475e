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
    var settings = new AccessSettings("", false, "", false, false);
    Origin origin = new Origin("http", "192.0.2.1");
    try (var access =
        new AccessControl(settings, "a", new MachineClock(), new SimpleMeterRegistry(), cluster)) {
      Caller anybody = access.anonymous(origin);
      assertThat(Need.READ.isMetBy(anybody.user())).isFalse();
      assertThat(access.authenticate(origin, "u", Bytes.utf8("x")).toCompletableFuture().join())
          .isInstanceOf(Authentication.Busy.class);

      feed.follow(new TreeMap<>());
      assertThat(anybody.user().grants().isUnlimited()).isTrue();

      feed.follow(new TreeMap<>(Map.of("default", new UserFeed.Stored("1", List.of("off")))));
      assertThat(Need.USER.isMetBy(anybody.user())).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-cluster|reset", "+arcount", "+vadd", "-@array", "+hotkeys|get", "+sentinel|set"})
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
