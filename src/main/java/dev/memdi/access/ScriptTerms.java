package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The terms of a script besides its keys, as the text {@link Step.Script.Allowed#commands}. The
 * others follow the commands, as in {@code "- keys @events 6e657773: "}. Release 0.2.0 takes these
 * words for names of commands and ignores them, so they need no feature level. Patterns follow, as
 * in {@code "read~613f "}, before {@code "@rules "}.
 *
 * @param areRedisRules see {@link Grants#areRedisRules}
 */
public record ScriptTerms(
    CommandPermissions commands,
    Prefixes subscribe,
    ScriptAudit.Scope audit,
    boolean areRedisRules) {
  private static final String EVENTS = "@events ";
  private static final String WRITES = "@writes ";
  private static final String RULES = "@rules ";
  private static final String END_OF_PREFIX = ": ";

  public static ScriptTerms of(Step.Script.Allowed allowed) {
    String text = allowed.commands();
    int mark = text.indexOf('@');
    if (mark < 0) { // from an embedding application, or from release 0.2.0
      return new ScriptTerms(
          new CommandPermissions(text),
          allowed.isAll() ? Prefixes.ALL : Prefixes.NONE,
          ScriptAudit.Scope.NOTHING,
          false);
    }
    List<Bytes> subscribe = new ArrayList<>();
    for (int at = text.indexOf(' ', mark) + 1, end;
        (end = text.indexOf(END_OF_PREFIX, at)) >= 0;
        at = end + END_OF_PREFIX.length()) {
      subscribe.add(Bytes.wrap(HexFormat.of().parseHex(text, at, end)));
    }
    CommandPermissions commands = new CommandPermissions(text.substring(0, mark));
    return new ScriptTerms(
        commands.allowAll() ? CommandPermissions.UNSTATED : commands,
        names(allowed, Verb.SUBSCRIBE, subscribe),
        text.startsWith(EVENTS, mark)
            ? ScriptAudit.Scope.EVENTS
            : text.startsWith(WRITES, mark) ? ScriptAudit.Scope.WRITES : ScriptAudit.Scope.NOTHING,
        text.contains(RULES));
  }

  /** The keys or channels on which a script may use a verb: these prefixes, and its patterns. */
  public static Prefixes names(Step.Script.Allowed allowed, Verb verb, List<Bytes> prefixes) {
    String text = allowed.commands();
    if (text.indexOf('~') < 0) {
      return new Prefixes(prefixes);
    }
    String start = verb.word() + "~";
    return new Prefixes(
        prefixes,
        Stream.of(text.split(" "))
            .filter(word -> word.startsWith(start))
            .map(word -> Bytes.wrap(HexFormat.of().parseHex(word, start.length(), word.length())))
            .toList());
  }


  /** The terms of a user's script. */
  public static String text(Grants grants, String keyspace, boolean auditsWrites) {
    StringBuilder text =
        new StringBuilder(grants.commands().areStated() ? grants.commands().text() : "- ");
    text.append(auditsWrites ? WRITES : EVENTS);
    for (Bytes prefix : grants.channels(Verb.SUBSCRIBE).inOrder()) {
      text.append(HexFormat.of().formatHex(prefix.array())).append(END_OF_PREFIX);
    }
    for (Verb verb : List.of(Verb.READ, Verb.WRITE, Verb.PUBLISH, Verb.SUBSCRIBE)) {
      for (Bytes pattern : grants.keys(verb, keyspace).patterns()) {
        text.append(verb.word())
            .append('~')
            .append(HexFormat.of().formatHex(pattern.array()))
            .append(' ');
      }
    }
    return text.append(grants.areRedisRules() && !grants.isUnlimited() ? RULES : "").toString();
  }
}
