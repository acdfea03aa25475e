package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.CommandRights;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Secrets;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.command.scan.Glob;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the rules of {@code ACL SETUSER} make of a user. It does not change once it is built. */
public final class AclUser {
  private static final int MOST_RULES = 1024;
  private static final int LONGEST_RULE = 1024;
  private static final Set<Verb> KEYS = Set.of(Verb.READ, Verb.WRITE);
  private static final Set<Verb> CHANNELS = Set.of(Verb.PUBLISH, Verb.SUBSCRIBE);

  /** In Redis, the right to a server's command is enough to use it. */
  private static final Grant SERVER =
      new Grant(Set.of(Verb.STATUS, Verb.OPERATE, Verb.MANAGE), Optional.empty(), Bytes.EMPTY);

  private final CommandTable table;
  private final Set<String> hashes = new LinkedHashSet<>();
  private final Set<Grant> grants = new LinkedHashSet<>();
  private final Set<String> commandRules = new LinkedHashSet<>(List.of("-@all"));
  private boolean enabled;
  private boolean needsPassword = true;

  /** A new user, who is disabled and may do nothing. */
  AclUser(CommandTable table) {
    this.table = table;
  }

  /** Throws {@link IllegalArgumentException}. It quotes no rule, since that may be a secret. */
  AclUser with(List<Bytes> rules) {
    AclUser next = new AclUser(table);
    next.hashes.addAll(hashes);
    next.grants.addAll(grants);
    next.commandRules.clear();
    next.commandRules.addAll(commandRules);
    next.enabled = enabled;
    next.needsPassword = needsPassword;
    require(rules.size() <= MOST_RULES, "more than " + MOST_RULES + " rules");
    for (int i = 0; i < rules.size(); i++) {
      try {
        next.apply(rules.get(i));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("rule " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    require(
        next.hashes.size() + next.grants.size() <= MOST_RULES,
        "more than " + MOST_RULES + " passwords and patterns");
    return next;
  }

  private void apply(Bytes rule) {
    require(rule.length() <= LONGEST_RULE, "it has more than " + LONGEST_RULE + " bytes");
    String lower = rule.utf8().toLowerCase(Locale.ROOT);
    switch (lower) {
      case "on", "off" -> enabled = lower.equals("on");
      case "nopass", "resetpass" -> {
        hashes.clear();
        needsPassword = lower.equals("resetpass");
      }
      case "allkeys" -> applyAll("~*");
      case "allchannels" -> applyAll("&*");
      case "allcommands" -> applyAll("+@all");
      case "nocommands" -> applyAll("-@all");
      case "resetkeys" -> grants.removeIf(grant -> !Collections.disjoint(grant.verbs(), KEYS));
      case "resetchannels" -> grants.removeIf(grant -> grant.verbs().equals(CHANNELS));
      case "reset" -> applyAll("resetpass", "resetkeys", "resetchannels", "off", "-@all");
      case "", "sanitize-payload", "clearselectors" -> {} // these always hold
      default -> applyWithArgument(rule, lower);
    }
  }

  private void applyAll(String... rules) {
    Arrays.stream(rules).map(Bytes::utf8).forEach(this::apply);
  }

  private void applyWithArgument(Bytes rule, String lower) {
    Bytes rest = rule.from(1);
    switch (lower.charAt(0)) {
      case '>' -> addPassword(hashOf(rest));
      case '#' -> addPassword(rest.utf8());
      case '<' -> removePassword(hashOf(rest));
      case '!' -> removePassword(rest.utf8());
      case '~' -> grant(KEYS, rest);
      case '&' -> grant(CHANNELS, rest);
      case '%' -> {
        int pattern = lower.indexOf('~') + 1;
        grant(verbs(lower.substring(0, pattern)), rule.from(pattern));
      }
      case '+', '-' -> addCommandRule(lower);
      case '(' -> throw new IllegalArgumentException("memdi has no selectors: add a second user");
      default -> throw new IllegalArgumentException("Syntax error");
    }
  }

  private static Set<Verb> verbs(String start) {
    return switch (start) {
      case "%r~" -> Set.of(Verb.READ);
      case "%w~" -> Set.of(Verb.WRITE);
      case "%rw~", "%wr~" -> KEYS;
      default -> throw new IllegalArgumentException("Syntax error");
    };
  }

  private void addPassword(String hash) {
    require(hash.matches("[0-9a-f]{64}"), "a hash has 64 hexadecimal digits in lower case");
    hashes.add(hash);
    needsPassword = true;
  }

  private void removePassword(String hash) {
    require(hashes.remove(hash), "the user does not have this password");
  }

  private void grant(Set<Verb> verbs, Bytes pattern) {
    Bytes prefix = Glob.of(pattern).prefix();
    require(
        pattern.equals(prefix.concat(Bytes.utf8("*"))),
        "a pattern must be a prefix and one star, as in ~orders:*");
    grants.add(new Grant(verbs, Optional.empty(), prefix));
  }

  private void addCommandRule(String rule) {
    String name = rule.substring(1);
    require(table.all().stream().anyMatch(named(name)), "Unknown command or category name in ACL");
    commandRules.removeIf(earlier -> name.equals("@all") || earlier.substring(1).equals(name));
    commandRules.add(rule);
  }

  private static Predicate<Command> named(String name) {
    if (name.startsWith("@")) {
      Optional<Category> category = Category.named(name.substring(1));
      return command -> name.equals("@all") || category.filter(command::isIn).isPresent();
    }
    String ofSubcommands = name + "|";
    return command -> command.name().equals(name) || command.name().startsWith(ofSubcommands);
  }

  /** The rights, as the guards check them. */
  User toUser(String name) {
    Set<String> denied = new HashSet<>();
    for (String rule : commandRules) {
      Set<String> names =
          table.all().stream()
              .filter(named(rule.substring(1)).and(it -> !it.has(Command.Flag.NO_AUTH)))
              .map(Command::name)
              .collect(Collectors.toSet());
      var _ = rule.startsWith("+") ? denied.removeAll(names) : denied.addAll(names);
    }
    if (!denied.isEmpty()) { // the Java client's requests can do the work of any command
      denied.addAll(List.of("memdi|hello", "memdi|do"));
    }
    List<Grant> all = new ArrayList<>(grants);
    all.add(SERVER);
    List<String> allowed =
        table.all().stream().map(Command::name).filter(it -> !denied.contains(it)).toList();
    Grants rights = new Grants(all, CommandRights.of(allowed, denied));
    return new User(name, List.of(), rights, User.ANYBODY.seal()); // any client can be that user
  }

  boolean accepts(Bytes password) {
    return enabled && (!needsPassword || hashes.contains(hashOf(password)));
  }

  public List<String> flags() {
    String state = enabled ? "on" : "off";
    return needsPassword ? List.of(state) : List.of(state, "nopass");
  }

  public String commands() {
    return String.join(" ", commandRules);
  }

  private static String hashOf(Bytes password) {
    return HexFormat.of().formatHex(Secrets.sha256(password).array());
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
