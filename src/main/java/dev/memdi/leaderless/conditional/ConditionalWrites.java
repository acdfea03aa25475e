package dev.memdi.leaderless.conditional;

import dev.memdi.api.Ack;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.leaderless.core.Decisions;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.ProposedWrites;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.replication.AwaitedWrites;
import dev.memdi.leaderless.replication.QuorumReads;
import dev.memdi.leaderless.replication.WaitingWrites;
import dev.memdi.leaderless.replication.WriteFanOut;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Executes writes that depend on what their keys hold. Several replicas may do that at the same
 * time, so a compare-and-set in the {@link Sequencer} orders them. All waiting writes form a round:
 *
 * <pre>
 *   read the sequencer, merge its writes ──► read a quorum ──► {@link DryRun}
 *        ▲                                                        │
 *        └── another replica was faster ── compare-and-set ◄──────┘
 *                                               │
 *                                               └──► merge the new writes, send them to all
 * </pre>
 *
 * <p>If a replica dies after its compare-and-set, the next round finishes its writes, unless the
 * data of the partition are gone since: see {@link DecisionSecrets}.
 */
public final class ConditionalWrites {
  private static final int MAX_AT_ONCE = 100;

  /** Beyond it, a quorum has to have the latest writes before there are more. */
  private static final long MAX_BYTES = 1 << 20;

  /** A round ends early when its values or its answers have this size. */
  public static final long ROUND_BYTES = 1 << 20;

  /** A round has a value in its read, its dry run, its decision, and the messages of these. */
  private static final int COPIES = 12;

  /** A step such as {@code GETEX} also keeps a value for its undo. Each may take twice its size. */
  private static final int COPIES_OF_ANSWER = 5;

  private static final Outcome NO_MEMORY =
      new Outcome.Refused(new Refusal.Busy("the coordinator's memory for large replies"));

  private final LocalReplica replica;
  private final WriteFanOut fanOut;
  private final Clock clock;
  private final PartitionState state;
  private final OtherReplicas others;
  private final QuorumReads reads;
  private final KeyOperations operations;
  private final WaitingWrites waiting;
  private final DecisionLog log;
  private final DecisionSecrets secrets;
  private final boolean waitsForQuorum;
  private final ProposedWrites proposals;
  private final AwaitedWrites awaited;
  private final Executor thread;
  private final MemoryAccount account;
  private final Reservation paid; // for the round
  private final Deque<ConditionalRequest> queue = new ArrayDeque<>();
  private final List<ConditionalRequest> round = new ArrayList<>();
  private Optional<DecisionLog.Known> known = Optional.empty();
  private boolean awaitsSecret; // the round proceeds when a quorum has it
  private boolean deciding; // the sequencer may have accepted the writes of the round

  /**
   * @param thread runs code on the thread of the partition
   */
  public ConditionalWrites(
      LocalReplica replica,
      WriteFanOut fanOut,
      KeyOperations operations,
      QuorumReads reads,
      WaitingWrites waiting,
      Sequencer sequencer,
      Executor thread,
      Clock clock,
      MemoryAccount account) {
    this.thread = thread;
    this.account = account;
    this.paid = account.reserve(Use.CONDITIONS);
    this.replica = replica;
    this.fanOut = fanOut;
    this.clock = clock;
    this.state = replica.state();
    this.others = replica.others();
    this.reads = reads;
    this.operations = operations;
    this.waiting = waiting;
    this.log = new DecisionLog(sequencer, thread, replica.plan().decisions());
    this.secrets = new DecisionSecrets(replica, operations.writes(), sequencer);
    this.waitsForQuorum = state.rules().waitsForQuorum(replica.isOnDisk() && !sequencer.isOnDisk());
    this.proposals = new ProposedWrites(state.writer());
    this.awaited = new AwaitedWrites(state);
  }

  public int size() {
    return queue.size() + round.size();
  }

  public boolean isEmpty() {
    return queue.isEmpty() && round.isEmpty();
  }

  /** The partition has ended. */
  public void releaseMemory() {
    paid.close();
  }

