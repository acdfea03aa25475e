package dev.memdi.api;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which keys a keyspace deletes when it is nearly full. The policies are those of Redis: {@code
 * VOLATILE} ones choose among the keys with a TTL, and {@code ALLKEYS} ones among all.
 */
public enum EvictionPolicy {
  VOLATILE_LRU,
  VOLATILE_LFU,
  VOLATILE_RANDOM,
  VOLATILE_TTL,
  ALLKEYS_LRU,
  ALLKEYS_LFU,
  ALLKEYS_RANDOM,
  /** No key is deleted. A full keyspace refuses writes that add data. */
  NOEVICTION;

  /** The name in Redis and in the settings, such as {@code allkeys-lru}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The policy with that {@link #text}; empty if there is none. */
  public static Optional<EvictionPolicy> of(String text) {
    return Stream.of(values()).filter(policy -> policy.text().equals(text)).findFirst();
  }

  /** The names of all policies, separated by commas. */
  public static String texts() {
    return Stream.of(values()).map(EvictionPolicy::text).collect(Collectors.joining(", "));
  }

  public boolean evicts() {
    return this != NOEVICTION;
  }

  /** A quota below 1 KiB probably lacks its unit. It refuses writes, and empties no cache. */
  public static boolean appliesTo(long quotaBytes) {
    return quotaBytes == 0 || quotaBytes >= 1024;
  }

  /** Whether it evicts only keys with a TTL. */
  public boolean isVolatile() {
    return name().startsWith("VOLATILE");
  }

  /** Whether it evicts the least frequently used keys. */
  public boolean isLfu() {
    return this == VOLATILE_LFU || this == ALLKEYS_LFU;
  }
}
