package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.NumberedRead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the unanswered operations of a session, and makes all changes of their state.
 *
 * <p>Exactly-once execution rests on two rules. A write keeps its number while a leader may have
 * accepted it. And this node's writes are in the order of their numbers, so that the first is the
 * <i>floor</i>, below which the shard forgets outcomes.
 */
final class PendingRequests {
  /** Reads that are sent in one message. */
  record ReadBurst(long number, List<NumberedRead> reads) {}

  private final SequencedMap<Long, PendingOperation> writes = new LinkedHashMap<>();
  private final SequencedMap<Long, PendingOperation> reads = new LinkedHashMap<>();

  /** Held writes by the number that they have given up. They do not keep the floor down. */
  private final Map<Long, PendingOperation> parked = new LinkedHashMap<>();

  private final WriteBursts bursts;
  private final BiConsumer<PendingOperation, Outcome> whenEnded;
  private long lastSequence;
  private long lastBurst;

  /** {@code whenEnded} runs before an operation's own callback. */
  PendingRequests(
      BurstEncoder encoder, int burstBytes, BiConsumer<PendingOperation, Outcome> whenEnded) {
    this.bursts = new WriteBursts(encoder, burstBytes, () -> ++lastBurst);
    this.whenEnded = whenEnded;
  }

  boolean isEmpty() {
    return writes.isEmpty() && reads.isEmpty() && parked.isEmpty();
  }

  /** A copy of all operations, the writes first. */
  List<PendingOperation> all() {
    List<PendingOperation> all = writes();
    all.addAll(parked.values());
    all.addAll(reads.values());
    return all;
  }

  /** A copy of the writes that have a number. */
  List<PendingOperation> writes() {
    return new ArrayList<>(writes.values());
  }

  /** The operation to which an answer with this number belongs. */
  @Nullable PendingOperation awaiting(long number) {
    PendingOperation write = writes.get(number);
    return write == null ? reads.get(Allowance.without(number)) : write;
  }

  /** Like {@link #awaiting}, but also finds a write by the number that it has given up. */
  @Nullable PendingOperation find(long sequence) {
    return parked.getOrDefault(sequence, awaiting(sequence));
  }

  /** The operation that was added last, unless its client has numbered it. */
  PendingOperation last() {
    return Objects.requireNonNull(find(lastSequence));
  }

  boolean isParked(PendingOperation pending) {
    return parked.containsKey(pending.sequence());
  }

  /** Whether the oldest write or read has been in flight since that time. */
  boolean hasWaitedSince(long time) {
    return Stream.of(writes, reads)
        .flatMap(each -> each.values().stream().findFirst().stream())
        .anyMatch(oldest -> oldest.isInFlight() && oldest.sentAt() - time <= 0);
  }

  /** The pending write that has the number which a client gave to this new one. */
  @Nullable PendingOperation duplicateOf(PendingOperation added) {
    Optional<WriteNumber> number = added.request().number();
    return added.isWrite() && number.isPresent() ? writes.get(number.get().logged()) : null;
  }

  /** Adds an operation that has no duplicate, and numbers it unless its client has. */
  void add(PendingOperation pending) {
    Optional<WriteNumber> number = pending.request().number();
    put(pending.isWrite() && number.isPresent() ? number.get().logged() : ++lastSequence, pending);
  }

  /** Gives the number of a timed-out operation to another one. The caller completes the first. */
  void replace(PendingOperation timedOut, PendingOperation successor) {
    if (timedOut.isWrite()) {
      successor.inheritAttempts(timedOut);
    }
    put(timedOut.sequence(), successor);
  }

  private void put(long sequence, PendingOperation pending) {
    pending.numbered(sequence);
    (pending.isWrite() ? writes : reads).put(sequence, pending);
  }

  /** Marks the due writes as in flight, and returns them in as few bursts as possible. */
  List<WriteBursts.WriteBurst> takeWrites(ClientMemory memory, long now) {
    return bursts.of(writes, memory.allowance(writes.size()), now);
  }

  /** Marks the due reads of that consistency as in flight, and returns them. */
  Optional<ReadBurst> takeReads(Consistency consistency, ClientMemory memory, long now) {
    List<NumberedRead> taken = new ArrayList<>();
    long allowance = memory.allowanceOfReads(reads.size());
    for (PendingOperation read : reads.values()) {
      if (read.isDue() && read.request().consistency() == consistency) {
        long number = Allowance.with(read.sequence(), read.allowance(allowance));
        taken.add(
            new NumberedRead(
                number, (Operation.Read) read.operation(), read.submission().control()));
        read.sent(lastBurst + 1, now);
      }
    }
    return taken.isEmpty() ? Optional.empty() : Optional.of(new ReadBurst(++lastBurst, taken));
  }