  /**
   * Queues a write.
   *
   * @param allowance the size of its answer above which it is refused
   */
  public void add(Request request, long allowance, long deadline, Consumer<Outcome> whenDone) {
    queue.add(new ConditionalRequest(request, allowance, deadline, whenDone));
    next();
  }

  private void next() {
    refuseTooLarge();
    if (!round.isEmpty()) {
      return;
    }
    paid.close();
    if (queue.isEmpty() || known.filter(last -> unheldBytes(last) > MAX_BYTES).isPresent()) {
      return;
    }
    long bytes = fillRound();
    long copies = bytes > QuorumReads.UNRESERVED_BYTES ? COPIES * MemoryAccount.sizeOf(bytes) : 0;
    if (paid.growOrWait(copies, () -> thread.execute(this::attempt))) {
      attempt();
    } else {
      forgetHeldWrites();
    }
  }

  /** Takes writes from the queue, and returns their size with that of the values that they read. */
  private long fillRound() {
    long bytes = 0;
    long added = 0; // to the first write, so that the writes of one large value share a round
    Set<Key> rows = new HashSet<>();
    while (!queue.isEmpty() && round.size() < MAX_AT_ONCE) {
      long more = bytes(queue.element(), rows::add);
      added += round.isEmpty() ? 0 : more;
      if (added > ROUND_BYTES || (!round.isEmpty() && isTooLarge(queue.element()))) {
        break;
      }
      round.add(queue.remove());
      bytes += more;
    }
    return bytes;
  }

  private long bytes(ConditionalRequest request, Predicate<Key> isCounted) {
    return OperationSize.of(request.write())
        + replica.valueBytes(ElementNeeds.rows(request.write()).distinct().filter(isCounted));
  }

  /** Refuses the next writes if their copies would not fit even beside idle clients. */
  private void refuseTooLarge() {
    while (round.isEmpty() && !queue.isEmpty() && isTooLarge(queue.element())) {
      long bytes = bytes(queue.element(), _ -> true);
      String why =
          "the heap can't hold the copies of a conditional write with %d bytes of values: raise the"
                  .formatted(bytes)
              + " heap (-Xmx), or use a keyspace with leaders";
      queue.remove().answer(new Outcome.Refused(RefusalKind.OTHER.with(why)));
    }
  }

  private boolean isTooLarge(ConditionalRequest request) {
    long bytes = bytes(request, _ -> true);
    return bytes > 2 * ROUND_BYTES
        && !storesNoValue(request.write())
        && COPIES * bytes > account.rules().spare(account.tableBytes());
  }

  /** Deletions and the checks of linearizable reads copy a value no more often than a read. */
  private static boolean storesNoValue(Operation.Write write) {
    return write instanceof Operation.Delete
        || (write instanceof Operation.Steps all
            && all.steps().stream().allMatch(ConditionalWrites::storesNoValue));
  }

  private static boolean storesNoValue(Step step) {
    return switch (step) {
      case Step.Look _, Step.Peek _, Step.Inspect _ -> true;
      case Step.Make(Operation.Change change) -> storesNoValue(change);
      case Step.OnStrings(Step inner) -> storesNoValue(inner);
      default -> false;
    };
  }

  private long unheldBytes(DecisionLog.Known last) {
    return last.decisions().writes().stream()
        .filter(put -> !isHeld(put.brings()))
        .mapToLong(Put::bytes)
        .sum();
  }

  private boolean isHeld(DotSet writes) {
    return others.holders(writes, false) >= others.quorum();
  }

  private void attempt() {
    deciding = false;
    round.removeIf(ConditionalRequest::isOver);
    if (round.isEmpty()) {
      next();
    } else if (known.isPresent()) {
      readKeys(known.get());
    } else {
      log.read(
          timeout(),
          found -> found.ifPresentOrElse(this::open, () -> take(DecisionLog.Known.NOTHING)),
          this::fail);
    }
  }

