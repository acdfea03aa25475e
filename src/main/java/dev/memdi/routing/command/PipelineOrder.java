package dev.memdi.routing.command;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;

/**
 * Creates the batches of one connection, whose commands take effect in order. After the coordinator
 * of shard 0 has failed a batch, later batches avoid it until it answers again. So the outage of an
 * unrelated shard costs the connection only one timeout. Thread-safe.
 */
public final class PipelineOrder {
  private static final Operation NOTHING =
      new Operation.Exec(new Operation.Steps(List.of(), List.of()), false);

  private volatile boolean failed;
  private volatile boolean asking;

  public CommandBatch batch(Router router, CommandBatch.Options options) {
    return new CommandBatch(router, options, this);
  }

  void coordinatorFailed() {
    failed = true;
  }

  boolean trustsCoordinator(Router router, Duration timeout) {
    if (failed && !asking) {
      asking = true;
      router.submit(
          Router.ownRequest(NOTHING, timeout),
          outcome -> {
            failed = !(outcome instanceof Outcome.Done);
            asking = false;
          });
    }
    return !failed;
  }
}
