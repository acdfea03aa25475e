package dev.memdi.edge.resp.command.server;

import dev.memdi.access.RuleWords;
import dev.memdi.access.User;
import dev.memdi.access.UserRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A user as {@code ACL LIST} and {@code ACL GETUSER} show it. */
record AclRules(String name, UserRules rules, boolean isOfCluster) {

  /**
   * A user of a file or of the settings, without its hashes. Redis' rules would allow more than its
   * grants do: they know no keyspaces, and have one permission for publishing and subscribing.
   */
  static AclRules ofGrants(User user) {
    boolean isLockedOut = user.isAnonymous() && user.grants().list().isEmpty();
    List<String> rules = new ArrayList<>();
    rules.add(isLockedOut ? "off" : "on");
    rules.add(user.isAnonymous() ? "nopass" : "resetpass");
    rules.addAll(
        user.grants().isUnlimited()
            ? List.of("~*", "&*", "+@all")
            : user.grants().list().stream().map(grant -> "grant=" + grant).toList());
    return new AclRules(user.redisName(), UserRules.of(rules), false);
  }

  /** A line of {@code ACL LIST}. */
  String line() {
    String channels = channels();
    return Stream.of(
            "user " + name,
            String.join(" ", flags()),
            String.join(" ", rules.hashes().stream().map("#"::concat).toList()),
            keys(),
            channels.equals("&*") ? channels : ("resetchannels " + channels).strip(),
            commands())
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(" "));
  }

  List<String> flags() {
    return isOfCluster
        ? Stream.concat(rules.flags().stream(), Stream.of("sanitize-payload")).toList()
        : rules.flags();
  }

  String commands() {
    return RuleWords.line(rules.commandRules());
  }

  String keys() {
    return RuleWords.line(rules.keyRules());
  }

  String channels() {
    return RuleWords.line(rules.channelRules());
  }
}
