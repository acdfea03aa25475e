package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptTermsTest {
  private static final List<RuledCommand> COMMANDS =
      Stream.of("get", "set", "del").map(it -> new RuledCommand(it, Set.of(), Need.READ)).toList();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "+get ~a* &news.* &sport.*",
        "+@all -del %R~r? %W~w? ~both? &c? &d*",
        "+@all ~a*",
        "role=reader",
        "role=reader -set",
        "grant=subscribe"
      })
  void scriptHasThePermissionsOfItsUser(String rules) {
    Grants grants = UserRules.of(List.of(rules.split(" "))).toUser("u", () -> COMMANDS).grants();
    Step.Script.Allowed allowed = grants.keyPermissions("default").ofScripts(false);
    ScriptTerms terms = ScriptTerms.of(allowed);

    for (RuledCommand command : COMMANDS) {
      assertThat(terms.commands().allow(command.name()))
          .isEqualTo(grants.commands().allow(command.name()));
    }
    assertThat(ScriptTerms.names(allowed, Verb.READ, allowed.read()))
        .isEqualTo(grants.keys(Verb.READ, "default"));
    assertThat(ScriptTerms.names(allowed, Verb.WRITE, allowed.write()))
        .isEqualTo(grants.keys(Verb.WRITE, "default"));
    assertThat(ScriptTerms.names(allowed, Verb.PUBLISH, allowed.publish()))
        .isEqualTo(grants.channels(Verb.PUBLISH));
    assertThat(terms.subscribe()).isEqualTo(grants.channels(Verb.SUBSCRIBE));
    assertThat(terms.areRedisRules()).isEqualTo(grants.areRedisRules());
  }

  @Test
  void scriptWithoutTermsSeesChannelsOnlyIfItIsUnlimited() {
    var limited = new Step.Script.Allowed(List.of(Bytes.utf8("a")), List.of(), List.of(), "");

    assertThat(ScriptTerms.of(limited).subscribe()).isEqualTo(Prefixes.NONE);
    assertThat(ScriptTerms.of(Step.Script.Allowed.ALL).subscribe()).isEqualTo(Prefixes.ALL);
  }
}
