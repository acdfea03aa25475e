package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.Optional;

/**
 * A client's causal context, with a hash instead of the {@link RetiredEntries}.
 *
 * @param seen has the hash instead of the retired entries, if there are any
 * @param retired the hash
 * @param shown the dots of the key's versions that are among the retired entries
 */
public record CompressedContext(Replaced seen, Optional<Long> retired, DotSet shown) {
  public static CompressedContext of(Replaced seen, KeyVersions versions, RetiredWriters retired) {
    return retired
        .knownToAll()
        .filter(known -> seen.writes().containsAll(known.writes()))
        .map(known -> {
          DotSet shown = Version.dots(versions.versions(), it -> known.writes().contains(it.dot()));
          Replaced rest = new Replaced(known.compress(seen.writes()), seen.entries());
          return new CompressedContext(rest, Optional.of(known.name()), shown);
        })
        .orElseGet(() -> new CompressedContext(seen, Optional.empty(), DotSet.NONE));
  }

  /**
   * Restores the whole context. After many restarts, a replica may not know the hash. Then it
   * counts only writes that it has seen itself, so a late write may become a sibling.
   *
   * @param mine this replica's causal context of the key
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
