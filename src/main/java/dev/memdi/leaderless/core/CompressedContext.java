package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.Optional;

/**
 * What a client has seen of a key, without what all replicas have seen.
 *
 * @param seen has the name of the past instead of its writes, if there is one
 * @param retired the name
 * @param shown the writes in the past whose versions were there
 */
public record CompressedContext(Replaced seen, Optional<Long> retired, DotSet shown) {
  public static CompressedContext of(Replaced seen, KeyVersions versions, RetiredWriters retired) {
    return retired
        .knownToAll()
        .filter(known -> seen.writes().containsAll(known.writes()))
        .map(known -> {
          DotSet shown = DotSet.NONE;
          for (Version version : versions.versions()) {
            shown = known.writes().contains(version.dot()) ? shown.union(version.dot()) : shown;
          }
          Replaced rest = new Replaced(known.compress(seen.writes()), seen.entries());
          return new CompressedContext(rest, Optional.of(known.name()), shown);
        })
        .orElseGet(() -> new CompressedContext(seen, Optional.empty(), DotSet.NONE));
  }

  /**
   * All that the client has seen. After many restarts, a replica may not be able to tell. Then it
   * takes only what it has seen itself: a write that has not arrived may show beside the new one.
   *
   * @param mine all writes that the versions of this replica take into account
   */
  public Replaced expand(DotSet mine, RetiredWriters replica) {
    if (retired.isEmpty()) {
      return seen;
    }
    DotSet rest = seen.writes();
    return replica
        .find(retired.get(), rest)
        .map(known -> new Replaced(known.expand(rest), seen.entries()))
        .orElseGet(() -> Replaced.of(rest.union(shown).intersect(mine)));
  }
}
