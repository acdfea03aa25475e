package dev.memdi.cli.migration;

import dev.memdi.access.RuleWords;
import dev.memdi.access.RuledCommand;
import dev.memdi.access.UserRules;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A user of Redis with memdi's rules. It never has more permissions than in Redis. A rule that
 * memdi lacks is left out if it allows something. If it may forbid something, the user is disabled.
 *
 * @param losses the rules that were left out, and what follows from that
 */
record MovedUser(String name, UserRules rules, List<String> losses) {
  /** The rules of Redis, and those that {@code ACL LIST} of memdi adds. */
  private static final Pattern KNOWN =
      Pattern.compile(
          "(?i:on|off|nopass|reset(pass|keys|channels)?|all(keys|channels|commands)|nocommands)"
              + "|(?s:([#!~%&+-]|role=|grant=).*)");

  /**
   * @throws IllegalArgumentException if memdi does not allow the name
   */
  static MovedUser of(String name, RedisSetup setup, List<RuledCommand> table) {
    var _ = UserRules.initial(name);
    Translation user =
        new Translation(
            table, "allchannels".equalsIgnoreCase(setup.settings.get("acl-pubsub-default")));
    user.add("reset", 0);
    Iterator<String> rules = setup.users.getOrDefault(name, List.of()).iterator();
    for (int number = 1; rules.hasNext(); number++) {
      StringBuilder rule = new StringBuilder(rules.next());
      while (rule.indexOf("(") == 0 && !rule.toString().endsWith(")") && rules.hasNext()) {
        rule.append(' ').append(rules.next());
      }
      user.add(rule.toString(), number);
    }
    setup.hiddenCommands.stream()
        .filter(command -> table.stream().anyMatch(it -> it.name().equals(command)))
        .forEach(command -> user.add("-" + command, 0));
    return user.end(name);
  }

  boolean isDefault() {
    return name.equals(UserRules.DEFAULT);
  }

  /** Whether this is {@code default} as a new Redis and a new cluster have it. */
  boolean isInitial() {
    return isDefault() && rules.rules().equals(UserRules.initial(name).rules());
  }

  /** The rules without the hashes: they have no salt, so a short password is easy to find. */
  String text() {
    int count = rules.hashes().size();
    List<String> words = new ArrayList<>(rules.flags());
    words.addAll(rules.permissions());
    String passwords = count == 1 ? " (1 password)" : " (%d passwords)".formatted(count);
    return RuleWords.line(words) + (words.contains("nopass") ? "" : passwords);
  }

  private static final class Translation {
    private final List<RuledCommand> table;
    private final boolean hasAllChannels;
    private final List<String> losses = new ArrayList<>();
    private final List<String> selectors = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();
    private UserRules rules = UserRules.of(List.of());
    private boolean hasAllDatabases = true;

    Translation(List<RuledCommand> table, boolean hasAllChannels) {
      this.table = table;
      this.hasAllChannels = hasAllChannels;
    }

    void add(String rule, int number) {
      String lower = rule.toLowerCase(Locale.ROOT);
      if (lower.equals("reset")) {
        List.of(losses, selectors).forEach(List::clear);
        hasAllDatabases = true;
        rules = UserRules.of(hasAllChannels ? List.of("&*") : List.of());
      } else if (lower.equals("clearselectors")) {
        selectors.clear();
      } else if (rule.startsWith("(") && rule.endsWith(")")) {
        selectors.add(rule.replaceAll("[#!><][^ )]*", "…"));
      } else if (lower.matches("alldbs|resetdbs|db=.*")) { // Valkey
        hasAllDatabases = lower.equals("alldbs");
      } else if (lower.matches("[+-].+") && !UserRules.isCommand(lower.substring(1), table)) {
        addMissingCommand(lower, number);
      } else if (!lower.matches("((skip-)?sanitize-payload)?") && !tryToAdd(rule)) {
        if (rule.matches("(?s)[~%&+].*")) {
          losses.add("%s is left out: memdi can't store this rule".formatted(rule));
        } else { // perhaps a password without its >
          unknown.add("is disabled, since memdi does not understand its rule " + number);
        }
      }
    }

    private void addMissingCommand(String rule, int number) {
      String parent = rule.substring(1).replaceFirst("\\|.*", "");
      boolean isOfArgument =
          table.stream().anyMatch(it -> it.name().equals(parent))
              && table.stream().noneMatch(it -> it.name().startsWith(parent + "|"));
      if (!isOfArgument) {
        losses.add(rule + " is left out: memdi has no such command or category");
      } else if (rule.startsWith("+")) {
        losses.add(
            "%s is left out: memdi has no rules for arguments. +%s would allow all of them"
                .formatted(rule, parent));
      } else {
        losses.add("%s becomes -%s: memdi has no rules for arguments".formatted(rule, parent));
        add("-" + parent, number);
      }
    }

    private boolean tryToAdd(String rule) {
      if (!KNOWN.matcher(rule).matches()) {
        return false;
      }
      try {
        rules = rules.with(List.of(rule), name -> UserRules.isCommand(name, table));
        return true;
      } catch (IllegalArgumentException _) {
        return false;
      }
    }

    MovedUser end(String name) {
      selectors.forEach(
          it -> losses.add(it + " is left out: memdi has no selectors. Add a second user for it"));
      if (!hasAllDatabases) {
        unknown.add("is disabled, since memdi can't keep a user to some databases");
      }
      losses.addAll(unknown);
      List<String> all = new ArrayList<>(rules.rules());
      if (rules.grantRules().isEmpty()) {
        all.remove("-@all"); // such a user begins so: ACL LIST says it, and a file may not
      }
      if (!unknown.isEmpty()) {
        all.add("off");
      }
      return new MovedUser(name, UserRules.of(all), List.copyOf(losses));
    }
  }
}
