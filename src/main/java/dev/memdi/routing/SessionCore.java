package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.Popped;
import dev.memdi.config.Limits;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.PendingOperation.Encoding;
import dev.memdi.routing.SessionWindow.Size;
import dev.memdi.routing.ShardProgress.Progress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Applies the events of a {@link ShardSession} to its {@link PendingRequests}: submissions,
 * answers, cluster views and the passing of time. It has no actor and no clock.
 */
final class SessionCore {
  /** The timeout of a write whose outcome must be known, since it may hold a popped element. */
  static final Duration FOREVER = Duration.ofDays(36_500);

  static final Refusal STOPS = new Refusal.Unavailable("this node stops");

  private final int shard;
  private final Latencies latencies;
  private final ClientMemory memory;
  private final SessionWindow window;
  private final BurstEncoder encoder;
  private final PendingRequests requests;
  private final ShardProgress progress = new ShardProgress();
  private final ScriptedKeys scripted = new ScriptedKeys();
  private final MemoryHolds reservations;
  private final PauseHolds pauses;
  private final TimedOutWrites timedOut = new TimedOutWrites();
  private Consumer<Popped> whenTicketed = _ -> {};
  private Consumer<List<Popped>> whenLate = _ -> {};

  /** {@code whenGranted} runs on any thread, and must lead to a call of {@link #granted}. */
  SessionCore(
      int shard,
      long incarnation,
      Supplier<Limits> configured,
      int burstBytes,
      Latencies latencies,
      ClientMemory memory,
      LongConsumer whenGranted) {
    this.shard = shard;
    this.latencies = latencies;
    this.memory = memory;
    this.window = new SessionWindow(shard, configured, memory);
    this.encoder = new BurstEncoder(incarnation, window.bounds());
    this.requests = new PendingRequests(encoder, burstBytes, this::ended);
    this.reservations = new MemoryHolds(requests, window, memory, whenGranted);
    this.pauses = new PauseHolds(requests, reservations, progress);
  }

  /**
   * Sets the receivers of popped elements.
   *
   * @param ticketed gets each pop with a ticket, before the pop's client does
   * @param late gets the pops whose clients were told that their outcome is unknown
   */
  void onPops(Consumer<Popped> ticketed, Consumer<List<Popped>> late) {
    whenTicketed = ticketed;
    whenLate = late;
  }

  PendingRequests requests() {
    return requests;
  }

  SessionWindow window() {
    return window;
  }

  ShardProgress progress() {
    return progress;
  }

  ScriptedKeys scripted() {
    return scripted;
  }

  PauseHolds pauses() {
    return pauses;
  }

  boolean isEmpty() {
    return requests.isEmpty() && timedOut.isEmpty();
  }

  /** Adds an operation, or returns its refusal without calling its callback. */
  Optional<Refusal> add(Submission submission, long now) {
    Operation operation = submission.operation();
    int bytes = OperationSize.of(operation);
    var pending = new PendingOperation(submission, bytes, window.classify(submission, bytes), now);
    Optional<Refusal> refusal = window.refuse(pending, pauses.bytesPassedBy(operation));
    if (refusal.isPresent()) {
      return refusal;
    }
    PendingOperation original = requests.duplicateOf(pending);
    if (original != null) {
      return join(original, pending);
    } else if (!window.tryAdd(pending)) {
      return Optional.of(SessionWindow.NO_MEMORY);
    }
    requests.add(pending);
    if (pending.size() != Size.COORDINATION) {
      prepare(pending);
    }
    if (pending.reservesOwnSize()) {
      reservations.reserve(pending, bytes);
    } else {
      pauses.added(pending, now);
    }
    return Optional.empty();
  }

  private Optional<Refusal> join(PendingOperation original, PendingOperation retry) {
    if (original.session() != retry.session()) { // a rare hash collision: see WriteNumber
      return Optional.of(new Refusal.Busy("the place of another client's write"));
    }
    original.join(retry);
    window.count(original, retry.bytes());
    return Optional.empty();
  }

  /** Chooses the encoding, and holds all but plain writes and reads until this node has joined. */
  private void prepare(PendingOperation pending) {
    if (pending.mayWait()) {
      pending.encodeAs(Encoding.PACED);
    } else if (FeatureCheck.mayMeetLimit(pending.operation())) {
      pending.encodeAs(Encoding.WHOLE);
    }
    if (!window.hasJoined() && FeatureCheck.needsClusterView(pending.operation())) {
      requests.hold(pending, Hold.CLUSTER_VIEW);
    }
  }

