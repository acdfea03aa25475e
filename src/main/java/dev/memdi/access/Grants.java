package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Everything that a user may do. */
public final class Grants {
  public static final Grants NONE = new Grants(List.of());

  /** Everything, on all keys and channels. */
  public static final Grants ALL =
      new Grants(List.of(new Grant(EnumSet.allOf(Verb.class), Optional.empty(), Bytes.EMPTY)));

  private final List<Grant> all;
  private final CommandPermissions commands;
  private final boolean unlimited;
  private final boolean areRedisRules;
  private final Set<String> namedKeyspaces;
  private final Map<Verb, Prefixes> channels = new ConcurrentHashMap<>();

  /** By keyspace. All keyspaces that no grant names have one entry, under the empty name. */
  private final Map<String, KeyPermissions> keyPermissions = new ConcurrentHashMap<>();

  public Grants(List<Grant> all) {
    this(all, CommandPermissions.UNSTATED);
  }

  public Grants(List<Grant> all, CommandPermissions commands) {
    this.commands = commands;
    this.all = List.copyOf(all);
    this.unlimited =
        commands.allowAll() && Stream.of(Verb.values()).allMatch(verb -> channels(verb).isAll());
    this.namedKeyspaces =
        Set.copyOf(all.stream().flatMap(grant -> grant.keyspace().stream()).toList());
    this.areRedisRules = commands.areStated() && namedKeyspaces.isEmpty();
  }

  public List<Grant> list() {
    return all;
  }

  public CommandPermissions commands() {
    return commands;
  }

  /** Whether nothing is forbidden. */
  public boolean isUnlimited() {
    return unlimited;
  }

  /**
   * Whether rules name the commands, and no grant is limited to one keyspace. As in Redis, such a
   * user needs no pattern for a command that names no key or channel. Its lists and counts leave
   * out the names that it may not see.
   */
  public boolean areRedisRules() {
    return areRedisRules;
  }

  /** Whether the verb is allowed on anything at all. */
  public boolean allows(Verb verb) {
    return all.stream().anyMatch(grant -> grant.verbs().contains(verb));
  }

  /** The keys of a keyspace on which the verb is allowed. */
  public Prefixes keys(Verb verb, String keyspace) {
    return names(verb, grant -> grant.keyspace().map(keyspace::equals).orElse(true));
  }

  /** The channels on which the verb is allowed; all of them if it is allowed everywhere. */
  public Prefixes channels(Verb verb) {
    return shared(channels, verb, _ -> names(verb, grant -> grant.keyspace().isEmpty()));
  }

  /** The keys of a keyspace that may be read and written. Every caller gets the same object. */
  public KeyPermissions keyPermissions(String keyspace) {
    String name = namedKeyspaces.contains(keyspace) ? keyspace : "";
    return shared(keyPermissions, name, _ -> new KeyPermissions(this, name));
  }

  /** Unlike {@code computeIfAbsent}, it never takes a lock for a value that is present. */
  static <K, V> V shared(Map<K, V> values, K key, Function<K, V> create) {
    V known = values.get(key);
    return known != null ? known : values.computeIfAbsent(key, create);
  }

  private Prefixes names(Verb verb, Predicate<Grant> applies) {
    List<Bytes> prefixes = new ArrayList<>();
    List<Bytes> patterns = new ArrayList<>();
    for (Grant grant : all) {
      if (grant.verbs().contains(verb) && applies.test(grant)) {
        (grant.isPattern() ? patterns : prefixes).add(grant.prefix());
      }
    }
    return new Prefixes(prefixes, patterns);
  }

  /** Names what the verb is allowed on, for a person who was refused. */
  String describe(Verb verb) {
    return all.stream()
        .filter(grant -> grant.verbs().contains(verb))
        .map(grant ->
            new Grant(EnumSet.of(verb), grant.keyspace(), grant.prefix(), grant.isPattern())
                .toString())
        .collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
