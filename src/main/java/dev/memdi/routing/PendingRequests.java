package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.Popped;
import dev.memdi.config.Limits;
import dev.memdi.routing.memory.HeapGuard;
import dev.memdi.routing.memory.WriteBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The unanswered operations of a {@link ShardSession}. It numbers them, unless a client has, and
 * tracks whether a leader may have accepted each.
 *
 * <p>It sends no operation that a node of the cluster could not read. Until this node knows its
 * cluster, operations wait if their execution depends on the feature level.
 *
 * <p>An operation whose answer is over its {@link Allowance} reserves {@link ClientMemory}, and is
 * then sent again. A write of this node gets a new number for that, since the shard has kept the
 * refusal. So it does not hold the floor down while it waits.
 */
final class PendingRequests {
  /**
   * Time before an operation is first repeated. It doubles with each repetition, except after a
   * rejection. It is longer while answers are slow, since repetitions would add to the overload.
   */
  private static final long RETRY_NANOS = 400_000_000L;

  private static final int MOST_DOUBLINGS = 3;

  /** Nothing is repeated before a slow cluster could have committed all pending bytes: 2 MB/s. */
  private static final long NANOS_PER_BYTE = 500;

  /** With more bytes pending, repetitions would slow down a leader that holds writes back. */
  private static final long MANY_BYTES = 32 << 10;

  /** No smaller write takes turns, however small the heap is. */
  private static final int LARGE = 4 << 20;

  /** The timeout of a write whose outcome must be known, since it may hold an element. */
  static final Duration FOREVER = Duration.ofDays(36_500);

  private static final Operation NO_STEPS = new Operation.Steps(List.of(), List.of());

  /** Linearizable reads that are sent in one message. */
  record ReadBurst(long number, List<NumberedRead> reads) {}

  private final Latencies latencies;
  private final ClientMemory memory;
  private final LongConsumer whenGranted;
  private final int shard;
  private final long limit;
  private final Supplier<Limits> configured;
  private Limits own; // as last seen there
  private Limits limits; // in force
  private ClusterView view = new ClusterView(List.of());
  private final BurstEncoder encoder;
  private final WriteBursts bursts;
  private final SequencedMap<Long, PendingOperation> writes = new LinkedHashMap<>(); // as arrived
  private final SequencedMap<Long, PendingOperation> reads = new LinkedHashMap<>();
  private final Map<Long, PendingOperation> refusedWrites =
      new LinkedHashMap<>(); // for room, or for a pause
  private Consumer<Popped> whenTicketed = _ -> {};
  private Consumer<List<Popped>> whenLate = _ -> {};
  private int level = ClusterLimits.UNKNOWN;
  private long lastSequence;
  private long lastBurst;
  private final PausedOperations paused = new PausedOperations(this::all, this::resume);
  private long bytes;
  private long coordinatorBytes; // a part of these
  private long oversizedBytes; // another part: the others have the limit beside it
  private final QueueProgress ofWrites = new QueueProgress();
  private final QueueProgress ofReads = new QueueProgress();
  private final QueueProgress reported = new QueueProgress();
  private final QueueProgress ofLock = new QueueProgress();
  private final BusyShard busyShard = new BusyShard();
  private final TimedOutWrites timedOut;

  /** {@code whenGranted} runs on any thread, and must lead to a call of {@link #granted}. */
  PendingRequests(
      int shard,
      long incarnation,
      Supplier<Limits> configured,
      int burstBytes,
      Latencies latencies,
      ClientMemory memory,
      LongConsumer whenGranted) {
    this.memory = memory;
    this.timedOut = new TimedOutWrites(memory.writes());
    this.whenGranted = whenGranted;
    this.latencies = latencies;
    this.shard = shard;
    this.configured = configured;
    this.own = configured.get();
    this.limits = own.in(view);
    this.limit = own.sessionPendingBytes();
    this.encoder = new BurstEncoder(incarnation, limits.bounds(level));
    this.bursts = new WriteBursts(encoder, burstBytes, () -> ++lastBurst);
  }

