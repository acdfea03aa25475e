package dev.memdi.sim;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Durability;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The parameters of a simulated run.
 *
 * @param nodes the number of machines
 * @param replicas the number of members of each shard
 * @param shards the number of shards of the keyspace
 * @param clients the number of concurrent clients
 * @param trouble how long faults are injected
 * @param durability with a log, nodes keep their disks
 * @param beside the durability of a second keyspace with as many shards, if there is one
 * @param bug the planted bug, if any
 * @param tables see {@link SimEngines}
 */
record Scenario(
    int nodes,
    int replicas,
    int shards,
    int clients,
    Duration trouble,
    Durability durability,
    Optional<Durability> beside,
    Bug bug,
    Tables tables) {

  /** Where the nodes keep the tables of keyspaces that have a log. */
  enum Tables {
    IN_MEMORY,
    IN_ENGINE,
    /** Node n2 keeps them in memory, and the others in an engine. */
    MIXED,
    /** Each node begins in memory, and has an engine from one of its restarts on. */
    MOVING_TO_ENGINE
  }

  Scenario(
      int nodes,
      int replicas,
      int shards,
      int clients,
      Duration trouble,
      Durability durability,
      Optional<Durability> beside,
      Bug bug) {
    this(nodes, replicas, shards, clients, trouble, durability, beside, bug, Tables.IN_MEMORY);
  }

  /** The relative rate of any two clocks stays within this. */
  static final double DRIFT = 0.05;

  static Scenario threeNodes() {
    return new Scenario(
        3, 3, 2, 5, Duration.ofSeconds(20), Durability.MEMORY, Optional.empty(), Bug.NONE);
  }

  /** Every shard has five voters. */
  static Scenario fiveVoters() {
    return new Scenario(
        5, 5, 2, 5, Duration.ofSeconds(20), Durability.MEMORY, Optional.empty(), Bug.NONE);
  }

  /** Three voters for each shard on five nodes: the other two only pass requests on. */
  static Scenario withSpares() {
    return new Scenario(
        5, 3, 2, 5, Duration.ofSeconds(20), Durability.MEMORY, Optional.empty(), Bug.NONE);
  }

  Scenario ofOneShard() {
    return ofShards(1);
  }

  Scenario ofShards(int count) {
    return new Scenario(nodes, replicas, count, clients, trouble, durability, beside, bug, tables);
  }

  /** Returns this scenario with a log on each node's disk, and with disk faults. */
  Scenario onDisk() {
    return with(Durability.SYNC);
  }

  /** Returns this scenario with {@code async} durability. Only a minority loses power at a time. */
  Scenario lagging() {
    return with(Durability.ASYNC);
  }

  Scenario with(Durability other) {
    return new Scenario(nodes, replicas, shards, clients, trouble, other, beside, bug, tables);
  }

  /**
   * Returns this scenario with a second keyspace on the same nodes, which shares their journals.
   */
  Scenario beside(Durability other) {
    return new Scenario(
        nodes, replicas, shards, clients, trouble, durability, Optional.of(other), bug, tables);
  }

  Scenario with(Tables other) {
    return new Scenario(nodes, replicas, shards, clients, trouble, durability, beside, bug, other);
  }

  boolean hasEngines() {
    return tables != Tables.IN_MEMORY;
  }

  /** Whether a keyspace is of that durability. */
  boolean has(Durability wanted) {
    return durability == wanted || beside.filter(wanted::equals).isPresent();
  }

  /** Whether a majority of voters has to keep what it has in memory. */
  boolean needsMemory() {
    return has(Durability.ASYNC) || has(Durability.MEMORY);
  }

  boolean isOnDisk() {
    return has(Durability.SYNC) || has(Durability.ASYNC);
  }

  /** Returns this scenario without a workload, for tests that send their own requests. */
  Scenario withoutClients() {
    return new Scenario(nodes, replicas, shards, 0, trouble, durability, beside, bug, tables);
  }

  Scenario withTroubleFor(Duration other) {
    return new Scenario(nodes, replicas, shards, clients, other, durability, beside, bug, tables);
  }

  Scenario with(Bug other) {
    return new Scenario(
        nodes, replicas, shards, clients, trouble, durability, beside, other, tables);
  }

  /** Tiny batches, windows, logs and chunks, so that rare paths are taken often. */
  Config config(RandomGenerator random) {
    // with a small log, old entries are written again, and the size of a delta causes flushes
    boolean small = beside.isPresent() || (hasEngines() && random.nextBoolean());
    int logEntries = 8 + random.nextInt(30);
    int chunkBytes = random.nextBoolean() ? 200 : 5_000;
    return ConfigFactory.parseString(
        """
        memdi {
          node { data = "/data", client-memory = 64MiB }
          cluster {
            shards = %d, replicas = %d, expect = %d, rebalance-after = 3s, durability = %s
          }
          raft {
            batch-bytes = 600, window-bytes = 2000, clock-drift = %s
            snapshot { log-entries = %d, chunk-bytes = %d, log-bytes = %s }
            caught-up-entries = 10
          }
          store { history-bytes = 4KiB, loop-work = %d }
          keyspaces = [ %s ]
        }
        """
            .formatted(
                shards,
                replicas,
                Math.min(nodes, replicas),
                word(durability),
                2 * DRIFT,
                logEntries,
                chunkBytes,
                small ? "4KiB" : "64MiB",
                chunkBytes / 16, // a dozen units interrupt many commands
                "{ name = default }"
                    + beside
                        .map(other -> ", { name = beside, durability = %s }".formatted(word(other)))
                        .orElse("")));
  }

  private static String word(Durability durability) {
    return durability.name().toLowerCase(Locale.ROOT);
  }
}
