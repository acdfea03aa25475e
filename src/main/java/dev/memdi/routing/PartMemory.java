package dev.memdi.routing;

import dev.memdi.api.Clock;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.ExecRouting.Sender;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Pays for the parts of a read that wait for those of other shards. If a part is too large, or if
 * memory is short, the whole read is repeated under one reservation. Parts with their own
 * reservations could block each other.
 *
 * @param executor repeats a read
 */
public record PartMemory(ClientMemory memory, Executor executor, Clock clock) {
  private static final Outcome DROPPED = new Outcome.Refused(RefusalKind.REPLY_DROPPED.busy());

  /** Less than the time for which the sessions of a dropped keyspace still answer. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(45);

  /** The objects of a page's entry, which its estimate leaves out. */
  private static final long ENTRY_BYTES = 80;

  /** Runs {@code read}, which sends its parts and completes when all have an outcome. */
  void run(Submission whole, Sender sender, BiConsumer<Submission, Sender> read) {
    if (whole.pacing() == Pacing.EXEMPT) {
      read.accept(whole, sender);
      return;
    }
    Parts parts = new Parts(memory.account().reserve(Use.REPLIES));
    read.accept(
        whole.onOutcome(outcome -> {
          long bytes = parts.release();
          Outcome failure = parts.failure();
          if (!outcome.isRefusedAs(RefusalKind.REPLY_DROPPED)) {
            whole.complete(outcome);
          } else if (failure != null) {
            whole.complete(failure);
          } else if (whole.pacing() == Pacing.SPLIT) {
            whole.refuse(Allowance.refusal(bytes, ClientMemory.SMALL));
          } else if (memory.account().hasLentMemoryFor(bytes)) {
            whole.refuse(MemoryAccount.LENT);
          } else {
            repeatWhenGranted(whole, sender, read, bytes);
          }
        }),
        (shard, part) ->
            sender.send(
                shard,
                isWhole(part) ? part : part.with(Pacing.SPLIT).mapOutcome(parts::keepOrDrop)));
  }

  private void repeatWhenGranted(
      Submission whole, Sender sender, BiConsumer<Submission, Sender> read, long bytes) {
    long since = clock.nanos();
    var _ =
        memory.reserve(
            bytes,
            space ->
                executor.execute(() -> {
                  if (clock.nanos() - since < MAX_WAIT.toNanos()) {
                    repeat(whole, sender, read, space);
                  } else {
                    memory.release(space);
                    whole.complete(DROPPED);
                  }
                }));
  }

  private void repeat(
      Submission whole, Sender sender, BiConsumer<Submission, Sender> read, Reservation space) {
    read.accept(
        whole
            .with(Pacing.EXEMPT)
            .onOutcome(outcome -> {
              whole.complete(outcome);
              memory.release(space);
            }),
        (shard, part) -> {
          if (isWhole(part)) {
            memory.release(space);
          }
          sender.send(shard, part);
        });
  }

  /** A read of keys that keep changing goes to a coordinator, and then has its own reservation. */
  private static boolean isWhole(Submission part) {
    return part.operation() instanceof Operation.Exec;
  }

  private static final class Parts {
    private final Reservation paid;
    private long bytes;
    private boolean hasDropped;
    private @Nullable Outcome failure;

    Parts(Reservation paid) {
      this.paid = paid;
    }

    synchronized Outcome keepOrDrop(Outcome part) {
      Refusal.TooLarge excess = Allowance.excess(part);
      if (excess != null) {
        bytes += excess.size();
        hasDropped = true;
        return DROPPED;
      }
      if (!(part instanceof Outcome.Done)) {
        boolean hasChanged = part instanceof Outcome.Refused(Refusal.ConditionFailed _);
        failure = hasChanged ? failure : part;
        return part;
      }
      bytes += SizeEstimate.of(part);
      if (part instanceof Outcome.Done(Result.Page page, _)) {
        bytes += ENTRY_BYTES * page.entries().size();
      }
      if (bytes <= ClientMemory.SMALL) {
        return part;
      }
      hasDropped |= !paid.child().fits(bytes - paid.bytes());
      if (!hasDropped) {
        paid.set(bytes);
      }
      return hasDropped ? DROPPED : part;
    }

    /** The outcome of a shard that has not answered, or has refused its part. */
    synchronized @Nullable Outcome failure() {
      return failure;
    }

    /** Returns the size of all parts. */
    synchronized long release() {
      paid.close();
      return bytes;
    }
  }
}