  /**
   * Sets the receivers of popped elements.
   *
   * @param ticketed gets each pop with a ticket, before anybody else
   * @param late gets the pops whose clients were told that their outcome is unknown
   */
  void onPops(Consumer<Popped> ticketed, Consumer<List<Popped>> late) {
    whenTicketed = ticketed;
    whenLate = late;
  }

  /** The lowest feature level in the cluster, or {@link ClusterLimits#UNKNOWN}. */
  int level() {
    return level;
  }

  boolean mayHavePopped() {
    return writes.values().stream().anyMatch(PendingOperation::mayHavePopped);
  }

  /** Whether a write waits that goes into the log as it is. */
  boolean hasPlainWriteDue() {
    for (PendingOperation write : writes.sequencedValues().reversed()) {
      if (write.isDue() && BurstContent.of(write.request.operation()) == BurstContent.PLAIN) {
        return true;
      }
    }
    return false;
  }

  boolean isEmpty() {
    return writes.isEmpty() && reads.isEmpty() && refusedWrites.isEmpty() && timedOut.isEmpty();
  }

  /** The size of the operations that count against the limit. */
  long clientBytes() {
    return bytes - coordinatorBytes - oversizedBytes;
  }

  /** Whether an operation has met a pause, and has no outcome yet. */
  boolean hasMetPause() {
    return !paused.isEmpty();
  }

  /** Whether a request need not wait for the room that paused writes take. */
  boolean passesPausedWrites(Request request) {
    return paused.bytesPassedBy(request) > 0;
  }

  Refusal queueIsFull() {
    return new Refusal.Busy("this node's queue for shard " + shard);
  }

