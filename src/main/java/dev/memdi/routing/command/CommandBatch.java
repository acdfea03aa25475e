package dev.memdi.routing.command;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.control.ControlCodec;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.ExecRouting;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.NodeRouter;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that are executed together, with one write and one read for each shard. Keys that the
 * batch reads but does not change are read without a log entry.
 *
 * <p>Adjacent commands for a coordinator are one operation. It begins when the commands before it
 * are done, and those after it wait for it.
 *
 * <p>A batch of a {@link PipelineOrder} runs in {@link PipelineRounds} instead.
 *
 * <p>An operation has no effect if it is over a limit, or if its answer is too large for the memory
 * of clients. Its commands are then deferred, and retried in order, a few at a time. So no command
 * fails because of its neighbours. A pipeline pauses before each further round, so that the client
 * can read its replies.
 */
public final class CommandBatch {
  /**
   * The ack, consistency and timeout that a client has chosen.
   *
   * @param locally the shards of the keyspace whose replica on this node it may always read
   * @param givesUp see {@link Submission#givesUp}
   * @param needsRevisions whether the revisions in the results of writes must be true
   */
  public record Options(
      Ack ack,
      Consistency consistency,
      IntPredicate locally,
      Duration timeout,
      BooleanSupplier givesUp,
      boolean needsRevisions) {
    public Options(Ack ack, Consistency consistency, IntPredicate locally, Duration timeout) {
      this(ack, consistency, locally, timeout, () -> false, false);
    }

    public Consistency consistencyOf(int shard) {
      return locally.test(shard) ? Consistency.LOCAL : consistency;
    }

    /** Wraps steps for a coordinator. Earlier releases can't combine revisions with a report. */
    public Operation.Exec exec(Operation.Steps steps, Router router) {
      return new Operation.Exec(steps, needsRevisions && router.has(Feature.SCRIPT_TRACES));
    }

    /** Builds a request of the client. As in Redis, it queues under overload instead of failing. */
    public Request request(Operation operation, Consistency read) {
      return new Request(operation, ack, read, timeout).patiently();
    }
  }

