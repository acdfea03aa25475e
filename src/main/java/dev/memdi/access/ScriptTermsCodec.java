package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Encodes {@link ScriptTerms} as a {@link Step.Script.Allowed}, whose form logs and the public API
 * fix. Its text has these words, each followed by a space:
 *
 * <pre>
 *   + get set    only these commands; after a minus, all others
 *   &#64;events      the scope of the audit
 *   6e657773:    each prefix to subscribe to
 *   read~613f    each pattern, with its verb
 *   &#64;rules       if Redis' rules limit the user
 * </pre>
 *
 * <p>An embedding application, or a log of release 0.2.0, may have only the commands, or no text.
 */
public final class ScriptTermsCodec {
  private static final String RULES = "@rules";
  private static final HexFormat HEX = HexFormat.of();

  private ScriptTermsCodec() {}

  public static Step.Script.Allowed encode(ScriptTerms terms) {
    boolean only = terms.commands().kind() == CommandPermissions.Kind.ONLY;
    StringBuilder text = new StringBuilder(only ? "+ " : "- ");
    terms.commands().names().forEach(name -> text.append(name).append(' '));
    text.append(wordOf(terms.audit())).append(' ');
    terms.subscribe().inOrder().forEach(it -> text.append(HEX.formatHex(it.array())).append(": "));
    for (Verb verb : List.of(Verb.READ, Verb.WRITE, Verb.PUBLISH, Verb.SUBSCRIBE)) {
      for (Bytes pattern : terms.names(verb).patterns()) {
        text.append(verb.word()).append('~').append(HEX.formatHex(pattern.array())).append(' ');
      }
    }
    text.append(terms.areRedisRules() ? RULES + " " : "");
    return new Step.Script.Allowed(
        terms.read().inOrder(),
        terms.write().inOrder(),
        terms.publish().inOrder(),
        text.toString());
  }

  public static ScriptTerms decode(Step.Script.Allowed allowed) {
    String text = allowed.commands();
    int mark = text.indexOf('@');
    CommandPermissions commands = commands(mark < 0 ? text : text.substring(0, mark));
    List<String> words = mark < 0 ? List.of() : List.of(text.substring(mark).split(" "));
    List<Bytes> subscribe =
        words.stream()
            .filter(word -> word.endsWith(":"))
            .map(word -> Bytes.wrap(HEX.parseHex(word, 0, word.length() - 1)))
            .toList();
    return new ScriptTerms(
        names(allowed.read(), Verb.READ, words),
        names(allowed.write(), Verb.WRITE, words),
        names(allowed.publish(), Verb.PUBLISH, words),
        allowed.isAll() ? Prefixes.ALL : names(subscribe, Verb.SUBSCRIBE, words),
        mark >= 0 && commands.allowAll() ? CommandPermissions.UNSTATED : commands,
        words.contains(RULES),
        Stream.of(ScriptAudit.Scope.values())
            .filter(scope -> words.contains(wordOf(scope)))
            .findFirst()
            .orElse(ScriptAudit.Scope.NOTHING));
  }

  private static String wordOf(ScriptAudit.Scope audit) {
    return switch (audit) {
      case NOTHING -> "@silent";
      case EVENTS -> "@events";
      case WRITES -> "@writes";
    };
  }

  private static CommandPermissions commands(String text) {
    return text.isEmpty()
        ? CommandPermissions.UNSTATED
        : new CommandPermissions(
            text.startsWith("+") ? CommandPermissions.Kind.ONLY : CommandPermissions.Kind.ALL_BUT,
            Stream.of(text.split(" ")).skip(1).toList());
  }

  private static Prefixes names(List<Bytes> prefixes, Verb verb, List<String> words) {
    String start = verb.word() + "~";
    return new Prefixes(
        prefixes,
        words.stream()
            .filter(word -> word.startsWith(start))
            .map(word -> Bytes.wrap(HEX.parseHex(word, start.length(), word.length())))
            .toList());
  }
}