  /** Adds an operation, or returns the reason why it is refused. */
  Optional<Refusal> add(Submission submission, long now) {
    Request request = submission.request();
    int size = OperationSize.of(request.operation());
    PendingOperation pending =
        new PendingOperation(submission, now + request.timeout().toNanos(), size);
    if (isOfCoordinator(request)) {
      coordinatorBytes += size;
    } else {
      pending.oversized = size > limit;
      pending.large = pending.oversized || size > Math.max(LARGE, limits.commandMemory() / 16);
      Optional<Refusal> refusal = refuseForSize(pending);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    Optional<Refusal> unreadable = fitToLevel(pending);
    if (unreadable.isPresent()) {
      return unreadable;
    }
    boolean isWrite = request.operation() instanceof Operation.Write;
    pending.sequence =
        isWrite && request.number().isPresent() ? request.number().get().logged() : ++lastSequence;
    if (isBudgeted(pending) && !writes.containsKey(pending.sequence)) {
      if (!memory.writes().tryAcquire(size)) {
        return Optional.of(WriteBudget.FULL);
      }
      pending.budgeted = size;
    }
    PendingOperation same = (isWrite ? writes : reads).putIfAbsent(pending.sequence, pending);
    if (same != null) {
      if (same.session() != pending.session()) { // hardly ever: see WriteNumber
        return Optional.of(new Refusal.Busy("the place of another client's write"));
      }
      same.join(pending);
    } else if (pending.takesTurn()) {
      reserve(pending, size);
    } else if (paused.wouldOvertake(pending)) {
      pause(pending, now);
    }
    bytes += size;
    oversizedBytes += pending.isOutsideLimit() ? size : 0;
    return Optional.empty();
  }

  private Optional<Refusal> refuseForSize(PendingOperation pending) {
    if (!pending.isOutsideLimit()
        && clientBytes() - paused.bytesPassedBy(pending.request) + pending.bytes > limit) {
      return Optional.of(queueIsFull());
    }
    Optional<Refusal> refusal =
        pending.oversized ? refuseOversized(pending) : refuseCopies(pending);
    return refusal.isEmpty() && isBudgeted(pending) && memory.guard().refuses(pending.bytes)
        ? Optional.of(HeapGuard.FULL)
        : refusal;
  }

  /** The writes of Redis clients count as input instead, and wait for their turn. */
  private static boolean isBudgeted(PendingOperation pending) {
    return pending.bytes > HeapGuard.SMALL
        && pending.request.operation() instanceof Operation.Write
        && !pending.request.patient()
        && !isOfCoordinator(pending.request);
  }

  private Optional<Refusal> refuseOversized(PendingOperation pending) {
    if (pending.bytes > limits.message()) {
      return Optional.of(
          level == ClusterLimits.UNKNOWN && pending.bytes <= own.message()
              ? ClusterLimits.NOT_JOINED
              : new Refusal.TooLarge("the operation", pending.bytes, limits.message()));
    }
    return oversizedBytes > 0 && !pending.takesTurn()
        ? Optional.of(queueIsFull())
        : refuseCopies(pending);
  }

  private Optional<Refusal> refuseCopies(PendingOperation pending) {
    if (!pending.large
        || (pending.returnsElements() && !pending.oversized) // a refusal would lose them
        || !(pending.request.operation() instanceof Operation.Write write)) {
      return Optional.empty();
    }
    boolean contended = view.nodes().size() > 1 && !pending.isRestoring();
    int copies =
        Math.max(
            MessageCopies.bySize(pending.bytes, pending.oversized, contended),
            pending.isRestoring() ? 0 : MessageCopies.byKind(write, contended));
    return MessageCopies.refusal(limits.bounds(level), pending.bytes, memory.freeForData(), copies);
  }

  private Optional<Refusal> fitToLevel(PendingOperation pending) {
    Operation operation = pending.request.operation();
    if (isOfCoordinator(pending.request)) {
      return Optional.empty(); // it works for nodes that have checked the level
    }
    boolean mayMeetLimit = FeatureCheck.mayMeetLimit(operation);
    boolean version2 = Feature.WHOLE_TRANSACTIONS.isIn(level);
    pending.paced = pending.mayWait() && (version2 || operation instanceof Operation.Read);
    pending.whole = version2 && (mayMeetLimit || pending.paced);
    pending.needsView =
        level == ClusterLimits.UNKNOWN
            && (mayMeetLimit || FeatureCheck.needed(operation) != Feature.STRINGS);
    return level == ClusterLimits.UNKNOWN
        ? Optional.empty()
        : FeatureCheck.ofLevel(level, operation);
  }

  private void updateLimits() {
    own = configured.get();
    limits = own.in(view);
    encoder.within(limits.bounds(level));
  }

  /** Releases or refuses the operations that have waited for a view. Returns whether any had. */
  boolean viewChanged(ClusterView view) {
    level = ClusterLimits.levelOf(view);
    this.view = view;
    updateLimits();
    boolean any = false;
    Map<PendingOperation, Refusal> refused = new LinkedHashMap<>();
    for (PendingOperation pending : all()) {
      if (pending.needsView) {
        any = true;
        fitToLevel(pending).ifPresent(refusal -> refused.put(pending, refusal));
      }
    }
    var _ = remove(refused::containsKey);
    refused.forEach((pending, refusal) -> conclude(pending, new Outcome.Refused(refusal)));
    return any;
  }

  /**
   * The limit is not for these, since the requests that fill it may be waiting for them. A
   * coordinator has only one batch under way.
   */
  private static boolean isOfCoordinator(Request request) {
    return request.operation() instanceof Operation.Coordination
        || request.operation() instanceof Operation.Fetch
        || FreezeChange.of(request.operation()).isPresent();
  }

  /** The operation that was added last, unless its client has numbered it. */
  PendingOperation last() {
    PendingOperation write = writes.getOrDefault(lastSequence, refusedWrites.get(lastSequence));
    return Objects.requireNonNull(write == null ? reads.get(lastSequence) : write);
  }

  /**
   * Keeps an operation from having an effect, if it has none yet. It is refused at once if no
   * leader can have accepted it. Otherwise it is repeated without any steps. The shard runs a
   * number only once, so the outcome is either that of the original or an empty {@code
   * Result.Many}.
   */
  void withdraw(PendingOperation pending, Refusal refusal) {
    if (writes.containsKey(pending.sequence) && pending.unresolved > 0) {
      pending.request = pending.request.of(NO_STEPS);
      pending.withdrawn = refusal;
      pending.waiting = true; // the original may still wait for a coordinator or a lock
      pending.paused = false;
    } else if (writes.remove(pending.sequence, pending)
        || refusedWrites.remove(pending.sequence, pending)
        || reads.remove(pending.sequence, pending)) {
      conclude(pending, new Outcome.Refused(refusal));
    }
  }

  /** The waiting writes, in as few bursts as possible. */
  List<WriteBursts.WriteBurst> writeBursts(long now) {
    if (own.value() != configured.get().value()) { // it can change while the node runs
      updateLimits();
    }
    return bursts.of(writes, memory.allowance(writes.size()), now);
  }

  /** The waiting linearizable reads. */
  Optional<ReadBurst> reads(long now) {
    List<NumberedRead> waiting = takeReads(Consistency.LINEARIZABLE, now);
    return waiting.isEmpty() ? Optional.empty() : Optional.of(new ReadBurst(lastBurst, waiting));
  }

  /** The waiting reads that any replica may answer. */
  Optional<List<NumberedRead>> localReads(long now) {
    List<NumberedRead> waiting = takeReads(Consistency.LOCAL, now);
    return waiting.isEmpty() ? Optional.empty() : Optional.of(waiting);
  }

  private List<NumberedRead> takeReads(Consistency consistency, long now) {
    List<NumberedRead> taken = new ArrayList<>();
    long allowance = memory.allowance(reads.size());
    for (var entry : reads.entrySet()) {
      PendingOperation pending = entry.getValue();
      if (pending.isDue() && pending.request.consistency() == consistency) {
        if (taken.isEmpty()) {
          lastBurst++;
        }
        taken.add(
            new NumberedRead(
                Allowance.with(entry.getKey(), pending.allowance(allowance)),
                (Operation.Read) pending.request.operation()));
        pending.sent(lastBurst, now);
      }
    }
    return taken;
  }

  /** An operation has got room for its answer. Its timeout starts again. */
  void granted(long sequence, long now) {
    PendingOperation pending = refusedWrites.remove(sequence);
    if (pending != null) {
      Optional<Refusal> refusal = refuseCopies(pending); // earlier turns may have taken the room
      if (refusal.isPresent()) {
        conclude(pending, new Outcome.Refused(refusal.get()));
        return;
      }
      pending.sequence = ++lastSequence;
      writes.put(pending.sequence, pending);
    } else {
      pending = writes.getOrDefault(sequence, reads.get(sequence));
    }
    if (pending != null) {
      pending.needsRoom = false;
      pending.deadline = now + pending.request.timeout().toNanos();
    }
  }

  /** The session has stopped. */
  void releaseRoom() {
    all().forEach(PendingOperation::releaseRoom);
    all().forEach(this::releaseBudget);
    timedOut.releaseAll();
  }

  private void releaseBudget(PendingOperation pending) {
    if (pending.budgeted > 0) {
      memory.writes().release(pending.budgeted);
      pending.budgeted = 0;
    }
  }

  /** With an empty list, a leader or its coordinator reports that its queue moves. */
  void answered(Answers answers, long now) {
    if (answers.answers().isEmpty()) {
      reported.answered(now, now);
    }
    for (Answers.Answer answer : answers.answers()) {
      timedOut.answered(answer.sequence());
      PendingOperation write = writes.get(answer.sequence());
      PendingOperation pending =
          write == null ? reads.get(Allowance.without(answer.sequence())) : write;
      if (pending == null) {
        if (answer.equals(Answers.LOCK_PROGRESS)) {
          ofLock.answered(now, now);
          writes.values().forEach(PendingOperation::shardIsBusy);
        } else if (answer.equals(Answers.BUSY)) {
          busyShard.reported(now, all());
        }
        continue;
      }
      if (!(answer.outcome() instanceof Outcome.Refused(Refusal.Busy _))) {
        progressOf(pending).answered(pending.arrivedAt, now);
      }
      if (Freeze.isPaused(answer.outcome())) {
        ofLock.answered(now, now); // so the backlog waits too
        paused.refused(pending);
        pause(pending, now);
        continue;
      }
      Refusal.TooLarge excess = Allowance.excess(answer.outcome());
      Outcome outcome = answer.outcome();
      if (excess != null && !pending.isDivisible()) {
        if (excess.limit() <= own.message()) {
          awaitRoom(pending, excess);
          continue;
        }
        // the limits of the shard do not follow a node without data
        outcome =
            new Outcome.Refused(new Refusal.TooLarge("the answer", excess.size(), own.message()));
      }
      (write == null ? reads : writes).remove(pending.sequence);
      latencies.add(now - pending.arrivedAt);
      conclude(pending, outcome);
      if (write != null && write.room != null && write.session() == PendingOperation.OWN) {
        var _ =
            add(
                new Submission(write.request.of(NO_STEPS), _ -> {}),
                now); // its floor frees the large outcome
      }
    }
  }

  /** A large request or answer is on its way. */
  void inTransit(long now) {
    busyShard.inTransit(now, all());
  }

  private QueueProgress progressOf(PendingOperation pending) {
    return pending.request.operation() instanceof Operation.Write ? ofWrites : ofReads;
  }

  /** Whether the shard or its coordinator has done any work within that time. */
  boolean hasMovedWithin(long nanos, long now) {
    return ofWrites.movedAheadOf(now, nanos, now)
        || ofReads.movedAheadOf(now, nanos, now)
        || ofLock.movedAheadOf(now, nanos, now)
        || reported.movedAheadOf(now, nanos, now)
        || busyShard.wasReportedWithin(nanos, now);
  }

  /** Whether an operation's timeout has passed, and it does not just wait for its turn. */
  private boolean isOverdue(PendingOperation pending, long now) {
    if (now - pending.deadline < 0 || busyShard.extendsTimeout(pending, now)) {
      return false;
    }
    long timeout = pending.request.timeout().toNanos();
    if (!pending.request.patient()) { // a long transaction counts as a long command
      return pending.request.patience() == Request.Patience.NONE
          || !ofLock.movedAheadOf(now, timeout, now);
    }
    return !progressOf(pending).movedAheadOf(pending.arrivedAt, timeout, now)
        && !ofWrites.movedAheadOf(pending.arrivedAt, timeout, now) // reads wait for these too
        && !ofLock.movedAheadOf(now, timeout, now)
        && !(pending.request.operation() instanceof Operation.Exec
            && reported.movedAheadOf(now, timeout, now));
  }

  private void awaitRoom(PendingOperation pending, Refusal.TooLarge excess) {
    if (pending.room != null && (pending.needsRoom || excess.limit() <= pending.room.bytes())) {
      return; // this answers an earlier attempt
    }
    reserve(pending, excess.size());
  }

  /** Gives up the number of a refused write of this node. Returns false if the write has ended. */
  private boolean setAside(PendingOperation pending) {
    if (pending.session() == PendingOperation.OWN && writes.remove(pending.sequence, pending)) {
      pending.unresolved = 0;
      if (pending.withdrawn != null) {
        conclude(pending, new Outcome.Refused(pending.withdrawn));
        return false;
      }
      refusedWrites.put(pending.sequence, pending);
    }
    return true;
  }

  private void pause(PendingOperation pending, long now) {
    if (setAside(pending)) {
      if (pending.takesTurn()) { // else no large reply would get room until the pause ends
        pending.releaseRoom();
      }
      paused.hold(pending, now);
    }
  }

  /**
   * Drops the paused operations whose clients have left, and asks whether the others may go on. To
   * try them instead would put the writes into the log again and again.
   */
  void reviewPaused(long now) {
    if (!paused.isQuestionDue(now)) {
      return;
    }
    remove(PendingOperation::isAbandoned)
        .forEach(each -> conclude(each, new Outcome.Refused(Freeze.PAUSED)));
    all().stream().filter(each -> each.paused).forEach(each -> pause(each, now));
    ofLock.answered(now, now); // so the backlog waits too
    if (add(new Submission(PausedOperations.QUESTION, paused::answered), now).isEmpty()) {
      paused.asked();
    }
  }

  private void resume(PendingOperation pending) {
    if (pending.takesTurn()) {
      reserve(pending, pending.bytes);
    } else if (refusedWrites.remove(pending.sequence, pending)) {
      pending.sequence = ++lastSequence;
      writes.put(pending.sequence, pending);
    }
  }

  private void reserve(PendingOperation pending, long size) {
    long sequence = pending.sequence;
    if (!setAside(pending)) {
      return;
    }
    pending.releaseRoom();
    pending.waiting = true;
    pending.needsRoom = true;
    pending.room = memory.reserve(Math.min(size, own.message()), _ -> whenGranted.accept(sequence));
  }

  private void conclude(PendingOperation pending, Outcome outcome) {
    bytes -= pending.bytes;
    oversizedBytes -= pending.isOutsideLimit() ? pending.bytes : 0;
    coordinatorBytes -= isOfCoordinator(pending.request) ? pending.bytes : 0;
    Popped.withTickets(pending.steps, outcome).forEach(whenTicketed);
    paused.ended(pending);
    releaseBudget(pending);
    pending.end(outcome);
  }

  /** No leader accepted this burst, so it may be sent again. */
  void notAccepted(long burst) {
    for (PendingOperation pending : all()) {
      if (pending.burst == burst && !pending.waiting) {
        pending.waiting = true;
        pending.unresolved--;
      }
    }
  }

  /** The leader is overloaded: refuses what no leader can have accepted, and repeats the rest. */
  void busy(long burst, Refusal refusal) {
    notAccepted(burst);
    for (PendingOperation pending :
        remove(each -> each.burst == burst && each.waiting && each.unresolved == 0)) {
      conclude(pending, new Outcome.Refused(refusal));
    }
  }

  /** Repeats everything, since the leader changed. */
  void sendAllAgain() {
    all().forEach(pending -> pending.waiting = true);
  }

  /** Repeats what has been unanswered for too long; returns whether there was any. */
  boolean sendOverdueAgain(long now) {
    boolean any = false;
    long longest = RETRY_NANOS << MOST_DOUBLINGS;
    for (PendingOperation pending : all()) {
      // each repetition of a large read would bring another copy of its answer
      int doublings = pending.room == null ? pending.unresolved - 1 : MOST_DOUBLINGS;
      QueueProgress queue = progressOf(pending);
      long first =
          Math.clamp(
              Math.max(2 * queue.latencyWithin(longest, now), bytes * NANOS_PER_BYTE),
              RETRY_NANOS,
              longest);
      long retryAfter = Math.min(longest, first << Math.clamp(doublings, 0, MOST_DOUBLINGS));
      boolean queued = // and so not lost
          (bytes > MANY_BYTES && queue.movedAheadOf(pending.arrivedAt, first, now))
              || busyShard.delaysRepeat(pending, now);
      if (!pending.waiting && !queued && now - pending.sentAt > retryAfter) {
        pending.waiting = true;
        any = true;
      }
    }
    return any;
  }

  /** Whether the oldest write or read was sent at that time or earlier. */
  boolean hasWaitedSince(long time) {
    return hasWaitedSince(writes, time) || hasWaitedSince(reads, time);
  }

  private static boolean hasWaitedSince(SequencedMap<Long, PendingOperation> pendings, long time) {
    if (pendings.isEmpty()) {
      return false;
    }
    PendingOperation oldest = pendings.firstEntry().getValue();
    return !oldest.waiting && oldest.sentAt - time <= 0;
  }

  /**
   * Answers the operations whose timeout has passed. They wait on for room, unless the shard has
   * failed one that had it.
   */
  void expire(long now) {
    timedOut.expire(now);
    List<PendingOperation> expired = new ArrayList<>();
    writes.replaceAll((_, write) -> {
      boolean mayHavePopped = isOverdue(write, now) && write.mayHavePopped();
      return mayHavePopped && expired.add(write) ? inquiry(write, now) : write;
    });
    expired.addAll(remove(each -> isOverdue(each, now) && !each.needsRoom));
    if (expired.stream().anyMatch(each -> each.room != null)) {
      expired.addAll(remove(each -> each.needsRoom && now - each.deadline >= 0));
    }
    for (PendingOperation pending : expired) {
      PendingOperation withdrawal = busyShard.withdrawal(pending, now);
      if (withdrawal != null) {
        reads.put(withdrawal.sequence, withdrawal);
      }
      if (pending.budgeted > 0 && pending.unresolved > 0) {
        timedOut.add(pending.sequence, pending.budgeted, now);
        pending.budgeted = 0;
      }
      String why =
          "shard %d did not answer within %d ms"
              .formatted(shard, pending.request.timeout().toMillis());
      Refusal late = pending.paused ? Freeze.PAUSED : new Refusal.Unavailable(why);
      giveUp(pending, pending.needsView ? ClusterLimits.NOT_JOINED : late, why);
    }
  }

  /** Stands in for a pop that has timed out, until the shard tells whether it took anything. */
  private PendingOperation inquiry(PendingOperation pop, long now) {
    List<Step> steps = pop.steps;
    PendingOperation inquiry =
        new PendingOperation(
            new Submission(
                pop.request.within(FOREVER),
                outcome -> whenLate.accept(Popped.all(steps, outcome))),
            now + FOREVER.toNanos(),
            pop.bytes);
    inquiry.sequence = pop.sequence;
    inquiry.attempts = pop.attempts;
    inquiry.unresolved = pop.unresolved;
    bytes += inquiry.bytes;
    withdraw(inquiry, BlockingCall.CANCELLED);
    return inquiry;
  }

  /** Answers all operations, since their keyspace was dropped. */
  void dropped(Refusal refusal) {
    remove(_ -> true).forEach(pending -> giveUp(pending, refusal, "the keyspace was dropped"));
  }

  /** Refuses an operation that certainly had no effect. Otherwise its outcome is unknown. */
  private void giveUp(PendingOperation pending, Refusal refusal, String whyUnknown) {
    boolean certain =
        pending.unresolved == 0 || pending.request.operation() instanceof Operation.Read;
    conclude(pending, certain ? new Outcome.Refused(refusal) : new Outcome.Unknown(whyUnknown));
  }

  /** Removes the matching operations and returns them, the writes first. */
  private List<PendingOperation> remove(Predicate<PendingOperation> which) {
    List<PendingOperation> removed = new ArrayList<>();
    Predicate<PendingOperation> take = pending -> which.test(pending) && removed.add(pending);
    writes.values().removeIf(take);
    refusedWrites.values().removeIf(take);
    reads.values().removeIf(take);
    return removed;
  }

  private List<PendingOperation> all() {
    List<PendingOperation> all = new ArrayList<>(writes.values());
    all.addAll(refusedWrites.values());
    all.addAll(reads.values());
    return all;
  }
}
