package dev.memdi.node.storage;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.LogTask;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.log.StaleLog;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;

/** The logs that a node has of leaderless keyspaces, while no partition uses them. */
record PartitionLogs(ActorSystem<?> system, DurableLog.Plugins plugins, String node)
    implements UnusedData.Logs {
  @Override
  public void delete(String keyspace) throws IOException {
    for (String log : names(keyspace)) {
      LogTask.delete(system, log, plugins);
    }
  }

  @Override
  public void markStale(String keyspace) throws IOException {
    for (String log : names(keyspace)) {
      LogTask.<Boolean>await(
          system, noted -> StaleLog.mark(log, plugins, () -> noted.complete(true)));
    }
  }

  List<String> names(String keyspace) {
    return IntStream.range(0, LeaderlessKeyspace.PARTITIONS)
        .mapToObj(partition -> PartitionStorage.logName(node, keyspace, partition))
        .toList();
  }
}
