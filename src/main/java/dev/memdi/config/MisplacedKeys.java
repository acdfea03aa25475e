package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Finds settings of a server that were meant for the section {@code memdi}, but are outside of it.
 * A misplaced brace would otherwise turn off TLS or the users.
 */
public final class MisplacedKeys {
  private static final String SECTION = "memdi";

  private MisplacedKeys() {}

  /**
   * Other unknown keys are allowed, since they may be variables or belong to a plugin.
   *
   * @throws ConfigException for the first misplaced key
   */
  public static void refuse(Config given) {
    Set<String> sections = ConfigFactory.defaultReferenceUnresolved().getObject(SECTION).keySet();
    given
        .root()
        .forEach((key, value) ->
            meant(key, sections)
                .ifPresent(meant -> {
                  throw new ConfigException.Generic(
                      "%s sets '%s', which memdi does not read: did you mean %s?"
                          .formatted(value.origin().description(), key, meant));
                }));
  }

  private static Optional<String> meant(String key, Set<String> sections) {
    if (sections.contains(key)) {
      return Optional.of(SECTION + "." + key);
    } else if (key.startsWith(SECTION + ".")) {
      return Optional.of(key + ", without quotes");
    }
    return Optional.of(SECTION)
        .filter(it -> !it.equals(key))
        .filter(it -> UnknownKeys.distance(key.toLowerCase(Locale.ROOT), it) <= 1);
  }
}
