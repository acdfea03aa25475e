package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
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
  private final CommandRights commands;
  private final boolean unlimited;
  private final boolean areRedisRules;

  public Grants(List<Grant> all) {
    this(all, CommandRights.UNSTATED);
  }

  public Grants(List<Grant> all, CommandRights commands) {
    this.commands = commands;
    this.all = List.copyOf(all);
    this.unlimited =
        commands.allowAll() && Stream.of(Verb.values()).allMatch(verb -> channels(verb).isAll());
    this.areRedisRules =
        commands.areStated() && all.stream().allMatch(grant -> grant.keyspace().isEmpty());
  }

  public List<Grant> list() {
    return all;
  }

  public CommandRights commands() {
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
    return names(verb, grant -> grant.keyspace().isEmpty());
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
