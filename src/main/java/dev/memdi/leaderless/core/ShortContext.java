package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.Optional;

/**
 * What a client has seen of a key, without what all replicas have seen.
 *
 * @param seen has the name of the past instead of its writes, if there is one
 * @param past the name
 * @param shown the writes in the past whose versions were there
 */
public record ShortContext(Replaced seen, Optional<Long> past, DotSet shown) {
  public static ShortContext of(Replaced seen, KeyVersions versions, RetiredWriters past) {
    return past.knownToAll()
        .filter(known -> seen.writes().hasAll(known.writes()))
        .map(known -> {
          DotSet shown = DotSet.NONE;
          for (Version version : versions.versions()) {
            shown = known.writes().has(version.dot()) ? shown.and(version.dot()) : shown;
          }
          Replaced rest = new Replaced(known.leaveOutOf(seen.writes()), seen.shares());
          return new ShortContext(rest, Optional.of(known.name()), shown);
        })
        .orElseGet(() -> new ShortContext(seen, Optional.empty(), DotSet.NONE));
  }

  /**
   * All that the client has seen. After many restarts, a replica may not be able to tell. Then it
   * takes only what it has seen itself: a write that has not arrived may show beside the new one.
   *
   * @param mine all writes that the versions of this replica take into account
   */
  public Replaced whole(DotSet mine, RetiredWriters replica) {
    if (past.isEmpty()) {
      return seen;
    }
    DotSet rest = seen.writes();
    return replica
        .find(past.get(), rest)
        .map(known -> new Replaced(known.putBackInto(rest), seen.shares()))
        .orElseGet(() -> Replaced.of(rest.and(shown).in(mine)));
  }
}
