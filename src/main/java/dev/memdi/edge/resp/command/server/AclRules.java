package dev.memdi.edge.resp.command.server;

import dev.memdi.access.Grants;
import dev.memdi.access.Prefixes;
import dev.memdi.access.RuleWords;
import dev.memdi.access.User;
import dev.memdi.access.UserRules;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The grants of a user in the notation of Redis. Redis has one keyspace, so only the keys of one
 * are shown. It also has one permission for both publishing and subscribing.
 *
 * @param given the rules of a user of the cluster
 */
record AclRules(User user, String keyspace, Optional<UserRules> given) {

  /** A line of {@code ACL LIST}. */
  String line() {
    String channels = channels();
    boolean all = given.isPresent() ? channels.equals("&*") : user.grants().isUnlimited();
    return Stream.of(
            "user " + user.redisName(),
            String.join(" ", flags()),
            String.join(" ", hashes().stream().map("#"::concat).toList()),
            keys(),
            all ? channels : ("resetchannels " + channels).strip(),
            commands())
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(" "));
  }

  List<String> flags() {
    if (given.isPresent()) {
      return Stream.concat(given.get().flags().stream(), Stream.of("sanitize-payload")).toList();
    }
    if (!user.isAnonymous()) {
      return List.of("on");
    }
    return List.of(user.grants().list().isEmpty() ? "off" : "on", "nopass");
  }

  /** The hashes of the file stay in the file. */
  List<String> hashes() {
    return given.map(UserRules::hashes).orElse(List.of());
  }

  String commands() {
    if (given.isPresent()) {
      return RuleWords.line(given.get().commandRules());
    }
    Grants grants = user.grants();
    if (grants.isUnlimited()) {
      return "+@all";
    }
    List<String> rules = new ArrayList<>(List.of("-@all"));
    if (!user.isAnonymous() || !grants.list().isEmpty()) {
      rules.add("+@connection");
    }
    if (grants.allows(Verb.READ)) {
      rules.add("+@read");
    }
    if (grants.allows(Verb.WRITE)) {
      rules.add("+@write");
    }
    if (grants.allows(Verb.PUBLISH) || grants.allows(Verb.SUBSCRIBE)) {
      rules.add("+@pubsub");
    }
    if (grants.allows(Verb.STATUS)) {
      rules.add("+info");
    }
    if (grants.allows(Verb.OPERATE)) {
      rules.add("+@admin");
    }
    if (grants.allows(Verb.MANAGE)) {
      rules.add("+acl");
    }
    return RuleWords.line(rules);
  }

  String keys() {
    if (given.isPresent()) {
      return RuleWords.line(given.get().keyRules());
    }
    Prefixes read = user.grants().keys(Verb.READ, keyspace);
    Prefixes write = user.grants().keys(Verb.WRITE, keyspace);
    List<String> rules = new ArrayList<>();
    read.inOrder()
        .forEach(prefix -> rules.add((write.contains(prefix) ? "~" : "%R~") + glob(prefix)));
    write.inOrder().stream()
        .filter(prefix -> !read.inOrder().contains(prefix))
        .forEach(prefix -> rules.add((read.contains(prefix) ? "~" : "%W~") + glob(prefix)));
    return RuleWords.line(rules);
  }

  String channels() {
    if (given.isPresent()) {
      return RuleWords.line(given.get().channelRules());
    }
    Grants grants = user.grants();
    List<Bytes> all = new ArrayList<>(grants.channels(Verb.PUBLISH).inOrder());
    all.addAll(grants.channels(Verb.SUBSCRIBE).inOrder());
    return RuleWords.line(
        new Prefixes(all).inOrder().stream().map(prefix -> "&" + glob(prefix)).toList());
  }

  private static String glob(Bytes prefix) {
    return prefix.utf8().replaceAll("[\\\\*?\\[]", "\\\\$0") + "*";
  }
}
