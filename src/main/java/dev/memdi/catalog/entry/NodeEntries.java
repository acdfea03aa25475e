package dev.memdi.catalog.entry;

import dev.memdi.api.NodeId;
import dev.memdi.catalog.entry.Departures.Departure;

/**
 * The entries of nodes. A node keeps its entry while it is away.
 *
 * <pre>
 *   in          it is in the cluster
 *   restarting  it was stopped gracefully, and is expected back
 *   down        it has left otherwise: it died, or others took it for dead
 *   draining    an operator wants it empty; with {@code away=yes} if it was stopped, with {@code
 *               away=down} if it has left otherwise, with {@code leaves=yes} if it is removed when
 *               it is empty, with {@code drained=yes} if nothing more can move
 *   gone        an operator removed it
 * </pre>
 *
 * <p>{@code silent=…} is the time since which the balancer has had no report of a node, although
 * nothing proves that its process has ended. {@code data=no} marks a node without data. {@code
 * crashed=…} is the incarnation whose crash is among the operations.
 */
public final class NodeEntries {
  private static final String STATE = "state";
  private static final String SINCE = "since";
  private static final String AWAY = "away";
  private static final String LEAVES = "leaves";
  private static final String DRAINED = "drained";
  private static final String YES = "yes";
  private static final String SILENT = "silent";
  private static final String INCARNATION = "incarnation";
  private static final String CRASHED = "crashed";
  private static final String DATA = "data";
  private static final String NO = "no";
  private static final String IN = "in";
  private static final String RESTARTING = "restarting";
  private static final String DOWN = "down";
  private static final String DRAINING = "draining";
  private static final String GONE = "gone";

  private NodeEntries() {}

  /** The entry of a node that is in the cluster, after {@code before}. It may be draining still. */
  public static CatalogEntry joined(CatalogEntry before, NodeId node, long epochMillis) {
    CatalogEntry entry = isDraining(before) ? before : withoutRemoval(before).with(STATE, IN);
    return entry
        .without(AWAY)
        .without(SILENT)
        .without(CRASHED)
        .without(DATA)
        .with(INCARNATION, incarnation(node))
        .with(SINCE, Long.toString(epochMillis));
  }

  /** The entry of a node without data that is in the cluster. An earlier drain is over. */
  public static CatalogEntry joinedWithoutData(NodeId node, long epochMillis) {
    return joined(CatalogEntry.EMPTY, node, epochMillis).with(DATA, NO);
  }

  /** The entry of a node that is not in the cluster. */
  public static CatalogEntry left(CatalogEntry before, Departure departure, long epochMillis) {
    CatalogEntry entry = before.with(SINCE, Long.toString(epochMillis));
    if (departure == Departure.REMOVED) {
      return withoutRemoval(entry).without(AWAY).with(STATE, GONE);
    }
    return isDraining(before)
        ? entry.with(AWAY, departure == Departure.STOPPED ? YES : DOWN)
        : entry.with(STATE, departure == Departure.STOPPED ? RESTARTING : DOWN);
  }

  /** The entry of a node whose current process has crashed. */
  public static CatalogEntry crashed(CatalogEntry before) {
    return before.with(CRASHED, before.field(INCARNATION));
  }

  /** Compares the incarnations, because memdi 0.3 has stored the field beyond a restart. */
  public static boolean hasCrashed(CatalogEntry node) {
    return !node.field(CRASHED).isEmpty() && node.field(CRASHED).equals(node.field(INCARNATION));
  }

  /** The entry of a node that an operator wants empty. */
  public static CatalogEntry draining(CatalogEntry before, long epochMillis) {
    CatalogEntry entry =
        withoutRemoval(before).with(STATE, DRAINING).with(SINCE, Long.toString(epochMillis));
    return isIn(before) ? entry : entry.with(AWAY, isDown(before) ? DOWN : YES);
  }

  /** The entry of a node that an operator removes once nothing more can move away from it. */
  public static CatalogEntry leaving(CatalogEntry before, long epochMillis) {
    CatalogEntry entry = isDraining(before) ? before : draining(before, epochMillis);
    return entry.without(DRAINED).with(LEAVES, YES);
  }

  /** The entry of a draining node from which nothing more can move away. */
  public static CatalogEntry drained(CatalogEntry before) {
    return before.with(DRAINED, YES);
  }

  /** The entry of a node that has been silent since that time of the balancer; 0 if it reports. */
  public static CatalogEntry silentSince(CatalogEntry before, long millis) {
    return millis == 0 ? before.without(SILENT) : before.with(SILENT, Long.toString(millis));
  }

  /** Since when the node has been silent; 0 if no balancer has missed it. */
  public static long silentSince(CatalogEntry node) {
    return node.number(SILENT);
  }

  private static CatalogEntry withoutRemoval(CatalogEntry entry) {
    return entry.without(LEAVES).without(DRAINED);
  }

  /** The entry of a draining node that an operator wants to keep its replicas after all. */
  public static CatalogEntry kept(CatalogEntry before, long epochMillis) {
    return withoutRemoval(before)
        .without(AWAY)
        .with(STATE, isIn(before) ? IN : isDown(before) ? DOWN : RESTARTING)
        .with(SINCE, Long.toString(epochMillis));
  }

  /**
   * The entry in a catalog that is rebuilt from a stale cache. An operator may have cancelled a
   * removal since, and a removed node can't return. A silent node may have reported since.
   */
  public static CatalogEntry ofRebuiltCatalog(CatalogEntry cached, long epochMillis) {
    CatalogEntry heard = silentSince(cached, 0);
    return isLeaving(heard) ? kept(heard, epochMillis) : heard;
  }

  public static boolean isDraining(CatalogEntry node) {
    return node.field(STATE).equals(DRAINING);
  }

  /** Whether an operator removes the node, and it has not left for good. */
  public static boolean isLeaving(CatalogEntry node) {
    return isDraining(node) && node.field(LEAVES).equals(YES);
  }

  /** Whether the node is draining, and nothing more can move away from it. */
  public static boolean isDrained(CatalogEntry node) {
    return isDraining(node) && node.field(DRAINED).equals(YES);
  }

  /** Whether the node is in the cluster, as far as the catalog knows. */
  public static boolean isIn(CatalogEntry node) {
    String state = node.field(STATE);
    return state.equals(IN) || (state.equals(DRAINING) && node.field(AWAY).isEmpty());
  }

  /** Whether the node has left, and was not stopped. */
  private static boolean isDown(CatalogEntry node) {
    return node.field(isDraining(node) ? AWAY : STATE).equals(DOWN);
  }

  /** False if the node has joined with {@code memdi.node.holds-data = off}. */
  public static boolean holdsData(CatalogEntry node) {
    return !node.field(DATA).equals(NO);
  }

  /** Whether the node may be assigned replicas, now or when it is back. */
  public static boolean isHolder(CatalogEntry node) {
    return holdsData(node) && !isGone(node);
  }

  /** Whether shards or partitions may count on the node, so that it must come back with data. */
  public static boolean mayHaveReplicas(CatalogEntry node) {
    return !node.fields().isEmpty() && isHolder(node) && (!isDrained(node) || isLeaving(node));
  }

  public static boolean isGone(CatalogEntry node) {
    return node.field(STATE).equals(GONE);
  }

  public static boolean isSameIncarnation(CatalogEntry entry, NodeId node) {
    return entry.field(INCARNATION).equals(incarnation(node));
  }

  private static String incarnation(NodeId node) {
    return Long.toHexString(node.incarnation());
  }
}