  /** Releases or refuses the operations that have waited for a view. Returns whether any had. */
  boolean viewChanged(ClusterView view) {
    window.viewChanged(view);
    encoder.within(window.bounds());
    if (!window.hasJoined()) {
      return false;
    }
    List<PendingOperation> held =
        requests.all().stream().filter(each -> each.has(Hold.CLUSTER_VIEW)).toList();
    Map<PendingOperation, Refusal> refused = new LinkedHashMap<>();
    for (PendingOperation pending : held) {
      requests.release(pending, Hold.CLUSTER_VIEW);
      window.refuseUnreadable(pending).ifPresent(refusal -> refused.put(pending, refusal));
    }
    var _ = requests.remove(refused::containsKey);
    refused.forEach(requests::refuse);
    return !held.isEmpty();
  }

  /** Only forwarding copies a read, so pending reads are checked again when the leader moves. */
  void sendsTo(boolean anotherNode) {
    if (window.setForwards(anotherNode)) {
      for (PendingOperation pending : requests.all()) {
        if (!pending.isWrite()) {
          window.refuseCopies(pending).ifPresent(refusal -> requests.refuse(pending, refusal));
        }
      }
    }
  }

  List<WriteBursts.WriteBurst> takeWrites(long now) {
    if (window.followSettings()) {
      encoder.within(window.bounds());
    }
    return requests.takeWrites(memory, now);
  }

  Optional<PendingRequests.ReadBurst> takeReads(Consistency consistency, long now) {
    return requests.takeReads(consistency, memory, now);
  }

  void granted(long sequence, long now) {
    reservations.granted(sequence, now);
  }

  /** Returns whether a withdrawal may now wait to be sent. */
  boolean answered(Answers answers, long now) {
    boolean withdrew = false;
    for (Answers.Answer answer : answers.answers()) {
      timedOut.answered(answer.sequence());
      PendingOperation pending = requests.awaiting(answer.sequence());
      if (pending != null) {
        Outcome outcome =
            pending.isWrite() ? requests.settle(pending, answer.outcome()) : answer.outcome();
        if (outcome != null) {
          onOutcome(pending, outcome, now);
        }
        withdrew |= outcome == null;
      }
    }
    for (Answers.SlowStep step : answers.slowSteps()) {
      Optional.ofNullable(requests.awaiting(step.sequence())).ifPresent(it -> it.ranSlowly(step));
    }
    switch (answers.progress()) {
      case null -> {}
      case QUEUE -> reported(Progress.QUEUE, now);
      case LOCK -> reported(Progress.LOCK, now);
      case LONG_COMMAND -> reported(Progress.LONG_COMMAND, now);
    }
    return withdrew;
  }

  void reported(Progress report, long now) {
    progress.record(report, now);
    List<PendingOperation> delayed =
        switch (report) {
          case QUEUE, NEW_LEADER -> List.of();
          case LOCK -> requests.writes();
          case LONG_COMMAND, TRANSFER -> requests.all();
        };
    delayed.forEach(each -> each.submission().listener().isDelayed());
  }

  private void onOutcome(PendingOperation pending, Outcome outcome, long now) {
    if (!(outcome instanceof Outcome.Refused(Refusal.Busy _))) {
      progress.answered(pending, now);
    }
    Refusal.TooLarge excess = Allowance.excess(outcome);
    if (Freeze.isPaused(outcome)) {
      pauses.refused(pending, now);
    } else if (excess == null || pending.submission().pacing() == Pacing.SPLIT) {
      complete(pending, window.blamingLoan(outcome), now);
    } else if (excess.size() <= window.maxAnswerBytes()
        && memory.account().hasLentMemoryFor(excess.size())) {
      complete(pending, new Outcome.Refused(MemoryAccount.LENT), now);
    } else if (excess.limit() <= window.maxAnswerBytes()) {
      reservations.answerTooLarge(pending, excess);
    } else { // a node without data may have a lower limit than the shard
      Refusal refusal = new Refusal.TooLarge("the answer", excess.size(), window.maxAnswerBytes());
      complete(pending, new Outcome.Refused(refusal), now);
    }
  }

  private void complete(PendingOperation pending, Outcome outcome, long now) {
    if (shard < Keyspaces.SYSTEM_SHARD
        && !(pending.submission().control() instanceof ControlRequest.QueryFreeze)) {
      latencies.add(now - pending.arrivedAt()); // of clients, without monitoring
    }
    if (pending.operation() instanceof Operation.Exec && outcome instanceof Outcome.Done) {
      scripted.committed(pending.steps(), now);
    }
    requests.complete(pending, outcome);
    if (pending.reservedBytes() > 0
        && pending.isWrite()
        && pending.session() == PendingOperation.OWN) {
      // An empty write raises the floor, so that the replicas free the large outcome.
      var _ = add(new Submission(pending.request().of(PendingOperation.NO_STEPS), _ -> {}), now);
    }
  }