  /** The steps that go to one shard or to a coordinator as one operation, by their numbers. */
  private final class ShardSteps {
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
      return numbers[size - 1] >= endOf(commandOf(step));
    }
  }

  private static final int COORDINATOR = PipelineRounds.COORDINATOR;
  private static final int USUAL_STEPS = 6;
  private static final int[] NO_COMMANDS = {};
  private static final Outcome[] NO_OUTCOMES = {};

  private final Router router;
  private final int shards;
  private final Options options;
  private @Nullable PipelineRounds rounds; // null if the order does not matter
  private PipelineRounds.@Nullable Round round; // the latest one
  private long unsentBytes; // of the outcomes since the last pause
  private final ArrayList<Step> steps = new ArrayList<>();
  private int[] begins = NO_COMMANDS; // first step of each command
  private int commands;
  private int readSteps; // steps that only read
  private Outcome[] outcomes = NO_OUTCOMES; // by step; safe to read once waiting is 0
  private final AtomicInteger waiting = new AtomicInteger();
  private @Nullable BitSet coordinated; // by step; most batches have none
  private int submitted; // the end of the steps that are sent or deferred
  private int end; // of the steps of this round
  private Runnable whenDone = () -> {};
  private boolean pauses;
  private boolean overflowed; // an operation of this round was deferred
  private boolean abandoned; // a client pause has dropped commands, so later ones must not run
  private int window; // the maximum number of commands in a round
  private int answered; // the first step without an outcome, between two rounds
  private int forgotten; // steps

  public CommandBatch(Router router, Options options) {
    this(NodeRouter.of(router).pinned(), options, null);
  }

  CommandBatch(Router router, Options options, @Nullable PipelineRounds rounds) {
    this.rounds = rounds;
    this.router = router;
    this.shards = router.shards();
    this.options = options;
  }

  /** The pinned router whose shards divide this batch. */
  public Router router() {
    return router;
  }

  public Options options() {
    return options;
  }

  /** Whether its commands take effect in order. Ask before it is submitted. */
  public boolean isOrdered() {
    return rounds != null;
  }

  /** Adds the steps of one command; returns the number for {@link #answers}. */
  public int add(List<Step> ofCommand) {
    if (commands == begins.length) {
      begins = Arrays.copyOf(begins, 2 * commands + 1);
    }
    begins[commands] = steps.size();
    for (int i = 0; i < ofCommand.size(); i++) {
      Step step = ofCommand.get(i);
      steps.add(step);
      readSteps += isRead(step) ? 1 : 0;
    }
    return commands++;
  }

  /** Like {@link #add}, for a command whose steps a coordinator must execute. */
  public int addForCoordinator(List<Step> ofCommand) {
    if (coordinated == null) {
      coordinated = new BitSet();
    }
    coordinated.set(steps.size(), steps.size() + ofCommand.size());
    return add(ofCommand);
  }

  /**
   * Whether these steps can share the messages of a read over several shards that was added last.
   * Otherwise they would have to wait for it.
   */
  public boolean extendsLastRead(List<Step> ofCommand) {
    return coordinated != null
        && rounds == null
        && coordinated.get(steps.size() - 1)
        && arePlainReads(ofCommand)
        && arePlainReads(steps.subList(begins[commands - 1], steps.size()));
  }

  /** Whether steps only read the values or types of keys, as {@code MGET} and {@code EXISTS} do. */
  public static boolean arePlainReads(List<Step> steps) {
    for (Step step : steps) {
      if (!(step instanceof Step.Look || step instanceof Step.Peek)) {
        return false;
      }
    }
    return true;
  }

  /** Whether these steps are one read of one shard. */
  public boolean areOneRead(List<Step> ofCommand) {
    return ofCommand.size() > 1
        ? arePlainReads(ofCommand) && (shards == 1 || !ExecRouting.isNeededFor(ofCommand, router))
        : !ofCommand.isEmpty() && isRead(ofCommand.getFirst());
  }

  /** Answers steps that {@link #areOneRead}; null if they must be added instead. */
  public @Nullable StepAnswers readDirectly(List<Step> ofCommand, Router.Glance glance) {
    Outcome all = glance.read(read(ofCommand));
    if (all == null) {
      return null;
    }
    Outcome[] each = new Outcome[ofCommand.size()];
    for (int i = 0; i < each.length; i++) {
      each[i] =
          all instanceof Outcome.Done(Result.Many(var results), Assurance assurance)
              ? outcomeOf(results.get(i), assurance)
              : all;
    }
    return new StepAnswers(each, 0, each.length);
  }

  /** The outcomes of a command's steps; valid when the batch is done. */
  public StepAnswers answers(int command) {
    return new StepAnswers(outcomes, begins[command], endOf(command));
  }

  /**
   * Submits the batch. {@code whenDone} runs once, on the thread that delivers the last outcome.
   */
  public void submit(Runnable whenDone) {
    this.whenDone = whenDone;
    outcomes = new Outcome[steps.size()];
    window = commands;
    rounds = commands > 1 ? rounds : null;
    for (int i = 0; rounds != null && i < commands; i++) {
      rounds.add(
          steps.subList(begins[i], endOf(i)), coordinated != null && coordinated.get(begins[i]));
    }
    proceed();
  }

  /** Like {@link #submit(Runnable)}, but {@code whenReady} also runs at each pause. */
  public void submitInParts(Runnable whenReady) {
    pauses = true;
    submit(whenReady);
  }

  /** Whether the batch needs a further round, which {@link #resume} starts. */
  public boolean isPaused() {
    return answered < steps.size();
  }

  /** Whether a write has no outcome yet. Valid only while the batch is paused. */
  public boolean mayStillWrite() {
    return IntStream.range(answered, steps.size())
        .anyMatch(step -> outcomes[step] == null && !isRead(steps.get(step)));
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
    return endOf(command) <= answered;
  }

  /** Frees the outcomes of the answered commands. */
  public void forgetAnswered() {
    int first = begins[commandOf(answered)];
    Arrays.fill(outcomes, forgotten, first, null);
    forgotten = first;
  }

  public void resume() {
    proceed();
  }

  private int endOf(int command) {
    return command + 1 < commands ? begins[command + 1] : steps.size();
  }

  /** Ends a round. Returns whether the next one starts at once. */
  private boolean endRound() {
    boolean mustPause = pauses && (rounds == null || overflowed);
    if (overflowed || end < submitted || (rounds != null && !isLastRoundDone())) {
      long bytes = 0;
      while (answered < submitted && outcomes[answered] != null) {
        bytes += SizeEstimate.of(outcomes[answered++]);
      }
      unsentBytes += bytes;
      if (overflowed) {
        window = Math.max(1, window / 8);
      } else if (bytes < ClientMemory.SMALL) {
        window = Math.min(2 * window, commands);
      }
      overflowed = false;
    } else {
      answered = submitted;
    }
    boolean continues = isPaused() && !mustPause && !(pauses && unsentBytes >= ClientMemory.SMALL);
    if (!continues) {
      unsentBytes = 0;
      whenDone.run();
    }
    return continues;
  }

  private boolean isLastRoundDone() {
    return end == steps.size() && outcomes[end - 1] != null;
  }

  /** Submits the remaining steps until some have to be waited for. */
  private void proceed() {
    do {
      waiting.set(1);
      if (rounds == null) {
        submitRun();
      } else {
        submitRound(rounds);
      }
    } while (waiting.decrementAndGet() == 0 && endRound());
  }

  private void submitRun() {
    boolean atCoordinator = coordinated != null && coordinated.get(answered);
    if (answered == submitted) {
      submitted = endOfRun(atCoordinator);
    }
    end = window == commands ? submitted : Math.min(submitted, endOfWindow());
    if (atCoordinator) {
      submit(nextSteps(COORDINATOR, false));
    } else {
      submitToShards(answered, end);
    }
  }

  private void submitRound(PipelineRounds plan) {
    if (plan.mustProbe()) {
      waiting.incrementAndGet();
      plan.probe(this::countDown);
      return;
    }
    int first = commandOf(answered);
    PipelineRounds.Round next = plan.next(first, Math.min(commands, first + window));
    round = next;
    end = endOf(next.end() - 1);
    submitted = Math.max(submitted, end);
    Outcome refusal = plan.refusal(next, steps.subList(answered, end));
    if (refusal != null) {
      for (int step = answered; step < end; step++) {
        outcomes[step] = Objects.requireNonNullElse(outcomes[step], refusal);
      }
    } else if (next.place() == PipelineRounds.EACH_SHARD) {
      submitToShards(answered, end);
    } else {
      submit(nextSteps(next.place(), next.reads()));
    }
  }

  private ShardSteps nextSteps(int shard, boolean reads) {
    ShardSteps group = new ShardSteps(shard, reads);
    for (int step = answered; step < end; step++) {
      group.add(step);
    }
    return group;
  }

  /** The end of the next steps that all need a coordinator, or all need none. */
  private int endOfRun(boolean atCoordinator) {
    int next =
        coordinated == null
            ? -1
            : atCoordinator ? coordinated.nextClearBit(answered) : coordinated.nextSetBit(answered);
    return next < 0 ? steps.size() : next;
  }

  private int endOfWindow() {
    return endOf(commandOf(answered) + window - 1);
  }

  private void submitToShards(int from, int to) {
    Set<Key> changed =
        readSteps == 0 || readSteps == steps.size() ? Set.of() : changedKeys(from, to);
    @Nullable ShardSteps[] groups = new ShardSteps[2 * shards]; // the writes, then the reads
    for (int i = from; i < to; i++) {
      if (outcomes[i] != null) {
        continue;
      }
      Step step = steps.get(i);
      boolean read =
          readSteps > 0 && isRead(step) && (changed.isEmpty() || !mayRead(step, changed));
      int shard = shards == 1 ? 0 : router.shardOf(firstKey(step));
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

  private static boolean mayRead(Step step, Set<Key> keys) {
    return KeyUses.find(step, (key, use) -> use.isPrefix() || keys.contains(key) ? key : null)
        != null;
  }

  private Set<Key> changedKeys(int from, int to) {
    Set<Key> changed = new HashSet<>();
    for (Step step : steps.subList(from, to)) {
      if (!isRead(step)) {
        changed.addAll(step.keys());
      }
    }
    return changed;
  }

  /** The key that decides the shard of a step. The most frequent steps need no list for it. */
  public static Key firstKey(Step step) {
    if (step instanceof Step.Make make) {
      return make.change().key();
    }
    if (step instanceof Step.Call(CommandCall call, _)) {
      return call.key(call.keyPositions().getFirst());
    }
    return step instanceof Step.Look look ? look.key() : step.keys().getFirst();
  }

  public static boolean isRead(Step step) {
    return step instanceof Step.Look
        || step instanceof Step.Peek
        || step instanceof Step.Inspect
        || (step instanceof Step.Call call && !call.writes());
  }

  /** The read operation for a step that only reads; null for other steps. */
  public static Operation.@Nullable Read readOf(Step step) {
    return switch (step) {
      case Step.Look(Key key) -> new Operation.Get(key);
      case Step.Peek(Key key) -> new Operation.Contains(key);
      case Step.Inspect(Operation.Elements read) -> read;
      case Step.Call(CommandCall call, boolean writes) when !writes -> new Operation.Call(call);
      default -> null;
    };
  }

  private void submit(ShardSteps group) {
    waiting.incrementAndGet();
    if (abandoned) {
      onOutcome(group, new Outcome.Refused(Freeze.PAUSED));
      return;
    }
    // only the first command waits for a reservation: later replies would be held behind it
    boolean divisible = pauses && commands > 1 && group.reachesBeyond(answered);
    // the next round must not overtake a set that only the leader has
    Ack ack =
        rounds != null && end < steps.size() && options.ack() == Ack.LEADER
            ? Ack.QUORUM
            : options.ack();
    boolean coordinated = group.shard == COORDINATOR;
    Operation operation =
        coordinated ? atomic(group) : group.reads ? read(group.steps()) : write(group.steps());
    Consistency read = coordinated ? Consistency.LINEARIZABLE : options.consistencyOf(group.shard);
    Request request = new Request(operation, ack, read, options.timeout()).patiently();
    new Submission(request, outcome -> onOutcome(group, outcome))
        .inShard(coordinated ? Submission.ANY_SHARD : group.shard)
        .with(divisible ? Pacing.SPLIT : Pacing.WAIT)
        .abandonedIf(options.givesUp())
        .sendTo(router);
  }

  private Operation atomic(ShardSteps group) {
    List<Step> all = group.steps();
    if ((group.reads || arePlainReads(all)) && router.has(Feature.TRANSACTIONS)) {
      return readEach(all); // mostly needs no coordinator
    }
    return rounds != null
            && !options.needsRevisions()
            && ControlCodec.canBeBlind(all)
            && router.has(Feature.ORDERED_PIPELINES)
        ? ControlCodec.markBlind(all)
        : options.exec(new Operation.Steps(List.of(), all), router);
  }

  private Operation.Read read(List<Step> reads) {
    if (reads.size() == 1) {
      return Objects.requireNonNull(readOf(reads.getFirst()));
    }
    List<Key> keys = new ArrayList<>(reads.size());
    boolean values = true;
    for (Step step : reads) {
      keys.add(firstKey(step));
      values &= step instanceof Step.Look;
    }
    return values || !router.has(Feature.COLLECTIONS)
        ? new Operation.GetMany(keys)
        : readEach(reads);
  }

  static Operation.Read readEach(List<Step> reads) {
    Operation.Read[] each = new Operation.Read[reads.size()];
    Arrays.setAll(each, i -> Objects.requireNonNull(readOf(reads.get(i))));
    return new Operation.ReadEach(List.of(each));
  }

  private static Operation write(List<Step> steps) {
    return steps.size() == 1 && steps.getFirst() instanceof Step.Make(Operation.Change change)
        ? change
        : new Operation.Steps(List.of(), steps);
  }

  private void onOutcome(ShardSteps group, Outcome outcome) {
    if (Freeze.isPaused(outcome)) {
      abandoned = true;
    }
    if (outcome instanceof Outcome.Done(Result.Many(var results), Assurance assurance)) {
      for (int i = 0; i < results.size(); i++) {
        outcomes[group.numbers[i]] = outcomeOf(results.get(i), assurance);
      }
    } else if (Allowance.excess(outcome) != null
        || (mayBeOfNeighbours(outcome) && group.reachesBeyond(group.numbers[0]))) {
      overflowed = true;
    } else if (rounds != null && !(outcome instanceof Outcome.Done)) {
      onFailure(rounds, group, outcome);
    } else {
      for (int i = 0; i < group.size; i++) {
        outcomes[group.numbers[i]] = outcome;
      }
    }
    countDown();
  }

  private void onFailure(PipelineRounds plan, ShardSteps group, Outcome outcome) {
    if (plan.failed(Objects.requireNonNull(round), group.shard, outcome)) {
      return; // its commands are retried
    }
    for (int i = 0; i < group.size; i++) {
      int step = group.numbers[i];
      outcomes[step] = isRead(steps.get(step)) ? ExecRouting.ofRead(outcome) : outcome;
      if (outcomes[step] instanceof Outcome.Unknown) {
        plan.unknown();
      }
    }
  }

  private void countDown() {
    if (waiting.decrementAndGet() == 0 && endRound()) {
      proceed();
    }
  }

  private static boolean mayBeOfNeighbours(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal why)
        && (why instanceof Refusal.TooLarge
            || why instanceof Refusal.Invalid
            || FeatureCheck.isOfLevel(why));
  }

  private int commandOf(int step) {
    int found = Arrays.binarySearch(begins, 0, commands, step);
    return found >= 0 ? found : -found - 2; // the last command that starts before this step
  }

  public static Outcome outcomeOf(Result result, Assurance assurance) {
    return result instanceof Result.Failed(Refusal refusal)
        ? new Outcome.Refused(refusal)
        : new Outcome.Done(result, assurance);
  }
}
