package dev.memdi.config;

import dev.memdi.api.admin.AdminCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A row of the {@link SettingTable}.
 *
 * @param key in the configuration; or only in the catalog; empty if neither has it
 * @param names in {@code CONFIG GET} and {@code CONFIG SET}, today's first; may be empty
 * @param parser returns the value of {@code CONFIG SET} as {@code CONFIG GET} shows it, or throws
 *     an {@link IllegalArgumentException} with Redis' reason
 * @param reader the configured value; empty where it depends on a client's keyspace
 * @param needsStatus whether {@code CONFIG GET} shows it only with the permission {@code status}
 */
public record SettingRow(
    Scope scope,
    String key,
    Optional<Minimum> minimum,
    List<String> names,
    UnaryOperator<String> parser,
    Function<Settings, ?> reader,
    boolean needsStatus) {
  /** Where a change is kept, and so what it applies to. */
  public enum Scope {
    /** In the catalog, for all nodes. */
    CLUSTER,
    /** Like {@link #CLUSTER}. Each keyspace may have its own value, under the key's last word. */
    KEYSPACE,
    /** Like {@link #CLUSTER}, but the logger reads it, and no configuration file has it. */
    LOG,
    /** In the catalog, as part of a keyspace's quota. */
    QUOTA,
    /** In the catalog, for all nodes. As in Redis, it also overrides a node's command line. */
    PARAMETER,
    /** Like {@link #PARAMETER}, but nothing uses it. A program that tunes Redis can thus run. */
    NO_EFFECT,
    /** Nowhere. Redis can change it, so {@code CONFIG SET} accepts the present value. */
    KEPT,
    /** Nowhere. */
    IMMUTABLE
  }

  static SettingRow row(Scope scope, String key) {
    return new SettingRow(scope, key, Optional.empty(), List.of(), text -> text, _ -> "", false);
  }

  /** No configuration file has these keys. */
  static SettingRow ofCatalog(
      Scope scope, String names, UnaryOperator<String> parser, Object initial) {
    return row(scope, "memdi.redis." + names.split(" ", 2)[0]).redis(names, parser, _ -> initial);
  }

  SettingRow atLeast(Minimum min) {
    return new SettingRow(scope, key, Optional.of(min), names, parser, reader, needsStatus);
  }

  /** Spaces separate several names. */
  SettingRow redis(String all, UnaryOperator<String> parse, Function<Settings, ?> read) {
    return new SettingRow(scope, key, minimum, List.of(all.split(" ")), parse, read, needsStatus);
  }

  SettingRow forStatus() {
    return new SettingRow(scope, key, minimum, names, parser, reader, true);
  }

  /** Today's name in Redis, which the row must have. */
  public String name() {
    return names.getFirst();
  }

  /** Whether it is a {@link Scope#PARAMETER}, with or without an effect. */
  public boolean isParameter() {
    return scope == Scope.PARAMETER || scope == Scope.NO_EFFECT;
  }

  /** The name of the setting within a keyspace. */
  String policy() {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  /** The key of one keyspace's own value, for a row of {@link Scope#KEYSPACE}. */
  public String keyIn(String keyspace) {
    return LiveKeys.path(keyspace, policy());
  }

  /** The configured value, as Redis shows it. Its times are in seconds. */
  public String value(Settings settings) {
    Object value = reader.apply(settings);
    return String.valueOf(value instanceof Duration time ? time.toSeconds() : value);
  }

  /** The command that stores a parsed value, for a client of that keyspace. */
  public AdminCommand change(String keyspace, String value, Settings settings) {
    return new AdminCommand.ChangeSetting(
        scope == Scope.KEYSPACE ? keyIn(keyspace) : key,
        Optional.of(reader.apply(settings) instanceof Duration ? value + "s" : value));
  }
}
