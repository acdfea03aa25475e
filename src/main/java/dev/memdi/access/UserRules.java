package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A user of the cluster, as the rules of {@code ACL SETUSER} and {@code memdi user} describe it. It
 * does not change once it is built, and holds no password.
 *
 * <p>Besides Redis' rules there are {@code role=NAME}, {@code grant=GRANT}, {@code resetgrants},
 * {@code keepnewest}, and {@code #} with a hash as in the file of users.
 */
public final class UserRules {
  /** The user whose rules apply to clients that have not authenticated. */
  public static final String DEFAULT = "default";

  public static final int MAX_USERS = 1024;

  /** The limit on the {@link #heapBytes} of all users: an eighth of the smallest usual heap. */
  public static final long MAX_HEAP_BYTES = 32 << 20;

  /** Why a change is refused that exceeds {@link #MAX_HEAP_BYTES}. */
  public static final String NO_ROOM =
      "the rules of all users would take more than %d MiB of each node's heap: delete users, or"
              .formatted(MAX_HEAP_BYTES >> 20)
          + " replace many patterns by one prefix";

  private static final int MAX_RULES = 1024;
  private static final int MAX_RULE = 1024;
  private static final int MAX_TEXT = 64 * 1024;
  private static final Set<Verb> KEYS = Set.of(Verb.READ, Verb.WRITE);
  private static final Set<Verb> CHANNELS = Set.of(Verb.PUBLISH, Verb.SUBSCRIBE);
  private static final String ROLE = "role=";
  private static final String GRANT = "grant=";
  private static final String SHA256 = "sha256:";

  private final Set<StoredSecret> secrets = new LinkedHashSet<>();
  private final Map<String, Set<Verb>> keys = new LinkedHashMap<>();
  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> roles = new LinkedHashSet<>();
  private final Set<Grant> grants = new LinkedHashSet<>();
  private final Set<String> commands = new LinkedHashSet<>();
  private boolean enabled;
  private boolean needsPassword = true;

  private UserRules() {}

  /** As in Redis, a new user is disabled and may do nothing, and {@code default} may do all. */
  public static UserRules initial(String name) {
    require(
        name.matches("[^\\s\\p{Cntrl}\\uFFFD]{1,128}"),
        "a user's name has 1 to 128 characters of UTF-8, without spaces");
    return of(name.equals(DEFAULT) ? List.of("on", "nopass", "~*", "&*", "+@all") : List.of());
  }

  /** Reads {@link #rules}. A user with a rule of a later release is disabled. */
  public static UserRules of(List<String> stored) {
    UserRules user = new UserRules();
    try {
      stored.forEach(user::apply);
      return user;
    } catch (IllegalArgumentException e) {
      return new UserRules();
    }
  }

  /**
   * Estimates the heap that a user with these {@link #rules} takes at each node. The catalog's
   * replica, its cache, these rules and the grants each hold a copy of a rule. {@code off} and
   * {@code -@all} count as nothing, so that a user can always be locked out.
   */
  public static long heapBytes(List<String> stored) {
    return 4096
        + stored.stream()
            .filter(rule -> !Set.of("on", "off", "-@all").contains(rule))
            .mapToLong(rule -> 400 + 6L * Bytes.utf8(rule).length())
            .sum();
  }

  /** Replaces a password by its hash, so that no other part of the node gets it. */
  public static String withoutPassword(Bytes rule) {
    boolean adds = !rule.isEmpty() && rule.at(0) == '>';
    return rule.length() <= MAX_RULE && (adds || (!rule.isEmpty() && rule.at(0) == '<'))
        ? (adds ? "#" : "!") + HexFormat.of().formatHex(Secrets.sha256(rule.from(1)).array())
        : rule.utf8();
  }

  /** A rule for the audit log. One that is not valid may be a password without its sign. */
  static String withoutSecret(String rule) {
    if (rule.matches("(?s)[><#!].*")) {
      return rule.startsWith(">") || rule.startsWith("#") ? ">***" : "<***";
    }
    try {
      new UserRules().apply(rule);
      return rule;
    } catch (IllegalArgumentException e) {
      return "***";
    }
  }

  /**
   * Returns this user after further rules.
   *
   * @param isCommand whether a name, or a category with its {@code @}, exists
   * @throws IllegalArgumentException quotes no rule, since that may be a secret
   */
  public UserRules with(List<String> rules, Predicate<String> isCommand) {
    UserRules next = of(rules());
    require(rules.size() <= MAX_RULES, "more than " + MAX_RULES + " rules");
    for (int i = 0; i < rules.size(); i++) {
      try {
        String rule = withoutPassword(Bytes.utf8(rules.get(i)));
        require(rule.length() <= MAX_RULE, "it has more than " + MAX_RULE + " bytes");
        require(!rule.matches("(?s).*[\\p{Cntrl}\\uFFFD].*"), "it is no printable UTF-8");
        require(
            !rule.matches("[+-].*") || isCommand.test(rule.substring(1).toLowerCase(Locale.ROOT)),
            "Unknown command or category name in ACL");
        next.apply(rule);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("rule " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    require(
        next.secrets.size() + next.keys.size() + next.channels.size() <= MAX_RULES,
        "more than " + MAX_RULES + " passwords and patterns");
    require(
        next.rules().stream().mapToInt(String::length).sum() <= MAX_TEXT,
        "the user's rules have more than " + MAX_TEXT + " characters");
    return next;
  }

  private void apply(String rule) {
    String lower = rule.toLowerCase(Locale.ROOT);
    switch (lower) {
      case "on", "off" -> enabled = lower.equals("on");
      case "nopass", "resetpass" -> {
        secrets.clear();
        needsPassword = lower.equals("resetpass");
      }
      case "keepnewest" ->
          secrets.retainAll(secrets.stream().skip(Math.max(0, secrets.size() - 1)).toList());
      case "allkeys" -> apply("~*");
      case "allchannels" -> apply("&*");
      case "allcommands" -> apply("+@all");
      case "nocommands" -> apply("-@all");
      case "resetkeys" -> keys.clear();
      case "resetchannels" -> channels.clear();
      case "resetgrants" -> {
        roles.clear();
        grants.clear();
      }
      case "reset" -> {
        List.of("resetpass", "resetkeys", "resetchannels", "resetgrants", "off")
            .forEach(this::apply);
        commands.clear();
      }
      // memdi has no selectors or rules for databases, and always validates the payload of RESTORE
      case "", "sanitize-payload", "skip-sanitize-payload", "clearselectors", "alldbs" -> {}
      default -> applyWithArgument(rule, lower);
    }
  }

  private void applyWithArgument(String rule, String lower) {
    String rest = rule.substring(1);
    switch (rule.charAt(0)) {
      case '#' -> {
        secrets.add(secret(rest));
        needsPassword = true;
      }
      case '!' -> require(secrets.remove(secret(rest)), "the user does not have this password");
      case '~' -> addKeys(KEYS, rest);
      case '%' -> {
        int pattern = rule.indexOf('~') + 1;
        addKeys(verbs(rule.substring(0, pattern)), rule.substring(pattern));
      }
      case '&' -> {
        channels.removeIf(_ -> rest.equals("*"));
        channels.add(rest);
      }
      case '+', '-' -> {
        String name = lower.substring(1);
        commands.removeIf(earlier -> name.equals("@all") || earlier.substring(1).equals(name));
        commands.add(lower);
      }
      case '(' -> throw new IllegalArgumentException("memdi has no selectors: add a second user");
      case '"' -> throw new IllegalArgumentException("a quote is not closed");
      default -> addGrant(rule);
    }
  }

  private void addGrant(String rule) {
    if (rule.startsWith(GRANT)) {
      grants.add(Grant.parse(rule.substring(GRANT.length())));
      return;
    }
    require(rule.startsWith(ROLE), "Syntax error");
    Set<String> known = Roles.builtIn().keySet();
    require(
        known.contains(rule.substring(ROLE.length())),
        "there is no such role: choose one of " + String.join(", ", known));
    roles.add(rule.substring(ROLE.length()));
  }

  private void addKeys(Set<Verb> verbs, String pattern) {
    if (pattern.equals("*") && verbs.equals(KEYS)) {
      keys.clear();
    }
    keys.merge(pattern, verbs, (before, now) -> before.equals(now) ? now : KEYS);
  }

  private static Set<Verb> verbs(String start) {
    return switch (start.toLowerCase(Locale.ROOT)) {
      case "%r~" -> Set.of(Verb.READ);
      case "%w~" -> Set.of(Verb.WRITE);
      case "%rw~", "%wr~" -> KEYS;
      default -> throw new IllegalArgumentException("Syntax error");
    };
  }

  private static StoredSecret secret(String hash) {
    return StoredSecret.parse(hash.matches("[0-9a-f]{64}") ? SHA256 + hash : hash)
        .orElseThrow(
            () -> new IllegalArgumentException("a hash has 64 hexadecimal digits in lower case"));
  }

  /** The rules that make this user of a new one. They include its hashes. */
  public List<String> rules() {
    List<String> rules = new ArrayList<>(flags());
    hashes().forEach(hash -> rules.add("#" + hash));
    rules.addAll(permissions());
    return rules;
  }

  /** The rules for keys, channels and commands. */
  public List<String> permissions() {
    return Stream.of(keyRules(), channelRules(), grantRules(), commands)
        .flatMap(Collection::stream)
        .toList();
  }

  public List<String> flags() {
    String state = enabled ? "on" : "off";
    return needsPassword ? List.of(state) : List.of(state, "nopass");
  }

  public List<String> hashes() {
    return secrets.stream().map(secret -> secret.text().replaceFirst("^" + SHA256, "")).toList();
  }

  public List<String> keyRules() {
    return keys.entrySet().stream()
        .map(it ->
            (it.getValue().equals(KEYS) ? "~" : it.getValue().contains(Verb.READ) ? "%R~" : "%W~")
                + it.getKey())
        .toList();
  }

  public List<String> channelRules() {
    return channels.stream().map("&"::concat).toList();
  }

  public List<String> grantRules() {
    return Stream.concat(roles.stream().map(ROLE::concat), grants.stream().map(it -> GRANT + it))
        .toList();
  }

  /** As Redis shows them: they begin with the commands that the user has without further rules. */
  public List<String> commandRules() {
    List<String> rules = new ArrayList<>(grantRules());
    if (rules.isEmpty() && !commands.contains("+@all") && !commands.contains("-@all")) {
      rules.add("-@all");
    }
    rules.addAll(commands);
    return rules;
  }

  public boolean isEnabled() {
    return enabled;
  }

  /** Whether any password signs this user in. */
  public boolean isOpen() {
    return enabled && !needsPassword;
  }

  /** Whether the user is enabled, and has this permission for the cluster. */
  public boolean allows(Verb verb, List<RuledCommand> table) {
    return enabled && toUser(DEFAULT, () -> table).grants().allows(verb);
  }

  /** Whether a rule can name this command, or this category with its {@code @}. */
  public static boolean isCommand(String name, List<RuledCommand> table) {
    return CommandRules.exists(name, table);
  }

  /** Whether this user has a secret that {@code before} lacks. */
  public boolean addsSecretTo(UserRules before) {
    return !before.secrets.containsAll(secrets);
  }

  /** The secrets that sign this user in. */
  List<StoredSecret> secrets() {
    return enabled ? List.copyOf(secrets) : List.of();
  }

  /** The permissions, as the guards check them. */
  User toUser(String name, Supplier<List<RuledCommand>> table) {
    List<Grant> own = new ArrayList<>(grants);
    roles.forEach(role -> own.addAll(Roles.builtIn().getOrDefault(role, Grants.NONE).list()));
    List<Grant> patterns = new ArrayList<>();
    keys.forEach((pattern, verbs) -> patterns.add(Grant.matching(verbs, Bytes.utf8(pattern))));
    channels.forEach(pattern -> patterns.add(Grant.matching(CHANNELS, Bytes.utf8(pattern))));
    Grants all =
        commands.isEmpty() && !own.isEmpty()
            ? new Grants(Stream.concat(own.stream(), patterns.stream()).toList())
            : new CommandRules(List.copyOf(commands), table.get()).applyTo(own, patterns);
    SessionSeal seal = needsPassword ? SessionSeal.of(all, secrets()) : SessionSeal.COMMON;
    return new User(name, List.copyOf(roles), all, seal);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
