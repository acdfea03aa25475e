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
    ScriptTerms terms = ScriptTermsCodec.decode(allowed);

    for (RuledCommand command : COMMANDS) {
      assertThat(terms.commands().allow(command.name()))
          .isEqualTo(grants.commands().allow(command.name()));
    }
    assertThat(terms.read()).isEqualTo(grants.keys(Verb.READ, "default"));
    assertThat(terms.write()).isEqualTo(grants.keys(Verb.WRITE, "default"));
    assertThat(terms.publish()).isEqualTo(grants.channels(Verb.PUBLISH));
    assertThat(terms.subscribe()).isEqualTo(grants.channels(Verb.SUBSCRIBE));
    assertThat(terms.areRedisRules()).isEqualTo(grants.areRedisRules());
  }

  /** Earlier releases have written both forms. */
  @ParameterizedTest
  @ValueSource(strings = {"- set del ", "- set del @silent "})
  void storedTermsMayAskForNoAudit(String text) {
    ScriptTerms terms =
        ScriptTermsCodec.decode(new Step.Script.Allowed(List.of(), List.of(), List.of(), text));

    assertThat(terms.audit()).isEqualTo(ScriptAudit.Scope.NOTHING);
    assertThat(terms.commands())
        .isEqualTo(new CommandPermissions(CommandPermissions.Kind.ALL_BUT, List.of("set", "del")));
  }

  @Test
  void scriptWithoutTermsSeesChannelsOnlyIfItIsUnlimited() {
    var limited = new Step.Script.Allowed(List.of(Bytes.utf8("a")), List.of(), List.of(), "");

    assertThat(ScriptTermsCodec.decode(limited).subscribe()).isEqualTo(Prefixes.NONE);
    assertThat(ScriptTermsCodec.decode(Step.Script.Allowed.ALL).subscribe())
        .isEqualTo(Prefixes.ALL);
  }
}