  private void ended(PendingOperation pending, Outcome outcome) {
    window.remove(pending);
    Popped.withTickets(pending.steps(), outcome).forEach(whenTicketed);
    pauses.ended(pending);
  }

  void pollPause(long now) {
    pauses.poll(now, poll -> add(poll, now).isEmpty());
  }

  /**
   * Retries the operations that are probably lost. Returns whether there were any.
   *
   * @param hasReplica if not, only a retry makes this node leave a dead leader
   */
  boolean retryOverdue(long now, boolean hasReplica) {
    return requests.retry(
        each -> RetryPolicy.isRetryDue(each, progress, window.bytes(), hasReplica, now));
  }

  /** Completes the operations that have timed out. */
  void expire(long now) {
    timedOut.expire(now);
    List<PendingOperation> expired = requests.writes();
    expired.removeIf(it -> !RetryPolicy.hasTimedOut(it, progress, now) || !it.mayHavePopped());
    expired.forEach(pop -> resolvePop(pop, now));
    expired.addAll(requests.remove(each -> RetryPolicy.hasTimedOut(each, progress, now)));
    expired.addAll(reservations.expireWith(expired, now));
    for (PendingOperation pending : expired) {
      if (!pending.isWrite()) {
        cancelRead(pending, now);
      } else if (pending.unresolved() > 0) {
        timedOut.add(pending.sequence(), pending.exchangePayment(null), now);
      }
      String why =
          "shard %d did not answer within %d ms"
              .formatted(shard, pending.request().timeout().toMillis());
      Optional<Refusal> ofHold =
          pending.holds().flatMap(hold -> Optional.ofNullable(hold.atTimeout).stream()).findFirst();
      requests.giveUp(pending, ofHold.orElseGet(() -> new Refusal.Unavailable(why)), why);
    }
  }

  /** Retries the number of a timed-out pop without steps, to learn whether it took any elements. */
  private void resolvePop(PendingOperation pop, long now) {
    List<Step> steps = pop.steps();
    var submission =
        new Submission(
            pop.request().within(FOREVER), outcome -> whenLate.accept(Popped.all(steps, outcome)));
    var inquiry = new PendingOperation(submission, pop.bytes(), Size.SMALL, now);
    window.count(inquiry, inquiry.bytes());
    requests.replace(pop, inquiry);
    requests.withdraw(inquiry, BlockingCall.CANCELLED);
  }

  /** Keeps a busy shard from running a read that has timed out. */
  private void cancelRead(PendingOperation read, long now) {
    if (read.wasSent()
        && RetryPolicy.isBusy(progress, now)
        && !(read.submission().control() instanceof ControlRequest.CancelRead)) {
      var control = new ControlRequest.CancelRead();
      var cancel =
          new Submission(read.request().of(control.emptyOperation()), _ -> {}).with(control);
      requests.replace(read, new PendingOperation(cancel, 0, Size.SMALL, now));
    }
  }

  /**
   * Refuses this node's writes that no leader can have accepted, since the node stops. A Java
   * client retries its own elsewhere. Returns whether another operation may soon be answered.
   */
  boolean finish(long now) {
    requests
        .remove(it ->
            it.isWrite()
                && it.unresolved() == 0
                && it.session() == PendingOperation.OWN
                && it.size() != Size.COORDINATION)
        .forEach(it -> requests.refuse(it, STOPS));
    return requests.all().stream().anyMatch(it -> RetryPolicy.delaysStop(it, progress, now));
  }

  /** Completes all operations, since their keyspace was dropped. */
  void dropped(Refusal refusal) {
    requests
        .remove(_ -> true)
        .forEach(pending -> requests.giveUp(pending, refusal, "the keyspace was dropped"));
  }

  /**
   * Completes all operations, since their generation was dropped. A client's write may always go to
   * the successor, which has closed each session that this shard knew.
   */
  void removed(Refusal refusal) {
    for (PendingOperation pending : requests.remove(_ -> true)) {
      if (pending.session() == PendingOperation.OWN) {
        requests.giveUp(pending, refusal, "shard " + shard + " was dropped after a resharding");
      } else {
        requests.refuse(pending, refusal);
      }
    }
  }

  /** Returns all memory to the node's account. */
  void stopped() {
    requests.all().forEach(PendingOperation::releaseReservation);
    requests.all().forEach(window::remove);
    timedOut.releaseAll();
  }
}
