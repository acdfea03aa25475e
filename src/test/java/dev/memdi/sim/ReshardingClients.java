package dev.memdi.sim;

import dev.memdi.sim.engine.World;
import java.util.List;

/** All kinds of clients that a resharding concerns, besides the workload and the transactions. */
final class ReshardingClients implements ExtraClients {
  final JobWorkers workers;
  private final List<ExtraClients> all;

  ReshardingClients(World world, Cluster cluster) {
    workers = new JobWorkers(world, cluster);
    all =
        List.of(
            new SteadyReaders(world, cluster),
            new WatchClients(world, cluster),
            new CollectionWriters(world, cluster),
            workers,
            new PipelineClients(world, cluster, true).sparingly());
  }

  @Override
  public void play() {
    all.forEach(ExtraClients::play);
  }

  @Override
  public void finish() {
    all.forEach(ExtraClients::stop);
    all.forEach(ExtraClients::finish);
  }
}
