package dev.memdi.leaderless.core;

import static dev.memdi.leaderless.core.RendezvousHashing.mix;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;

/** Hashes the versions of a key. Equal versions have the same hash on all nodes. */
public final class StateHash {
  private StateHash() {}

  /**
   * @param key its row in the table
   */
  public static long of(Key key, List<Version> versions) {
    long hash = key.bytes().hashCode();
    for (Version version : versions) {
      hash += of(version); // they have no order
    }
    return mix(hash);
  }

  /** Joins the hashes of several keys, in their order. */
  public static long join(long one, long next) {
    return mix(one) ^ next;
  }

  private static long of(Version version) {
    long hash = mix(version.dot().writer()) ^ version.dot().count();
    hash = mix(hash) ^ version.stamp();
    hash = mix(hash) ^ version.deadline();
    hash = mix(hash) ^ version.counter().map(StateHash::of).orElse(0L);
    return mix(hash) ^ version.header().map(Header::timedAt).orElse(0L);
  }

  /**
   * Hashes the cancelled part of a counter entry. The dot of its last increment covers the rest.
   */
  private static long of(CounterEntry counter) {
    return counter
        .cancelledBy()
        .map(by -> mix(mix(by.writer()) ^ by.count()) ^ counter.cancelledAt())
        .orElse(0L);
  }
}
