package dev.memdi.recovery.archive;

import java.util.NavigableSet;
import java.util.Optional;

/** The decisions on which an archive's safety depends. Tests break each, to check their checks. */
public interface ArchiveRules {
  ArchiveRules SOUND = new ArchiveRules() {};

  /** A point is stored only together with the entries up to it. */
  default boolean hasEntriesFor(long pointIndex, long followedIndex) {
    return followedIndex >= pointIndex;
  }

  /** A replay can't go back, so its base is the last one at or before the point. */
  default Optional<Long> baseFor(long point, NavigableSet<Long> bases) {
    return Optional.ofNullable(bases.floor(point));
  }

  /** The segment of a base names it, so retention keeps that segment too. */
  default long firstKept(long base) {
    return base;
  }

  /** Retired logs look idle. Only the request for a point leads a node to their successors. */
  default boolean retirementNeedsPoint() {
    return true;
  }
}