  /** Decisions are outdated if not even a quorum shows that they belong to the present data. */
  private void open(DecisionLog.Stored found) {
    if (!take(found, DotSet.NONE)) {
      readQuorum(
          secrets.needs(found.value()),
          () -> {
            if (!take(found, reads.vectors())) {
              take(found.outdated());
            }
          });
    }
  }

  private boolean take(DecisionLog.Stored found, DotSet ofQuorum) {
    Optional<Decisions> opened = secrets.decode(found.value(), ofQuorum);
    opened.ifPresent(decisions -> take(new DecisionLog.Known(found.revision(), decisions)));
    return opened.isPresent();
  }

  private void take(DecisionLog.Known found) {
    known = Optional.of(found);
    found.decisions().writes().forEach(this::apply);
    if (unheldBytes(found) > MAX_BYTES) {
      postponeAfter(0);
      next();
    } else {
      readKeys(found);
    }
  }

  /** Merges writes that the sequencer has accepted, from any replica. */
  private void apply(Put decided) {
    replica.merge(decided);
    others.wrote();
  }

  private Duration timeout() {
    return Duration.ofNanos(Math.max(1_000_000, deadline() - clock.nanos()));
  }

  /** The latest deadline of the round. */
  private long deadline() {
    long latest = round.getFirst().deadline;
    for (ConditionalRequest request : round) {
      latest = request.deadline - latest > 0 ? request.deadline : latest;
    }
    return latest;
  }

  /** Afterwards this replica has every write that a quorum had acknowledged. */
  private void readKeys(DecisionLog.Known present) {
    readQuorum(rows(), () -> catchUp(present));
  }

  private void readQuorum(List<Key> rows, Runnable whenRead) {
    reads.begin(
        Consistency.QUORUM,
        rows,
        deadline(),
        failure -> failure.ifPresentOrElse(this::notRead, whenRead));
  }

  private void catchUp(DecisionLog.Known present) {
    boolean needsAll =
        round.stream().anyMatch(each -> ElementNeeds.dependsOnAll(each.write(), state.table()));
    DotSet writes = needsAll ? state.rules().awaited(reads.vectors()) : DotSet.NONE;
    awaited.await(writes, _ -> isRoundOver(), () -> dryRun(present));
  }

  private boolean isRoundOver() {
    return round.stream().allMatch(ConditionalRequest::isOver);
  }

  /** The rows that the round depends on. */
  private List<Key> rows() {
    return round.stream()
        .flatMap(request -> ElementNeeds.rows(request.write()))
        .distinct()
        .toList();
  }

  private void notRead(Refusal why) {
    if (why instanceof Refusal.Invalid && round.size() > 1) { // too large: one after the other
      postponeAfter(1);
      attempt();
    } else {
      fail(new Outcome.Refused(why));
    }
  }

  private void postponeAfter(int count) {
    while (round.size() > count) {
      queue.addFirst(round.removeLast());
    }
  }

  private void dryRun(DecisionLog.Known present) {
    round.removeIf(ConditionalRequest::isOver);
    if (round.isEmpty()) {
      next();
      return;
    }
    rows().forEach(operations.expiry()::expire);
    DryRun dryRun =
        new DryRun(
            state,
            present.decisions().lastStamp(),
            clock.epochMillis(),
            replica.plan().siblings(),
            operations.room());
    int run = 0;
    for (long bytes = 0; run < round.size() && bytes < ROUND_BYTES; run++) {
      ConditionalRequest request = round.get(run);
      request.effect = run(dryRun, request);
      bytes += SizeEstimate.of(request.effect.outcome());
    }
    postponeAfter(run);
    dryRun.propose(proposals);
    Put proposal = proposals.take();
    if (proposal.items().isEmpty()) {
      confirm(present);
    } else if (secrets.prepare()) {
      decide(present, proposal, dryRun.stamp());
    } else {
      awaitsSecret = true;
    }
  }

