package dev.memdi.routing.partition;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.PacedCallback;
import dev.memdi.routing.Router;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Makes the large reads of a leaderless keyspace wait for {@link ClientMemory}. Partitions know no
 * allowance, so an answer without room is dropped here, and read again when it has room.
 */
public final class PacedReads extends ForwardingRouter {
  private static final int ANY_SHARD = -1;

  /** Stands for the number of unanswered reads, which nothing counts here. */
  private static final int USUAL_READS = 8;

  private final Router router;
  private final ClientMemory memory;
  private final Executor executor;

  public PacedReads(Router router, ClientMemory memory, Executor executor) {
    this.router = router;
    this.memory = memory;
    this.executor = executor;
  }

  @Override
  protected Router delegate() {
    return router;
  }

  @Override
  public void submit(Request request, Consumer<Outcome> whenDone) {
    submit(ANY_SHARD, request, whenDone);
  }

  @Override
  public void submit(int shard, Request request, Consumer<Outcome> whenDone) {
    boolean reads = request.operation() instanceof Operation.Read;
    send(shard, request, reads ? outcome -> answer(shard, request, outcome, whenDone) : whenDone);
  }

  private void send(int shard, Request request, Consumer<Outcome> whenDone) {
    if (shard == ANY_SHARD) {
      router.submit(request, whenDone);
    } else {
      router.submit(shard, request, whenDone);
    }
  }

  private void answer(int shard, Request request, Outcome outcome, Consumer<Outcome> whenDone) {
    long size = SizeEstimate.of(outcome);
    long allowed = memory.allowance(USUAL_READS);
    if (size <= allowed) {
      whenDone.accept(outcome);
    } else if (PacedCallback.isDivisible(whenDone)) {
      whenDone.accept(new Outcome.Refused(Allowance.refusal(size, allowed)));
    } else {
      var _ =
          memory.reserve(
              size,
              room ->
                  executor.execute(() ->
                      send(
                          shard,
                          request,
                          again -> {
                            room.release();
                            whenDone.accept(again);
                          })));
    }
  }
}
