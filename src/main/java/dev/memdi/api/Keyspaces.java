package dev.memdi.api;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All keyspaces of a cluster. The shards of the configured ones are numbered consecutively, so a
 * shard's number tells its keyspace, and appending a keyspace does not renumber the others. The
 * shards that are created at run time have numbers from {@link #FIRST_CREATED} on, with gaps where
 * keyspaces were dropped. A resharded keyspace has such shards, and keeps its place in the list.
 *
 * <pre>
 *   default       cache   sessions     created at run time
 *   0 1 2 … 7     8 9     10 11        1024 1025     1030
 * </pre>
 *
 * @param inOrder the keyspaces by the numbers of their initial shards; the first is {@link
 *     Keyspace#DEFAULT}
 */
@Internal
public record Keyspaces(List<Keyspace> inOrder) {
  /** The maximum number of shards in a cluster. */
  public static final int MOST_SHARDS = 1024;

  /** The number of the first shard that is created at run time. */
  public static final int FIRST_CREATED = MOST_SHARDS;

  /**
   * The number of the catalog's shard. No other shard has it or a higher one, except that a rebuilt
   * catalog has a shard of its own: its generation is added to the number.
   */
  public static final int SYSTEM_SHARD = 1 << 20;

  /** The number of the first partition of keyspaces without leaders. They are not in the list. */
  public static final int FIRST_LEADERLESS = 1 << 24;

  public Keyspaces {
    inOrder = List.copyOf(inOrder);
    Set<String> names = new HashSet<>();
    boolean mayHaveGaps = inOrder.stream().anyMatch(Keyspace::isCreated);
    List<Keyspace> byNumber =
        mayHaveGaps
            ? inOrder.stream().sorted(Comparator.comparingInt(Keyspace::first)).toList()
            : inOrder;
    int next = 0;
    for (Keyspace keyspace : byNumber) {
      boolean inPlace = mayHaveGaps ? keyspace.first() >= next : keyspace.first() == next;
      if (!names.add(keyspace.name()) || !inPlace) {
        throw new IllegalArgumentException(keyspace.name() + " is named twice or out of its place");
      }
      next = keyspace.end();
    }
    if (inOrder.isEmpty() || !inOrder.getFirst().name().equals(Keyspace.DEFAULT)) {
      throw new IllegalArgumentException("the first keyspace is " + Keyspace.DEFAULT);
    }
    int shards = shards(inOrder);
    if (shards > MOST_SHARDS) {
      throw new IllegalArgumentException(shards + " shards are more than " + MOST_SHARDS);
    }
  }

  /** The name of a Raft group in messages: {@code shard 3}, or {@code the catalog}. */
  public static String nameOf(int shard) {
    return shard >= SYSTEM_SHARD ? "the catalog" : "shard " + shard;
  }

  /** A single keyspace with the strongest defaults that its durability allows. */
  public static Keyspaces single(int shards, Durability durability) {
    return new Keyspaces(
        List.of(
            new Keyspace(
                Keyspace.DEFAULT,
                0,
                shards,
                durability,
                OnMajorityLoss.WAIT,
                Ack.QUORUM,
                Consistency.LINEARIZABLE)));
  }

  /** The keyspace of requests that name none. */
  public Keyspace byDefault() {
    return inOrder.getFirst();
  }

  public Optional<Keyspace> named(String name) {
    return inOrder.stream().filter(keyspace -> keyspace.name().equals(name)).findFirst();
  }

  /**
   * The keyspace of the catalog, which is not in the list. It is on disk if any other is, and has
   * the policy of the first.
   */
  public Keyspace system() {
    return system(0);
  }

  /** The keyspace of a catalog of that generation. */
  public Keyspace system(int generation) {
    return internal(Keyspace.SYSTEM, SYSTEM_SHARD + generation);
  }

  /**
   * The keyspace of the sequencer, which orders the conditional writes of leaderless keyspaces. Its
   * shard gets a number when it is created.
   */
  public Keyspace referee() {
    return internal(Keyspace.REFEREE, FIRST_CREATED);
  }

  private Keyspace internal(String name, int shard) {
    return new Keyspace(
        name,
        shard,
        1,
        areOnDisk() ? Durability.SYNC : Durability.MEMORY,
        byDefault().onMajorityLoss(),
        Ack.QUORUM,
        Consistency.LINEARIZABLE);
  }

  /** The keyspace of that shard; empty if there is no such shard. */
  public Optional<Keyspace> of(int shard) {
    return inOrder.stream().filter(keyspace -> keyspace.holds(shard)).findFirst();
  }

  /** The number of shards of all keyspaces. Those of configured keyspaces are numbered from 0. */
  public int shards() {
    return shards(inOrder);
  }

  private static int shards(List<Keyspace> keyspaces) {
    return keyspaces.stream().mapToInt(Keyspace::shards).sum();
  }

  /** Whether any keyspace has a log on disk. */
  public boolean areOnDisk() {
    return inOrder.stream().anyMatch(Keyspace::isOnDisk);
  }

  public KeyspaceLayout layout() {
    return new KeyspaceLayout(inOrder.stream().map(Keyspace::part).toList());
  }
}
