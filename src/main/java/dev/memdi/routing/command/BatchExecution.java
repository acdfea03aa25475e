package dev.memdi.routing.command;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the steps of a {@link CommandBatch} in rounds, and collects their outcomes. A subclass
 * chooses the steps of each round, which begins when the round before it is done.
 *
 * <p>An operation has no effect if it is over a limit, or if its answer is too large for the memory
 * of clients. Its commands are then deferred, and retried in order, a few at a time. So no command
 * fails because of its neighbours.
 */
public abstract sealed class BatchExecution permits OrderedExecution, UnorderedExecution {
  /** The steps that go to one shard or to a coordinator as one operation, by their numbers. */
  final class ShardSteps {
    final int shard;
    final boolean reads;
    int[] numbers = new int[USUAL_STEPS];
    int size;

    ShardSteps(int shard, boolean reads) {
      this.shard = shard;
      this.reads = reads;
    }

    void add(int number) {
      if (size == numbers.length) {
        numbers = Arrays.copyOf(numbers, 2 * size);
      }
      numbers[size++] = number;
    }

    List<Step> steps() {
      Step[] chosen = new Step[size];
      for (int i = 0; i < size; i++) {
        chosen[i] = steps.get(numbers[i]);
      }
      return List.of(chosen);
    }

    /** Whether the group has a step of a command that follows the command of {@code step}. */
    boolean reachesBeyond(int step) {
      return numbers[size - 1] >= batch.endOf(batch.commandOf(step));
    }
  }

  private static final int USUAL_STEPS = 6;

  /** In place of a shard, for a read that the router splits. */
  private static final int SEVERAL_SHARDS = -2;

  /** Saves each batch the allocation of an {@code AtomicInteger}. */
  private static final AtomicIntegerFieldUpdater<BatchExecution> WAITING =
      AtomicIntegerFieldUpdater.newUpdater(BatchExecution.class, "waiting");

  final CommandBatch batch;
  final List<Step> steps;
  final Outcome[] outcomes; // by step; safe to read once waiting is 0
  int answered; // the first step without an outcome, between two rounds
  int end; // of the steps of this round
  int submitted; // the end of the steps that are sent or deferred
  int window; // the maximum number of commands in a round
  private final boolean pauses;

  @SuppressWarnings("UnusedVariable") // WAITING reads it
  private volatile int waiting; // operations in flight, and one while the round is being sent

  private Runnable whenReady = () -> {};
  private boolean overflowed; // an operation of this round was deferred
  private boolean hasDeferred; // likewise, of the round before it
  private boolean abandoned; // commands were dropped, so later ones must not run
  private long unsentBytes; // of the outcomes since the last pause
  private int readInParts = -1; // a command whose answer is too large for one read
  private int forgotten; // steps

  BatchExecution(CommandBatch batch, Outcome[] outcomes, boolean pauses) {
    this.batch = batch;
    this.steps = batch.steps();
    this.outcomes = outcomes;
    this.pauses = pauses;
    this.window = batch.commands();
  }

  /** Sets {@link #end} and {@link #submitted}, and sends the steps from {@link #answered} on. */
  abstract void submitRound();

  /** Whether all submitted steps have outcomes after a round that has deferred no operation. */
  abstract boolean isCaughtUp();

  /** If not, it pauses only while it is divided, and for large outcomes. */
  abstract boolean pausesAfterEachRound();

  /** Handles a refused or unknown outcome of an operation that is not deferred. */
  abstract void onFailure(ShardSteps group, Outcome outcome);

  /**
   * Sends the first round. {@code whenReady} runs at each pause and at the end, on the thread that
   * delivers the last outcome.
   */
  public void start(Runnable whenReady) {
    this.whenReady = whenReady;
    resume();
  }

  /** Submits the remaining steps until some have to be waited for. */
  public void resume() {
    do {
      waiting = 1;
      submitRound();
    } while (WAITING.decrementAndGet(this) == 0 && endRound());
  }

  /** Keeps the round open until a further {@link #countDown}. */
  void countUp() {
    WAITING.incrementAndGet(this);
  }

  void countDown() {
    if (WAITING.decrementAndGet(this) == 0 && endRound()) {
      resume();
    }
  }