  /** An edge reserves only its own copy of an answer. This node builds and encodes another. */
  private DryRun.Effect run(DryRun dryRun, ConditionalRequest request) {
    if (request.allowance != Allowance.ANY) {
      return dryRun.run(request.write(), request.allowance);
    }
    int copies = storesNoValue(request.write()) ? 1 : COPIES_OF_ANSWER;
    long affordable = Math.max(4 * ROUND_BYTES, (account.affordable() + paid.bytes()) / copies);
    DryRun.Effect effect = dryRun.run(request.write(), affordable);
    return Allowance.excess(effect.outcome()) == null
        ? effect
        : new DryRun.Effect(NO_MEMORY, false);
  }

  /** Nothing changes, but what was seen may be old. */
  private void confirm(DecisionLog.Known present) {
    log.confirm(
        present,
        timeout(),
        isSame -> {
          if (isSame) {
            finish(DotSet.NONE);
          } else {
            known = Optional.empty();
            attempt();
          }
        },
        this::fail);
  }

  private void decide(DecisionLog.Known present, Put proposal, long stamp) {
    deciding = true;
    known = Optional.empty();
    Decisions next = present.decisions().and(proposal, stamp, this::isHeld, state.rules());
    log.replace(
        present,
        next,
        secrets.encode(next),
        timeout(),
        after -> {
          known = after;
          if (after.isPresent()) {
            proposals.use(proposal);
            round.forEach(each -> ElementNeeds.edits(each.write()).forEach(state.table()::explain));
            apply(proposal);
            fanOut.sendDecided(proposal);
            finish(proposal.brings());
          } else {
            attempt();
          }
        },
        outcome -> {
          deciding = outcome instanceof Outcome.Unknown;
          if (deciding) {
            proposals.use(proposal); // others may have seen it
          }
          fail(outcome);
        });
  }

  private void finish(DotSet writes) {
    for (ConditionalRequest request : endRound()) {
      DryRun.Effect effect = request.effect;
      if (!(effect.outcome() instanceof Outcome.Done(Result result, _))) {
        request.answer(effect.outcome());
      } else if (request.end()) {
        Ack ack = request.request.ack();
        waiting.add(
            result,
            effect.changes() ? writes : DotSet.NONE,
            waitsForQuorum && ack == Ack.ONE ? Ack.QUORUM : ack,
            request.deadline,
            request.whenDone);
      }
    }
    next();
  }

  private List<ConditionalRequest> endRound() {
    List<ConditionalRequest> ended = List.copyOf(round);
    round.clear();
    return ended;
  }

  private void fail(Outcome outcome) {
    boolean isInDoubt = deciding;
    for (ConditionalRequest request : endRound()) {
      switch (outcome) {
        case Outcome.Refused(Refusal.Invalid _) -> request.answer(outcome);
        case Outcome.Refused(Refusal why) -> request.fail(why.message(), isInDoubt);
        case Outcome.Unknown(String why) -> request.fail(why, isInDoubt);
        case Outcome.Done _ ->
            request.fail("the sequencer has sent an unexpected answer", isInDoubt);
      }
    }
    next();
  }

  /**
   * Answers what has waited for too long, and continues if enough replicas have the last writes.
   */
  public void review(long now) {
    // A refusal may add the next write of a pipeline.
    List.copyOf(queue).forEach(request -> request.expire(now, false));
    List.copyOf(round).forEach(request -> request.expire(now, deciding));
    awaited.review(now);
    if (awaitsSecret && (secrets.prepare() || isRoundOver())) {
      awaitsSecret = false;
      attempt();
    }
    queue.removeIf(ConditionalRequest::isOver);
    if (isEmpty()) {
      forgetHeldWrites();
    }
    next();
  }

  /** Nothing pays for them between rounds, and the next decision would omit them anyway. */
  private void forgetHeldWrites() {
    known =
        known.map(last ->
            last.decisions().writes().stream().mapToLong(Put::bytes).sum()
                        > QuorumReads.UNRESERVED_BYTES
                    && unheldBytes(last) == 0
                ? new DecisionLog.Known(
                    last.revision(), new Decisions(last.decisions().lastStamp(), List.of()))
                : last);
  }
}
