package dev.memdi.leaderless.core;

import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One side of the merge of a {@link CounterEntry}. Increments and cancellations are merged
 * separately. So a replica at which the entry has expired still learns how much was cancelled,
 * which matters if the writer increments again.
 *
 * @param counter the replica's entry of one writer, if any
 * @param seen the replica's causal context of the key
 * @param versions all its versions of the key
 */
record CounterMerge(Optional<Version> counter, DotSet seen, List<Version> versions) {
  private static final Comparator<Version> BY_CANCELLED =
      Comparator.comparingLong((Version cancelled) -> cancelled.counter().orElseThrow().start())
          .thenComparingLong(cancelled -> cancelled.dot().count())
          .thenComparing(Version::cancellation);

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

  /** The entry, unless the other replica has seen and removed it. */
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

  /** A replica that has seen a cancellation and dropped it knows that all replicas have it. */
  private Optional<Version> cancelledUnlessForgotten(CounterMerge other) {
    return cancelledPart()
        .filter(cancelled ->
            other.cancelledPart().isPresent() || !other.seen.contains(cancelled.cancellation()));
  }
}
