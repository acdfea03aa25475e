package dev.memdi.jcache;

import dev.memdi.api.Expiry;
import java.util.Optional;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Translates an expiry policy to the TTL of a key. An empty result means that the entry expires at
 * once.
 */
record ExpiryRules(ExpiryPolicy policy) {
  Optional<Expiry> afterCreation() {
    return expiry(policy.getExpiryForCreation(), Expiry.NEVER);
  }

  Optional<Expiry> afterUpdate() {
    return expiry(policy.getExpiryForUpdate(), Expiry.KEEP);
  }

  /** {@link Expiry#KEEP} if reading does not matter. */
  Optional<Expiry> afterAccess() {
    return expiry(policy.getExpiryForAccess(), Expiry.KEEP);
  }

  /** Whether creations and updates get the same TTL, so that a write need not read first. */
  boolean treatCreationsAsUpdates() {
    return policy instanceof EternalExpiryPolicy
        || policy instanceof ModifiedExpiryPolicy
        || policy instanceof TouchedExpiryPolicy;
  }

  private static Optional<Expiry> expiry(@Nullable Duration duration, Expiry otherwise) {
    if (duration == null) {
      return Optional.of(otherwise);
    }
    if (duration.isEternal()) {
      return Optional.of(Expiry.NEVER);
    }
    long millis = duration.getTimeUnit().toMillis(duration.getDurationAmount());
    return millis == 0
        ? Optional.empty()
        : Optional.of(new Expiry.After(java.time.Duration.ofMillis(millis)));
  }
}
