package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Joins what two replicas know of one writer's share of a counter. What the writer has added, and
 * what others have taken away, are joined each by itself. So a replica at which the share has
 * expired still learns how much was taken away from it, which matters when the writer goes on.
 *
 * @param share none if the replica has none
 * @param seen all writes that the replica takes into account
 * @param versions all that it has of the key
 */
record ShareMerge(Optional<Version> share, DotSet seen, List<Version> versions) {
  private static final Comparator<Version> BY_TAKEN =
      Comparator.comparingLong((Version taken) -> taken.share().orElseThrow().start())
          .thenComparingLong(taken -> taken.dot().count())
          .thenComparing(ShareMerge::takenBy);

  private static Dot takenBy(Version taken) {
    return taken.share().orElseThrow().takenBy().orElseThrow();
  }

  Optional<Version> join(ShareMerge other, LeaderlessRules rules) {
    Optional<Version> added =
        last(added(other, rules), other.added(this, rules), Comparator.comparing(Version::dot));
    return added.isPresent()
        ? added.map(version -> version.withTaken(last(taken(), other.taken(), BY_TAKEN)))
        : last(takenUnlessForgotten(other), other.takenUnlessForgotten(this), BY_TAKEN);
  }

  private static Optional<Version> last(
      Optional<Version> one, Optional<Version> other, Comparator<Version> order) {
    return one.isPresent() && other.isPresent()
        ? Optional.of(order.compare(one.get(), other.get()) >= 0 ? one.get() : other.get())
        : one.or(() -> other);
  }

  /** The share, unless the other replica has seen it and has it no more. */
  private Optional<Version> added(ShareMerge other, LeaderlessRules rules) {
    return share
        .filter(version -> !version.isSpent())
        .filter(version ->
            other.has(version)
                || !rules.isReplaced(version, other.seen.has(version.dot()), other.versions));
  }

  private boolean has(Version active) {
    return share
        .filter(version -> !version.isSpent() && version.dot().equals(active.dot()))
        .isPresent();
  }

  private Optional<Version> taken() {
    return share.flatMap(Version::taken);
  }

  /** Who knows what was taken, and does not remember it, knows that everybody does. */
  private Optional<Version> takenUnlessForgotten(ShareMerge other) {
    return taken().filter(taken -> other.taken().isPresent() || !other.seen.has(takenBy(taken)));
  }
}
