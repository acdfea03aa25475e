package dev.memdi.sim;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Durability;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.LogHealth;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.PartitionRecovery;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.sim.engine.DiskFaultPlan;
import dev.memdi.sim.engine.DiskFaultScript;
import dev.memdi.sim.engine.DiskNemesis;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.table.layered.FlushRules;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;

/**
 * The storage of simulated partitions, and its faults.
 *
 * @param engine the rules of flushes, if the tables are in a storage engine
 */
record LeaderlessDisks(Durability durability, Optional<FlushRules> engine) {
  static final LeaderlessDisks NONE = new LeaderlessDisks(Durability.MEMORY);

  /** Tiny segments and logs, so that they are often created and deleted. */
  static final Config PEKKO =
      ConfigFactory.parseString(
          """
          pekko.loglevel = OFF
          memdi-journal { directory = "/data", segment-bytes = 8KiB, unforced-flush-interval = 400ms }
          memdi-snapshot-store.directory = "/data"
          """);

  private static final long LOG_BYTES = 4 << 10;

  LeaderlessDisks(Durability durability) {
    this(durability, Optional.empty());
  }

  static LeaderlessDisks inEngine(Durability durability) {
    return new LeaderlessDisks(durability, Optional.of(FlushRules.SOUND));
  }

  boolean isPresent() {
    return durability != Durability.MEMORY;
  }

  Behavior<PartitionCommand> partition(PartitionParts parts) {
    return partition(parts, new LogHealth(() -> 0), Optional.empty());
  }

  Behavior<PartitionCommand> partition(
      PartitionParts parts, LogHealth health, Optional<PartitionStorage.InEngine> inEngine) {
    return isPresent()
        ? PartitionRecovery.create(
            parts,
            new PartitionStorage(
                parts.self().name(),
                new DurableLog.Plugins("memdi-journal", "memdi-snapshot-store"),
                durability == Durability.SYNC,
                () -> LOG_BYTES,
                health,
                inEngine))
        : Partition.create(parts);
  }

  /** The ack with which a write survives all faults of this storage. */
  Ack quorum() {
    return durability == Durability.ASYNC ? Ack.DISK : Ack.QUORUM;
  }

  /** Disks fail meanwhile, are full and slow, and all nodes lose power at once. */
  void run(World world, Duration time, Consumer<SimNode> restart) {
    if (!isPresent()) {
      world.run(time);
      return;
    }
    DiskNemesis nemesis = new DiskNemesis(world, restart);
    nemesis.play(
        DiskFaultScript.draw(
            DiskFaultPlan.of(time),
            world.nodes().stream().map(SimNode::name).toList(),
            world.random().split()));
    world.run(time);
    nemesis.heal();
  }
}