  /** Ends a round. Returns whether the next one starts at once. */
  private boolean endRound() {
    boolean mustPause =
        pauses && (pausesAfterEachRound() || overflowed || window < batch.commands());
    hasDeferred = overflowed;
    if (overflowed || !isCaughtUp()) {
      long bytes = 0;
      while (answered < submitted && outcomes[answered] != null) {
        bytes += SizeEstimate.of(outcomes[answered++]);
      }
      unsentBytes += bytes;
      if (overflowed) {
        window = Math.max(1, window / 8);
      } else if (bytes < ClientMemory.SMALL) {
        window = Math.min(2 * window, batch.commands());
      }
      overflowed = false;
    } else {
      answered = submitted;
    }
    boolean continues = isPaused() && !mustPause && !(pauses && unsentBytes >= ClientMemory.SMALL);
    if (!continues) {
      unsentBytes = 0;
      whenReady.run();
    }
    return continues;
  }

  /** Whether the batch needs a further round, which {@link #resume} starts. */
  public boolean isPaused() {
    return answered < steps.size();
  }

  /** At a pause, refuses the remaining commands, unless a later write has overtaken them. */
  public void abandon() {
    abandoned |=
        IntStream.range(answered, submitted)
            .allMatch(step -> outcomes[step] == null || isRead(step));
  }

  /** Whether a write has no outcome yet. Valid only while the batch is paused. */
  public boolean mayStillWrite() {
    return IntStream.range(answered, steps.size())
        .anyMatch(step -> outcomes[step] == null && !isRead(step));
  }

  /** A transaction is a write even if it only reads. */
  boolean isRead(int step) {
    return CommandBatch.isRead(steps.get(step)) && !batch.isInTransaction(step);
  }

  /** The size of the outcomes that wait behind a deferred command, at a pause. */
  public long heldBytes() {
    long bytes = 0;
    for (int step = answered; step < submitted; step++) {
      bytes += outcomes[step] == null ? 0 : SizeEstimate.of(outcomes[step]);
    }
    return bytes;
  }

  /** Whether a command and all before it have their outcomes, at a pause. */
  public boolean isAnswered(int command) {
    return batch.endOf(command) <= answered;
  }

  /** Frees the outcomes of the answered commands. */
  public void forgetAnswered() {
    int first = batch.beginOf(batch.commandOf(answered));
    Arrays.fill(outcomes, forgotten, first, null);
    forgotten = first;
  }

  /** Sends the steps of this round as one operation. */
  void submitTo(int shard, boolean reads) {
    ShardSteps group = new ShardSteps(shard, reads);
    for (int step = answered; step < end; step++) {
      group.add(step);
    }
    submit(group);
  }

  /**
   * Sends the steps of this round as one write and one read for each shard. Keys that the round
   * reads but does not change are read without a log entry.
   */
  void submitToShards() {
    if (hasDeferred && readsSeveralPartitions()) {
      submitAsOneRead();
      return;
    }
    int shards = batch.shards();
    int readSteps = batch.readSteps();
    Set<Key> changed = readSteps == 0 || readSteps == steps.size() ? Set.of() : changedKeys();
    @Nullable ShardSteps[] groups = new ShardSteps[2 * shards]; // the writes, then the reads
    for (int i = answered; i < end; i++) {
      if (outcomes[i] != null) {
        continue;
      }
      Step step = steps.get(i);
      boolean read =
          readSteps > 0
              && CommandBatch.isRead(step)
              && (changed.isEmpty() || !mayRead(step, changed));
      int shard = shards == 1 ? 0 : batch.router().shardOf(CommandBatch.firstKey(step));
      int place = read ? shards + shard : shard;
      ShardSteps group = groups[place];
      if (group == null) {
        group = new ShardSteps(shard, read);
        groups[place] = group;
      }
      group.add(i);
    }
    for (ShardSteps group : groups) {
      if (group != null) {
        submit(group);
      }
    }
  }

  /** Whether the first command is like an {@code MGET} in a leaderless keyspace. */
  private boolean readsSeveralPartitions() {
    if (!batch.router().keyspace().isLeaderless()) {
      return false;
    }
    int command = batch.commandOf(answered);
    List<Step> own = steps.subList(batch.beginOf(command), batch.endOf(command));
    return own.size() > 1
        && command != readInParts
        && own.stream().allMatch(Step.Look.class::isInstance);
  }

