package dev.memdi.cluster.discovery;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster in which a node was before it started, as its disk has it.
 *
 * @param age grows with each change of the cluster, so that the latest memory can be found; 0 if
 *     the node was in none
 * @param nodes how many nodes there were
 * @param log its log of the catalog's shard; empty if the node has no disk, or its release does not
 *     tell
 */
public record FormerCluster(long age, int nodes, Optional<CatalogLog> log) {
  /** An age is a number within a generation of the catalog, and above these bits the generation. */
  public static final int GENERATION_SHIFT = 40;

  public static final FormerCluster NONE = new FormerCluster(0, 0, Optional.empty());

  /** The generation of the catalog that the node has cached; -1 if it has none. */
  int generation() {
    return age == 0 ? -1 : (int) (age >>> GENERATION_SHIFT);
  }

  /** The newest of the clusters that several nodes report. */
  static FormerCluster latest(Stream<FormerCluster> remembered) {
    return remembered.max(Comparator.comparingLong(FormerCluster::age)).orElse(NONE);
  }
}
