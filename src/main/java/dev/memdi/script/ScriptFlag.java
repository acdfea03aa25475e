package dev.memdi.script;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The flags that a script or function may declare. Only the first two have an effect here. */
public enum ScriptFlag {
  NO_WRITES,
  ALLOW_OOM,
  ALLOW_STALE,
  NO_CLUSTER,
  ALLOW_CROSS_SLOT_KEYS;

  /** The name in Redis, as in {@code no-writes}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<ScriptFlag> named(String word) {
    return Stream.of(values()).filter(flag -> flag.word().equals(word)).findFirst();
  }
}
