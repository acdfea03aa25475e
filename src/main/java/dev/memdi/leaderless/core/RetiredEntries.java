package dev.memdi.leaderless.core;

import static dev.memdi.leaderless.core.RendezvousHashing.mix;

import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;

/**
 * The writes of processes that have ended, as one replica has them, under one name. In a clock, the
 * name stands for all of them.
 *
 * @param name a hash of the writes; nobody draws such a writer
 */
public record RetiredEntries(long name, DotSet writes) {
  static RetiredEntries of(DotSet writes) {
    long[] hash = {1};
    writes.forEachRun(
        (writer, first, last) -> hash[0] = mix(mix(mix(hash[0] ^ writer) ^ first) ^ last));
    return new RetiredEntries(hash[0], writes);
  }

  private DotSet asOne() {
    return DotSet.of(new Dot(name, 1));
  }

  /** The clock with the name instead of these writes, or as it is if it does not have them all. */
  public DotSet compress(DotSet vector) {
    return vector.containsAll(writes) ? vector.without(writes).union(asOne()) : vector;
  }

  /** The clock as it was. */
  public DotSet expand(DotSet vector) {
    return vector.containsAll(asOne()) ? vector.without(asOne()).union(writes) : vector;
  }
}
