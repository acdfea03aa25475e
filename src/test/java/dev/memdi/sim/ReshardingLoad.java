package dev.memdi.sim;

import dev.memdi.sim.TransactionClients.Checked;

/** Runs transactions and the {@link ReshardingClients} while a test drives a resharding. */
final class ReshardingLoad {
  /**
   * These clients store much more than the workload, for which a scenario's tiny sizes are made.
   */
  static final String SETTINGS =
      "memdi.raft { snapshot { log-entries = 150, chunk-bytes = 5000 }, batch-bytes = 4000, window-bytes = 16000 }";

  private ReshardingLoad() {}

  /** Throws any violation. The script must heal its faults. */
  static ReshardingClients during(ReshardingRun run, Runnable script) {
    var clients = new ReshardingClients(run.world, run.cluster);
    // the keys of transactions are spread over four shards
    var transactions =
        new SimTransactions(
            run.world,
            run.cluster,
            Scenario.threeNodes().ofShards(4),
            run.watchers.coverage(),
            Checked.ALL);
    clients.play();
    transactions.play();
    run.runMillis(1_000);
    script.run();
    run.awaitWhole();
    run.runMillis(2_000);
    transactions.stop();
    clients.finish();
    transactions.finish(run.watchers);
    return clients;
  }
}
