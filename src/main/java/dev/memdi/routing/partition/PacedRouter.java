package dev.memdi.routing.partition;

import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.PacedCallback;
import dev.memdi.routing.Router;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Makes the requests of a leaderless keyspace that read large values wait for {@link ClientMemory}.
 * A partition refuses such a request before it asks other replicas. A large answer that it has not
 * foreseen is dropped here. Both are sent again when they have room.
 */
public final class PacedRouter extends ForwardingRouter {
  private static final int ANY_SHARD = -1;

  /** Stands for the number of unanswered reads, which nothing counts here. */
  private static final int USUAL_READS = 8;

  private final AtomicLong waitingBytes = new AtomicLong();
  private final Router router;
  private final ClientMemory memory;
  private final Executor executor;

  public PacedRouter(Router router, ClientMemory memory, Executor executor) {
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
    if (request.operation() instanceof Operation.Read || whenDone instanceof PacedCallback) {
      send(shard, request, new PacedCallback(true, it -> answer(shard, request, it, whenDone)));
    } else {
      send(shard, request, whenDone); // later writes of its client must not overtake it
    }
  }

  private void send(int shard, Request request, Consumer<Outcome> whenDone) {
    if (shard == ANY_SHARD) {
      router.submit(request, whenDone);
    } else {
      router.submit(shard, request, whenDone);
    }
  }

  private void answer(int shard, Request request, Outcome outcome, Consumer<Outcome> whenDone) {
    Refusal.TooLarge excess = Allowance.excess(outcome);
    boolean reads = request.operation() instanceof Operation.Read;
    long size = excess != null ? excess.size() : reads ? SizeEstimate.of(outcome) : 0;
    long allowed = memory.allowance(USUAL_READS);
    if (excess == null && size <= allowed) {
      whenDone.accept(outcome);
    } else if (size > allowed && PacedCallback.isDivisible(whenDone)) {
      whenDone.accept(new Outcome.Refused(Allowance.refusal(size, allowed)));
    } else {
      sendWithRoom(shard, request, size, whenDone);
    }
  }

  /** A write keeps its values while it waits, so only some large ones may. */
  private void sendWithRoom(int shard, Request request, long size, Consumer<Outcome> whenDone) {
    long own = OperationSize.of(request.operation());
    if (waitingBytes.getAndAdd(own) > memory.limit() && own > ClientMemory.SMALL) {
      waitingBytes.addAndGet(-own);
      whenDone.accept(new Outcome.Refused(ClientMemory.FULL));
      return;
    }
    var _ =
        memory.reserve(
            size,
            room ->
                executor.execute(() ->
                    send(
                        shard,
                        request,
                        again -> {
                          waitingBytes.addAndGet(-own);
                          room.release();
                          whenDone.accept(again);
                        })));
  }
}
