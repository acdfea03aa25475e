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
 * @param counter none if the replica has none
 * @param seen all writes that the replica takes into account
 * @param versions all that it has of the key
 */
record CounterMerge(Optional<Version> counter, DotSet seen, List<Version> versions) {
  private static final Comparator<Version> BY_CANCELLED =
      Comparator.comparingLong((Version cancelled) -> cancelled.counter().orElseThrow().start())
          .thenComparingLong(cancelled -> cancelled.dot().count())
          .thenComparing(CounterMerge::cancelledBy);

  private static Dot cancelledBy(Version cancelled) {
    return cancelled.counter().orElseThrow().cancelledBy().orElseThrow();
  }

  Optional<Version> join(CounterMerge other, LeaderlessRules rules) {
    Optional<Version> added =
        last(added(other, rules), other.added(this, rules), Comparator.comparing(Version::dot));
    return added.isPresent()
        ? added.map(version ->
            version.withCancelled(last(cancelledPart(), other.cancelledPart(), BY_CANCELLED)))
        : last(cancelledUnlessForgotten(other), other.cancelledUnlessForgotten(this), BY_CANCELLED);
  }

  private static Optional<Version> last(
      Optional<Version> one, Optional<Version> other, Comparator<Version> order) {
    return one.isPresent() && other.isPresent()
        ? Optional.of(order.compare(one.get(), other.get()) >= 0 ? one.get() : other.get())
        : one.or(() -> other);
  }

  /** The share, unless the other replica has seen it and has it no more. */
  private Optional<Version> added(CounterMerge other, LeaderlessRules rules) {
    return counter
        .filter(version -> !version.isCancelled())
        .filter(version ->
            other.has(version)
                || !rules.isReplaced(version, other.seen.contains(version.dot()), other.versions));
  }

  private boolean has(Version active) {
    return counter
        .filter(version -> !version.isCancelled() && version.dot().equals(active.dot()))
        .isPresent();
  }

  private Optional<Version> cancelledPart() {
    return counter.flatMap(Version::cancelledPart);
  }

  /** Who knows what was taken, and does not remember it, knows that everybody does. */
  private Optional<Version> cancelledUnlessForgotten(CounterMerge other) {
    return cancelledPart()
        .filter(cancelled ->
            other.cancelledPart().isPresent() || !other.seen.contains(cancelledBy(cancelled)));
  }
}