  /** Makes the matching operations in flight ready again. Returns whether there were any. */
  boolean retry(Predicate<PendingOperation> which) {
    List<PendingOperation> retried =
        all().stream().filter(PendingOperation::isInFlight).filter(which).toList();
    retried.forEach(PendingOperation::retry);
    return !retried.isEmpty();
  }

  /** No leader has accepted this burst, so its operations are retried. */
  void notAccepted(long burst) {
    for (PendingOperation pending : all()) {
      if (pending.wasLastSentIn(burst) && pending.isInFlight()) {
        pending.rejected();
      }
    }
  }

  /** The leader is overloaded: refuses what no leader can have accepted, and retries the rest. */
  void busy(long burst, Refusal refusal) {
    notAccepted(burst);
    remove(each -> each.wasLastSentIn(burst) && each.unresolved() == 0)
        .forEach(each -> refuse(each, refusal));
  }

  /**
   * Stops sending an operation. If the hold {@linkplain Hold#renumbers renumbers}, the operation
   * must be unsent, or refused by its shard. Otherwise it could be applied under both numbers.
   *
   * @return false if the operation was withdrawn, and has ended instead
   */
  boolean hold(PendingOperation pending, Hold hold) {
    if (hold.renumbers
        && pending.session() == PendingOperation.OWN
        && writes.remove(pending.sequence(), pending)) {
      pending.resolved();
      Refusal withdrawal = pending.withdrawal();
      if (withdrawal != null) {
        refuse(pending, withdrawal);
        return false;
      }
      parked.put(pending.sequence(), pending);
    }
    pending.hold(hold);
    return true;
  }

  void release(PendingOperation pending, Hold hold) {
    pending.release(hold);
    if (pending.holds().noneMatch(it -> it.renumbers)
        && parked.remove(pending.sequence(), pending)) {
      add(pending);
    }
  }

  /**
   * Keeps an operation from having an effect, if it has none yet. It is refused at once if no
   * leader can have accepted it. Otherwise it is retried without any steps. The shard runs a number
   * only once, so the outcome is either that of the original or an empty {@code Result.Many}.
   */
  void withdraw(PendingOperation pending, Refusal refusal) {
    if (writes.containsKey(pending.sequence()) && pending.unresolved() > 0) {
      pending.withdraw(refusal);
    } else if (unlink(pending)) {
      refuse(pending, refusal);
    }
  }

  /**
   * The outcome that an answer gives a write, or null if the write must wait for another answer.
   *
   * <p>A coordinator answers a script without effects as a read, which the shard does not store. So
   * another attempt may have written, or may still write. A retried script is therefore {@linkplain
   * #withdraw withdrawn}, and the read counts only if the log shows that no attempt had an effect.
   */
  @Nullable Outcome settle(PendingOperation write, Outcome answer) {
    if (!(answer instanceof Outcome.Done(Result result, Assurance.Linearizable _))) {
      boolean hadNoEffect =
          write.asRead() != null
              && (answer instanceof Outcome.Refused
                  || (answer instanceof Outcome.Done(Result.Many(List<Result> parts), _)
                      && parts.isEmpty()));
      return hadNoEffect ? write.asRead() : answer;
    } else if (write.withdrawal() != null) {
      return null;
    }
    Outcome outcome = new Outcome.Done(result, new Assurance.Acknowledged(Ack.QUORUM));
    // A Java client gets such an answer only to a script that can't write.
    if (!write.wasRetried() || write.session() != PendingOperation.OWN) {
      return outcome;
    }
    write.keepAsRead(outcome);
    write.withdraw(BlockingCall.CANCELLED);
    return null;
  }

  /**
   * Removes the matching operations, which the caller must complete. So the callback of one does
   * not find the others still pending.
   */
  List<PendingOperation> remove(Predicate<PendingOperation> which) {
    List<PendingOperation> removed = all().stream().filter(which).toList();
    removed.forEach(this::unlink);
    return removed;
  }

  private boolean unlink(PendingOperation pending) {
    return (pending.isWrite() ? writes : reads).remove(pending.sequence(), pending)
        || parked.remove(pending.sequence(), pending);
  }

  void complete(PendingOperation pending, Outcome outcome) {
    unlink(pending);
    whenEnded.accept(pending, outcome);
    pending.end(outcome);
  }

  void refuse(PendingOperation pending, Refusal refusal) {
    complete(pending, new Outcome.Refused(refusal));
  }

  /** Refuses an operation that certainly had no effect. Otherwise its outcome is unknown. */
  void giveUp(PendingOperation pending, Refusal refusal, String whyUnknown) {
    boolean certain = pending.unresolved() == 0 || !pending.isWrite();
    complete(pending, certain ? new Outcome.Refused(refusal) : new Outcome.Unknown(whyUnknown));
  }
}
