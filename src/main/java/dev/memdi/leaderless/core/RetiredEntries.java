package dev.memdi.leaderless.core;

import static dev.memdi.leaderless.core.RendezvousHashing.mix;

import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;

/**
 * The entries of a version vector that belong to ended processes. A compressed vector has their
 * hash instead.
 *
 * @param name the hash. It takes the position of a writer, and no real writer has it.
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

  /** Replaces these entries by their hash. A vector that lacks some of them stays as it is. */
  public DotSet compress(DotSet vector) {
    return vector.containsAll(writes) ? vector.without(writes).union(asOne()) : vector;
  }

  /** Restores a compressed vector. */
  public DotSet expand(DotSet vector) {
    return vector.containsAll(asOne()) ? vector.without(asOne()).union(writes) : vector;
  }
}
