package dev.memdi.api;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state of a key on each replica of its shard. A replica that lags differs from the others for
 * a moment.
 *
 * @param voters the number of the shard's voting replicas
 * @param copies the voting replicas that have answered
 */
public record Copies(int voters, List<Copy> copies) {
  public Copies {
    copies = List.copyOf(copies);
  }

  /**
   * The state of the key on one replica.
   *
   * @param node the name of the node that holds it
   * @param applied the last revision of the shard that it had applied just before it was read
   * @param found empty if the replica does not have the key
   */
  public record Copy(String node, long applied, Optional<Result.Found> found) {}

  /** Whether more than half of the shard's replicas have answered. */
  public boolean areMajority() {
    return copies.size() > voters / 2;
  }

  /** Whether all of the shard's replicas have answered. */
  public boolean areAll() {
    return voters > 0 && copies.size() >= voters;
  }

  /**
   * The newest state of the key that any of the replicas has; empty if that state is a deletion.
   */
  public Optional<Result.Found> mostUpToDate() {
    Optional<Result.Found> newest =
        copies.stream()
            .flatMap(copy -> copy.found().stream())
            .max(Comparator.comparingLong(found -> found.revision().index()));
    return newest.filter(found -> copies.stream().noneMatch(copy -> hasRemoved(copy, found)));
  }

  private static boolean hasRemoved(Copy copy, Result.Found found) {
    return copy.found().isEmpty() && copy.applied() >= found.revision().index();
  }

  /** Whether the replicas have different states of the key. */
  public boolean differ() {
    return copies.stream().map(copy -> copy.found().map(Result.Found::revision)).distinct().count()
        > 1;
  }
}
