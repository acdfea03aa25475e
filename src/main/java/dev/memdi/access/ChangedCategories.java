package dev.memdi.access;

import dev.memdi.config.UserFeed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the users whose permissions changed when memdi 0.5 gave the search commands Redis'
 * categories. Stored rules are evaluated with today's categories, and both releases have users.
 */
public final class ChangedCategories {
  /** Each command with its categories in 0.4 and since 0.5, apart from {@code search}. */
  private record Change(String command, Need need, String before, String now) {
    RuledCommand in(String categories) {
      return new RuledCommand(command, Set.of(("search " + categories).split(" ")), need);
    }
  }

  private static final List<Change> CHANGES =
      List.of(
          new Change("ft._list", Need.READ, "read slow", "admin slow"),
          new Change("ft.aggregate", Need.READ, "read slow", "read fast"),
          new Change("ft.aliasadd", Need.WRITE, "write slow", ""),
          new Change("ft.aliasdel", Need.WRITE, "write slow", ""),
          new Change("ft.aliasupdate", Need.WRITE, "write slow", ""),
          new Change("ft.alter", Need.WRITE, "write slow", ""),
          new Change("ft.create", Need.WRITE, "write slow", ""),
          new Change("ft.info", Need.READ, "read slow", ""),
          new Change("ft.search", Need.READ, "read slow", "read"),
          new Change("ft.tagvals", Need.READ, "read slow", "read slow dangerous"));

  private static final List<RuledCommand> BEFORE =
      CHANGES.stream().map(it -> it.in(it.before)).toList();
  private static final List<RuledCommand> NOW = CHANGES.stream().map(it -> it.in(it.now)).toList();

  /** The commands that came with 0.5. A rule that names one was written for its categories. */
  private static final List<String> NEW_COMMANDS = List.of("ft.config", "ft.cursor", "ft.hybrid");

  private ChangedCategories() {}

  /** The rules that give a user the permissions that it had in 0.4; empty if it needs none. */
  public static List<String> restoring(UserFeed.Stored user) {
    if (user.knowsCategories()) {
      return List.of();
    }
    // a user may have a thousand patterns, and each request for the cluster's health comes here
    List<String> ofCommands =
        user.rules().stream()
            .filter(it -> Stream.of("+", "-", "role=", "grant=").anyMatch(it::startsWith))
            .toList();
    if (ofCommands.stream()
        .anyMatch(rule -> NEW_COMMANDS.stream().anyMatch(name -> rule.startsWith(name, 1)))) {
      return List.of();
    }
    UserRules rules = UserRules.of(ofCommands);
    CommandPermissions before = rules.toUser("user", () -> BEFORE).grants().commands();
    CommandPermissions now = rules.toUser("user", () -> NOW).grants().commands();
    return CHANGES.stream()
        .map(Change::command)
        .filter(command -> before.allow(command) != now.allow(command))
        .map(command -> (before.allow(command) ? "+" : "-") + command)
        .toList();
  }

  /** One warning for all users who have gained and lost the same commands. */
  public static List<String> warnings(UserFeed feed) {
    Map<List<String>, List<String>> names = new LinkedHashMap<>();
    feed.users()
        .ifPresent(all ->
            all.forEach((name, user) ->
                names.computeIfAbsent(restoring(user), _ -> new ArrayList<>()).add(name)));
    names.remove(List.of());
    return names.entrySet().stream().map(it -> warning(it.getValue(), it.getKey())).toList();
  }

  static String warning(List<String> users, List<String> restoring) {
    return ("The rules of %s %s allow other search commands than in memdi 0.4. Restore the old"
            + " permissions, or reverse a sign to keep a new one: memdi user set %s -- %s")
        .formatted(
            users.size() == 1 ? "the user" : "the users",
            String.join(", ", users),
            users.size() == 1 ? users.getFirst() : "NAME",
            String.join(" ", restoring));
  }
}
