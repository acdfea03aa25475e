package dev.memdi.api;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A named set of keys with its own settings, stored in consecutive shards of the cluster.
 *
 * @param first the number of its first shard
 * @param shards the number of its shards
 * @param onMajorityLoss what a shard does if a majority of its voters may have lost acknowledged
 *     writes
 * @param ack the default for writes
 * @param read the default for reads
 * @param quota the limits for its data and its writes
 */
@Internal
public record Keyspace(
    String name,
    int first,
    int shards,
    Durability durability,
    OnMajorityLoss onMajorityLoss,
    Ack ack,
    Consistency read,
    Quota quota) {
  /** The keyspace of requests that name none. */
  public static final String DEFAULT = "default";

  /** The keyspace of the catalog. No client can name it. */
  public static final String SYSTEM = ".system";

  /**
   * The keyspace of the sequencer, which orders the conditional writes of leaderless keyspaces. No
   * client can name it.
   */
  public static final String REFEREE = ".referee";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  public Keyspace {
    if (!(isName(name) || isInternal(name)) || first < 0 || shards < 1) {
      throw new IllegalArgumentException("%s: %d shards from %d".formatted(name, shards, first));
    }
    if (!(isLeaderless(name, first)
        ? LeaderlessKeyspace.takes(ack, durability)
        : durability.gives(ack))) {
      throw new IllegalArgumentException(
          "%s is %s and can't give %s".formatted(name, durability, ack));
    }
  }

  /** A keyspace without a quota. */
  public Keyspace(
      String name,
      int first,
      int shards,
      Durability durability,
      OnMajorityLoss onMajorityLoss,
      Ack ack,
      Consistency read) {
    this(name, first, shards, durability, onMajorityLoss, ack, read, Quota.NONE);
  }

  /** Whether a text is a valid name: up to 64 letters, digits, {@code _} and {@code -}. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Whether memdi uses the keyspace of that name for itself. */
  public static boolean isInternal(String name) {
    return name.equals(SYSTEM) || name.equals(REFEREE);
  }

  /** The number after that of its last shard. */
  public int end() {
    return first + shards;
  }

  /** Whether the shard of that number belongs to this keyspace. */
  public boolean holds(int shard) {
    return first <= shard && shard < end();
  }

  /** Whether its shards were created at run time: with the keyspace, or by resharding it. */
  public boolean isCreated() {
    return first >= Keyspaces.FIRST_CREATED && !name.equals(SYSTEM) && !isLeaderless();
  }

  /** See {@link LeaderlessKeyspace}. */
  public boolean isLeaderless() {
    return isLeaderless(name, first);
  }

  /** The shards of rebuilt catalogs have numbers as high as those of leaderless keyspaces. */
  private static boolean isLeaderless(String name, int first) {
    return first >= Keyspaces.FIRST_LEADERLESS && !name.equals(SYSTEM);
  }

  /** Why {@code what} is impossible here, if only a leader can do it. */
  public Optional<Refusal> refuseLeadersWork(String what) {
    return isLeaderless() ? Optional.of(Refusal.Invalid.needsLeader(what)) : Optional.empty();
  }

  /** Why a write can't wait for {@code wanted}, whatever the durability; empty if it can. */
  public Optional<Refusal> refuseMode(Ack wanted) {
    if (isLeaderless() && !LeaderlessKeyspace.takes(wanted, durability)) {
      return Optional.of(
          new Refusal.AckUnavailable(
              wanted,
              "keyspace %s has no leaders%s: use one, quorum or all"
                  .formatted(name, isOnDisk() ? "" : " and no disk")));
    }
    return !isLeaderless() && (wanted == Ack.ONE || wanted == Ack.ALL)
        ? Optional.of(
            new Refusal.AckUnavailable(
                wanted, "keyspace %s has leaders: use leader or quorum".formatted(name)))
        : Optional.empty();
  }

  /** Why a read can't promise {@code wanted}; empty if it can. */
  public Optional<Refusal> refuseMode(Consistency wanted) {
    boolean isForLeaders = wanted == Consistency.LINEARIZABLE || wanted == Consistency.LOCAL;
    return isForLeaders || isLeaderless()
        ? Optional.empty()
        : Optional.of(
            RefusalKind.OTHER.with(
                "keyspace %s has leaders: its reads are linearizable or local".formatted(name)));
  }

  /** This keyspace with its shards numbered from {@code otherFirst}. */
  public Keyspace from(int otherFirst) {
    return new Keyspace(name, otherFirst, shards, durability, onMajorityLoss, ack, read, quota);
  }

  /** This keyspace with another quota. */
  public Keyspace with(Quota other) {
    return new Keyspace(name, first, shards, durability, onMajorityLoss, ack, read, other);
  }

  /** This keyspace with another one's defaults for requests, and its policy for a lost majority. */
  public Keyspace withPolicyOf(Keyspace other) {
    return new Keyspace(
        name, first, shards, durability, other.onMajorityLoss, other.ack, other.read, quota);
  }

  public boolean isOnDisk() {
    return durability != Durability.MEMORY;
  }

  /** The settings that can't change while there is data. */
  KeyspaceLayout.Part part() {
    return new KeyspaceLayout.Part(name, shards, durability);
  }
}
