package dev.memdi.cli.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.access.RuleWords;
import dev.memdi.access.Secrets;
import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings and users of a Redis, as its files or the server give them. It holds no password.
 *
 * <p>A <i>raw</i> word has one char for each byte, since a password may be in any encoding.
 */
final class RedisSetup {
  /** By today's names. The value of a secret is only a mark. */
  final SortedMap<String, String> settings = new TreeMap<>();

  /** The rules of each user, from a user that may do nothing. Passwords are hashes. */
  final Map<String, List<String>> users = new LinkedHashMap<>();

  /**
   * The hashes of the passwords that the operator has shown, and can authenticate with over HTTP.
   */
  final Set<String> knownHashes = new HashSet<>();

  /** Commands that {@code rename-command} has taken from the clients. */
  final Set<String> hiddenCommands = new TreeSet<>();

  final Set<String> modules = new TreeSet<>();
  final Set<String> sentinelNames = new TreeSet<>();
  final List<String> sources = new ArrayList<>();

  /** What could not be read, or was read otherwise than Redis does. */
  final List<String> warnings = new ArrayList<>();

  /** Whether a setting that is absent has Redis' default. Otherwise it is not known. */
  boolean hasAllSettings;

  /** Whether the settings and users are those of a Sentinel, which has no keys. */
  boolean isSentinel;

  /** Today's name for {@code slaveof}, {@code hash-max-ziplist-value} and the like. */
  static String currentName(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replace('_', '-')
        .replace("slave", "replica")
        .replace("ziplist", "listpack")
        .replace("lua-time-limit", "busy-reply-threshold")
        .replace("commandlog-execution-slower-than", "slowlog-log-slower-than")
        .replace("commandlog-slow-execution-max-len", "slowlog-max-len")
        .replaceFirst("^primary(auth|user)$", "master$1");
  }

  static Bytes bytes(String raw) {
    return Bytes.wrap(raw.getBytes(ISO_8859_1));
  }

  static String raw(Bytes bytes) {
    return new String(bytes.array(), ISO_8859_1);
  }

  void set(String name, String raw) {
    boolean isSecret = !raw.isEmpty() && name.matches(".*(pass|auth|password|secret)");
    settings.put(name, isSecret ? "(hidden)" : bytes(raw).utf8());
  }

  /** Takes the raw words of a line {@code user NAME RULE…}. Returns whether the user is new. */
  boolean addUser(List<String> words) {
    List<String> rules =
        RuleWords.rules(words.subList(2, words.size())).stream().map(this::hashed).toList();
    return users.putIfAbsent(bytes(words.get(1)).utf8(), rules) == null;
  }

  /** Gives {@code default} all permissions and the password of {@code requirepass}, if any. */
  void addDefaultUser(String rawPassword) {
    String password = rawPassword.isEmpty() ? "nopass" : ">" + rawPassword;
    var _ = addUser(List.of("user", UserRules.DEFAULT, "on", password, "~*", "&*", "+@all"));
  }

  /** Notes that the operator knows a password. Returns its hash. */
  String know(Bytes password) {
    String hash = HexFormat.of().formatHex(Secrets.sha256(password).array());
    if (!password.isEmpty() && Secrets.flaw(password.utf8()).isEmpty()) {
      knownHashes.add(hash);
    }
    return hash;
  }

  private String hashed(String raw) {
    if (!raw.startsWith(">") && !raw.startsWith("<")) {
      return bytes(raw).utf8();
    } else if (raw.length() - 1 > Secrets.MAX_BYTES) {
      warnings.add("memdi refuses a password of more than %d bytes".formatted(Secrets.MAX_BYTES));
    } else if (raw.matches(".(\\$\\{.*}|\\$[A-Z_]+|\\{\\{.*)")) {
      warnings.add("a password looks like a variable of a template, and is taken as it is written");
    }
    return (raw.startsWith(">") ? "#" : "!") + know(bytes(raw).from(1));
  }
}
