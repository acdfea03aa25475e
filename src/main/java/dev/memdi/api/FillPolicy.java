package dev.memdi.api;

import java.util.function.DoubleSupplier;

/**
 * Decides at which fill a shard refuses writes and a search index fails. A fill is a node's data,
 * with its indexes, as a part of its limit. {@code FillPolicyTest} lists all cases.
 *
 * <p>Keys can't be rebuilt and indexes can, so large indexes yield to other keyspaces, their
 * neighbours. Their keyspace refuses writes a margin before a neighbour would evict or be refused,
 * and an index that still grows fails just before that point.
 *
 * <p>Three things may exceed the limit. A build may, since a full node must regain its indexes
 * after a restart. A resharding may, since its copy of a full node can be a little larger. Accepted
 * writes may, since refusals come too late if the indexer is far behind.
 */
@Internal
public final class FillPolicy {
  public static final double NEGLIGIBLE = 0.01; // indexes or growth that explain no shortage
  public static final double SMALL_INDEXES = 0.05; // even a cache, always full, yields this much
  private static final double MARGIN = 0.05;
  public static final double NEARLY_EMPTY = 0.05; // the indexes of these keys won't fill a node
  public static final double RELIEVED = 0.8; // a node withdraws its report of a shortage
  public static final double NEARLY_FULL = 0.85; // it reports, and keeps no index twice
  public static final double CACHE_WAITS_AT = 0.95; // the rest is for keyspaces that can't evict
  public static final double CACHE_TARGET = 0.95; // of that fill, or of a quota
  private static final double EVICTS_FROM = Math.floor(100 * CACHE_WAITS_AT * CACHE_TARGET) / 100;
  private static final double MAX_BY_BUILD = 1.1;
  public static final double MAX_BY_RESHARDING = 1.1;
  private static final double MAX_BY_WRITES = 1.4;
  public static final double MAX_OVERSHOOT = 0.1; // until a failed index has freed its memory
  public static final double RETRY_AT = 0.9; // of the other data or its keys when an index failed

  /** Why an index grows. */
  public enum Growth {
    /** It has not been seen to fit. */
    TRIAL,
    /** A trial that replaces an index with fewer fields, for which a cache has made room. */
    ALTERATION,
    /** It regains a size for which the other keyspaces have already made room. */
    REBUILD,
    WRITES;

    public boolean isTrial() {
      return this == TRIAL || this == ALTERATION;
    }
  }

  /** The other keyspace in the node's heap that suffers first. */
  public enum Neighbour {
    NONE(Double.POSITIVE_INFINITY),
    /** It is refused at the limit. Beside small indexes, a cache counts as such a keyspace. */
    KEYSPACE(1),
    CACHE(EVICTS_FROM);

    private final double suffersFrom;

    Neighbour(double suffersFrom) {
      this.suffersFrom = suffersFrom;
    }
  }

  private FillPolicy() {}

  /** The fill from which a shard refuses writes that add data; infinite if there is none. */
  public static double shardIsFullAt(
      boolean inEngine, boolean isStandby, boolean hasLargeIndexes, Neighbour neighbour) {
    if (inEngine && !hasLargeIndexes) {
      return Double.POSITIVE_INFINITY;
    } else if (isStandby || inEngine) {
      return isStandby ? MAX_BY_RESHARDING : NEARLY_FULL;
    }
    return hasLargeIndexes ? Math.min(1, neighbour.suffersFrom - MARGIN) : 1;
  }

  /** The fill up to which the growth of an index does not harm the neighbour. */
  public static double sparesUpTo(Growth growth, Neighbour neighbour) {
    boolean hasMadeRoom = growth == Growth.ALTERATION && neighbour == Neighbour.CACHE;
    return (hasMadeRoom ? Neighbour.KEYSPACE : neighbour).suffersFrom - NEGLIGIBLE;
  }

  /**
   * The fill above which a growing index fails.
   *
   * @param isUnbounded whether refusals and eviction don't bound it: in a build, or with an engine
   * @param excess how far the keyspace's indexes have grown above {@link #sparesUpTo}
   * @param firstRefusal the lowest {@link #shardIsFullAt} of the other keyspaces
   */
  public static double indexFailsAbove(
      Growth growth,
      Neighbour neighbour,
      boolean isUnbounded,
      double excess,
      DoubleSupplier firstRefusal) {
    double max = isUnbounded ? MAX_BY_BUILD : MAX_BY_WRITES;
    if (growth.isTrial() || (growth == Growth.WRITES && excess > NEGLIGIBLE)) {
      max = Math.min(max, sparesUpTo(growth, neighbour));
    }
    return growth == Growth.TRIAL ? Math.min(max, firstRefusal.getAsDouble() - NEGLIGIBLE) : max;
  }

  /** A rebuild reserves a margin, or a low estimate would let a full node accept writes. */
  public static long reservation(Growth growth, long estimate) {
    return growth == Growth.REBUILD ? (long) ((1 + MARGIN) * estimate) : estimate;
  }

  /** Above this fill, an estimate is wrong or its index will fail, so it must stop no writes. */
  public static double reservesUpTo(Growth growth, Neighbour neighbour) {
    boolean yields = growth.isTrial() || (growth == Growth.WRITES && neighbour != Neighbour.NONE);
    return yields ? 1 : MAX_BY_WRITES;
  }
}
