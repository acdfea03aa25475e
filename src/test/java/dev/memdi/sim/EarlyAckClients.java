package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.sim.engine.World;

/** Sets keys with {@code ack=leader}. While no leader changes, each such write must take effect. */
final class EarlyAckClients extends LoopingClients {
  private int values;

  EarlyAckClients(World world, Cluster cluster) {
    super(world, cluster);
  }

  @Override
  public void play() {
    for (int client = 0; client < 4; client++) {
      Key key = TransactionClients.keyIn("early", client, 4);
      loop(10, next -> atAnyNode(life -> write(life, key, next)));
    }
  }

  private void write(Cluster.Life life, Key key, Runnable next) {
    Bytes value = Bytes.utf8(Integer.toString(++values));
    Request set =
        new Request(
            Operation.Set.of(key, value),
            Ack.LEADER,
            Consistency.LINEARIZABLE,
            QueueClients.REQUEST_TIMEOUT);
    // A later write follows the set in the log, while a read might overtake it.
    Runnable check =
        () ->
            untilDone(
                new Operation.Increment(key, 0),
                result -> {
                  assertThat(((Result.Updated) result).value())
                      .as("an early answer holds")
                      .isEqualTo(value);
                  next.run();
                });
    life.routers().byDefault().submit(set, cluster.responses().observe(set, _ -> check.run()));
  }

  @Override
  public void finish() {
    awaitLoops();
  }
}
