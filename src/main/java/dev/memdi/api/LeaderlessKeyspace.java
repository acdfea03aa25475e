package dev.memdi.api;

/**
 * A keyspace without leaders: each node serves reads and writes, and the replicas converge.
 *
 * @param number its place among those in the configuration, from 0 on; one that was created at run
 *     time has a number from {@link Keyspaces#FIRST_CREATED} on, which no other ever has
 * @param durability when a node counts a write as stored
 * @param ack the default for writes
 * @param read the default for reads
 * @param copies the replication factor; {@link #EVERYWHERE} if all nodes have each key
 */
@Internal
public record LeaderlessKeyspace(
    String name,
    int number,
    Durability durability,
    Ack ack,
    Consistency read,
    Siblings siblings,
    int copies) {
  public static final int EVERYWHERE = Integer.MAX_VALUE;

  /** The number of partitions of its keys. They work in parallel. */
  public static final int PARTITIONS = 16;

  public LeaderlessKeyspace {
    expect(Keyspace.isName(name), "name", name, "must be 1 to 64 letters, digits, _ and -");
    expect(
        takes(ack, durability),
        "ack",
        ack,
        ack == Ack.DISK
            ? "needs durability ASYNC or SYNC"
            : "needs a leader: use ONE, QUORUM or ALL");
    expect(takes(read), "read", read, "needs a leader: use ONE, QUORUM or ALL");
    expect(copies >= 1, "copies", copies, "must be at least 1");
  }

  private static void expect(boolean holds, String what, Object value, String rule) {
    if (!holds) {
      throw new IllegalArgumentException("%s %s %s".formatted(what, value, rule));
    }
  }

  /** This keyspace with another number. */
  public LeaderlessKeyspace from(int otherNumber) {
    return new LeaderlessKeyspace(name, otherNumber, durability, ack, read, siblings, copies);
  }

  /** This keyspace with another name. */
  public LeaderlessKeyspace named(String otherName) {
    return new LeaderlessKeyspace(otherName, number, durability, ack, read, siblings, copies);
  }

  /** Whether it was created at run time, and is not in the configuration. */
  public boolean isCreated() {
    return number >= Keyspaces.FIRST_CREATED;
  }

  /**
   * The name that nodes use among themselves. A keyspace that is dropped and created again gets
   * another one.
   */
  public String id() {
    return isCreated() ? "." + number : name;
  }

  /** Whether a leaderless keyspace with that durability supports the acknowledgement. */
  public static boolean takes(Ack ack, Durability durability) {
    return switch (ack) {
      case ONE, QUORUM, ALL -> true;
      case DISK -> durability != Durability.MEMORY;
      case LEADER -> false;
    };
  }

  public boolean isOnDisk() {
    return durability != Durability.MEMORY;
  }

  /** Whether a leaderless keyspace supports the consistency. */
  public static boolean takes(Consistency read) {
    return read != Consistency.LINEARIZABLE;
  }

  /** This keyspace as routers and edges see it. */
  public Keyspace view() {
    return new Keyspace(
        name,
        Keyspaces.FIRST_LEADERLESS + number * Keyspaces.MOST_SHARDS,
        PARTITIONS,
        durability,
        OnMajorityLoss.CONTINUE,
        ack,
        read);
  }
}
