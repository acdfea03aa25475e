package dev.memdi.engine;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A failure of a storage engine. After damage, the replica gets its data from the other replicas.
 * After any other failure, it opens its store again.
 */
public final class EngineException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean damage;

  private EngineException(String message, @Nullable Throwable cause, boolean damage) {
    super(message, cause);
    this.damage = damage;
  }

  /** The stored data is wrong or incomplete, and will stay so. */
  public static EngineException damage(String message, @Nullable Throwable cause) {
    return new EngineException(message, cause, true);
  }

  /** A failure that may pass, such as a full disk. */
  public static EngineException failure(String message, @Nullable Throwable cause) {
    return new EngineException(message, cause, false);
  }

  /** The exception of an engine that is {@code thrown} or one of its causes. */
  public static Optional<EngineException> in(Throwable thrown) {
    for (Throwable each = thrown; each != null; each = each.getCause()) {
      if (each instanceof EngineException found) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }

  public boolean isDamage() {
    return damage;
  }
}