  /** Gets one reservation for the first command. Its parts would wait for each other unpaid. */
  private void submitAsOneRead() {
    end = batch.endOf(batch.commandOf(answered));
    ShardSteps group = new ShardSteps(SEVERAL_SHARDS, true);
    IntStream.range(answered, end).filter(step -> outcomes[step] == null).forEach(group::add);
    submit(group);
  }

  private static boolean mayRead(Step step, Set<Key> keys) {
    return KeyUses.find(step, (key, use) -> use.isPrefix() || keys.contains(key) ? key : null)
        != null;
  }

  private Set<Key> changedKeys() {
    Set<Key> changed = new HashSet<>();
    for (Step step : steps.subList(answered, end)) {
      if (!CommandBatch.isRead(step)) {
        changed.addAll(step.keys());
      }
    }
    return changed;
  }

  private void submit(ShardSteps group) {
    countUp();
    if (abandoned) {
      onOutcome(group, new Outcome.Refused(Freeze.PAUSED));
      return;
    }
    // only the first command waits for a reservation: later replies would be held behind it
    boolean divisible =
        group.shard != SEVERAL_SHARDS
            && ((pauses && batch.commands() > 1 && group.reachesBeyond(answered))
                || (group.reads && !hasDeferred && readsSeveralPartitions()));
    boolean coordinated = group.shard == PipelineRounds.COORDINATOR;
    CommandBatch.Options options = batch.options();
    List<Step> own = group.steps();
    boolean hasTransaction = batch.hasTransaction(answered, end);
    Operation operation = batch.operation(own, group.shard, group.reads, hasTransaction);
    Consistency read =
        coordinated
            ? Consistency.LINEARIZABLE
            : group.shard < 0 ? options.consistency() : options.consistencyOf(group.shard);
    Request request = new Request(operation, ack(), read, options.timeout()).patiently();
    Submission submission =
        new Submission(request, outcome -> onOutcome(group, outcome))
            .inShard(group.shard < 0 ? Submission.ANY_SHARD : group.shard)
            .with(divisible ? Pacing.SPLIT : Pacing.WAIT)
            .abandonedIf(options.givesUp());
    boolean blind = coordinated && !hasTransaction && batch.areBlind(own);
    batch.router().submit(blind ? submission.with(new ControlRequest.BlindSets()) : submission);
  }

  /** The next round must not overtake a set that only the leader has. */
  private Ack ack() {
    Ack chosen = batch.options().ack();
    return chosen == Ack.LEADER && end < steps.size() ? Ack.QUORUM : chosen;
  }

  private void onOutcome(ShardSteps group, Outcome outcome) {
    if (Freeze.isPaused(outcome)) {
      abandoned = true;
    }
    if (Freeze.isPaused(outcome) || (outcome instanceof Outcome.Unknown && !group.reads)) {
      batch.cutAt(group.numbers[0]);
    }
    if (outcome instanceof Outcome.Done(Result.Many(var results), Assurance assurance)) {
      for (int i = 0; i < results.size(); i++) {
        outcomes[group.numbers[i]] =
            batch.isInTransaction(group.numbers[i])
                ? new Outcome.Done(results.get(i), assurance)
                : Outcome.of(results.get(i), assurance);
      }
    } else if (Allowance.excess(outcome) != null
        || (mayBeOfNeighbours(outcome) && group.reachesBeyond(group.numbers[0]))) {
      overflowed = true;
    } else if (group.shard == SEVERAL_SHARDS
        && outcome instanceof Outcome.Refused(Refusal why)
        && isTooLarge(why)) {
      readInParts = batch.commandOf(answered);
      overflowed = true;
    } else if (outcome instanceof Outcome.Done) {
      answerAll(group, outcome);
    } else {
      onFailure(group, outcome);
    }
    countDown();
  }

  void answerAll(ShardSteps group, Outcome outcome) {
    for (int i = 0; i < group.size; i++) {
      outcomes[group.numbers[i]] = outcome;
    }
  }

  private static boolean isTooLarge(Refusal why) {
    return why instanceof Refusal.TooLarge || why.kind() == RefusalKind.LENT;
  }

  private static boolean mayBeOfNeighbours(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal why)
        && (isTooLarge(why)
            || why instanceof Refusal.Invalid
            || why.kind() == RefusalKind.NEEDS_UPGRADE);
  }
}
