package dev.memdi.routing.partition;

import dev.memdi.api.Clock;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.Freeze;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Makes the requests of a leaderless keyspace that read large values wait for {@link ClientMemory}.
 * A partition refuses such a request before it asks other replicas. A large answer that it has not
 * foreseen is dropped here. In both cases, the request is retried with a reservation.
 */
public final class PacedRouter extends PinnedRouter {
  /** An estimate of the number of reads in flight, which this router does not count. */
  private static final int USUAL_READS = 8;

  /** Less always fits, so small writes do not ask. */
  private static final long MIN_COUNTED = 40 << 20;

  /** A node holds a write of its own for two others, while it receives one of theirs. */
  private static final int COPIES_IN_A_CLUSTER = 10;

  private final Router router;
  private final boolean isReplicated;
  private final ClientMemory memory;
  private final Executor executor;
  private final BooleanSupplier isDropped;
  private final Clock clock;

  public PacedRouter(
      Router router,
      boolean isReplicated,
      ClientMemory memory,
      Executor executor,
      BooleanSupplier isDropped,
      Clock clock) {
    this.clock = clock;
    this.router = router;
    this.isReplicated = isReplicated;
    this.memory = memory;
    this.executor = executor;
    this.isDropped = isDropped;
  }

  @Override
  protected Router delegate() {
    return router;
  }

  @Override
  public void submit(Submission submission) {
    long copies = copies(submission);
    if (copies > MIN_COUNTED && copies > memory.memoryForRequests()) {
      submission.refuse(memory.account().lackOfMemory(copies, memory.memoryForRequests()));
    } else if (submission.operation() instanceof Operation.Read
        ? submission.pacing() != Pacing.EXEMPT
        : submission.pacing().delaysWrites()) {
      router.submit(submission.with(Pacing.SPLIT).onOutcome(it -> answer(submission, it)));
    } else {
      router.submit(submission); // it has its memory, or later writes must not overtake it
    }
  }

  /** A restore writes alone, and must be able to write each value. */
  private long copies(Submission submission) {
    boolean isContended =
        isReplicated
            && submission.operation() instanceof Operation.Write
            && !submission.purpose().restores();
    return isContended ? (long) COPIES_IN_A_CLUSTER * OperationSize.of(submission.operation()) : 0;
  }

  private void answer(Submission submission, Outcome outcome) {
    Refusal.TooLarge excess = Allowance.excess(outcome);
    boolean reads = submission.operation() instanceof Operation.Read;
    long size = excess != null ? excess.size() : reads ? SizeEstimate.of(outcome) : 0;
    long allowed = memory.allowance(USUAL_READS);
    if (excess == null && size <= allowed) {
      submission.complete(outcome);
    } else if (size > allowed && submission.pacing() == Pacing.SPLIT) {
      submission.refuse(Allowance.refusal(size, allowed));
    } else if (memory.account().hasLentMemoryFor(size)) {
      submission.refuse(MemoryAccount.LENT);
    } else {
      reserveAndRetry(submission, size);
    }
  }

  private void reserveAndRetry(Submission submission, long size) {
    long deadline = clock.nanos() + submission.request().timeout().toNanos();
    var _ =
        memory.reserve(
            size,
            reservation -> {
              Submission retry =
                  submission
                      .with(Pacing.EXEMPT)
                      .onOutcome(outcome -> {
                        memory.release(reservation);
                        submission.complete(outcome);
                      });
              executor.execute(() -> sendUnlessDropped(retry, deadline));
            });
  }

  /** The actors of a dropped keyspace may have stopped, and nothing would free the reservation. */
  private void sendUnlessDropped(Submission retry, long deadline) {
    if (isDropped.getAsBoolean()) {
      retry.refuse(Refusal.Invalid.noKeyspace(keyspace().name()));
    } else if (clock.nanos() - deadline >= 0 && retry.givesUp().getAsBoolean()) {
      retry.refuse(Freeze.PAUSED);
    } else {
      router.submit(retry);
    }
  }
}
