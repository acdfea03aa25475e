package dev.memdi.routing.command;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.command.StepAnswers;
import dev.memdi.routing.ExecRouting;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the steps of commands that are executed together, and holds their outcomes. A {@link
 * BatchExecution} sends the steps: an {@link OrderedExecution} for a batch of a {@link
 * PipelineOrder}, and otherwise an {@link UnorderedExecution}.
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

    /** Wraps steps for a coordinator. */
    public Operation.Exec exec(Operation.Steps steps) {
      return new Operation.Exec(steps, needsRevisions);
    }

    /** Builds a request of the client. As in Redis, it queues under overload instead of failing. */
    public Request request(Operation operation, Consistency read) {
      return new Request(operation, ack, read, timeout).patiently();
    }
  }

  private static final Outcome NOTHING_DONE =
      new Outcome.Done(new Result.Many(List.of()), new Assurance.Linearizable());
  private static final int[] NO_COMMANDS = {};
  private static final Outcome[] NO_OUTCOMES = {};

  private final Router router;
  private final int shards;
  private final Options options;
  private final @Nullable PipelineOrder order; // null if the order does not matter
  private final ArrayList<Step> steps = new ArrayList<>();
  private int[] begins = NO_COMMANDS; // first step of each command
  private int commands;
  private int readSteps; // steps that only read
  private @Nullable BitSet coordinated; // by step; most batches have none
  private @Nullable BitSet inTransaction; // likewise
  private volatile int cut = Integer.MAX_VALUE; // a step that was dropped, or may still take effect
  private Outcome[] outcomes = NO_OUTCOMES; // by step; the execution fills it

  public CommandBatch(Router router, Options options) {
    this(router, options, null);
  }

  CommandBatch(Router router, Options options, @Nullable PipelineOrder order) {
    this.router = router.pinned();
    this.shards = this.router.shards();
    this.options = options;
    this.order = order;
  }

  /** The pinned router whose shards divide this batch. */
  public Router router() {
    return router;
  }

  public Options options() {
    return options;
  }

  /** Whether its commands take effect in order. */
  public boolean isOrdered() {
    return order != null;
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

  /** Like {@link #add}, for a transaction without watched keys. It needs order and leaders. */
  public int addTransaction(List<Step> all) {
    if (inTransaction == null) {
      inTransaction = new BitSet();
    }
    inTransaction.set(steps.size(), steps.size() + all.size());
    return ExecRouting.isNeededFor(all, router) ? addForCoordinator(all) : add(all);
  }

  /** The steps of a transaction without watched keys, as one write. */
  public static Operation.Steps transaction(List<Step> steps) {
    List<Key> keys = List.of();
    for (int i = 0; keys.isEmpty() && i < steps.size(); i++) {
      keys = steps.get(i).keys();
    }
    Key any = keys.isEmpty() ? new Key(Bytes.EMPTY) : keys.getFirst(); // scripts may have no key
    // a check, even one that always holds, makes the steps atomic
    return new Operation.Steps(List.of(new Operation.Check(any, Condition.ALWAYS)), steps);
  }

  /**
   * Whether these steps can share the messages of a read over several shards that was added last.
   * Otherwise they would have to wait for it.
   */
  public boolean extendsLastRead(List<Step> ofCommand) {
    return coordinated != null
        && !isOrdered()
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
              ? Outcome.of(results.get(i), assurance)
              : all;
    }
    return new StepAnswers(each, 0, each.length);
  }

  /** The outcomes of a command's steps; valid when the batch is done. */
  public StepAnswers answers(int command) {
    return new StepAnswers(outcomes, begins[command], endOf(command));
  }

  /** The outcome of a transaction as a whole. Its steps are all done, or all have its failure. */
  public Outcome outcomeOfTransaction(int command) {
    if (!(outcomes[begins[command]] instanceof Outcome.Done first)) {
      return outcomes[begins[command]];
    }
    Result[] results = new Result[endOf(command) - begins[command]];
    Arrays.setAll(results, i -> ((Outcome.Done) outcomes[begins[command] + i]).result());
    return new Outcome.Done(new Result.Many(List.of(results)), first.assurance());
  }

  /** The outcome of no steps behind that command: a refusal, if they might overtake a write. */
  public Outcome outcomeBehind(int command) {
    return command >= 0 && endOf(command) > cut ? PipelineRounds.AFTER_UNKNOWN : NOTHING_DONE;
  }

  synchronized void cutAt(int step) {
    cut = Math.min(cut, step);
  }

  /**
   * Submits the batch. {@code whenDone} runs once, on the thread that delivers the last outcome.
   */
  public void submit(Runnable whenDone) {
    execution(false).start(whenDone);
  }

  /** Prepares an execution that pauses between rounds, so that a client can read its replies. */
  public BatchExecution inParts() {
    return execution(true);
  }

  private BatchExecution execution(boolean pauses) {
    outcomes = new Outcome[steps.size()];
    return hasOrderToKeep()
        ? new OrderedExecution(this, outcomes, pauses, Objects.requireNonNull(order))
        : new UnorderedExecution(this, outcomes, pauses);
  }

  private boolean hasOrderToKeep() {
    return isOrdered() && (commands > 1 || inTransaction != null);
  }

  int shards() {
    return shards;
  }

  List<Step> steps() {
    return steps;
  }

  public int commands() {
    return commands;
  }

  int readSteps() {
    return readSteps;
  }

  boolean isForCoordinator(int step) {
    return coordinated != null && coordinated.get(step);
  }

  boolean isInTransaction(int step) {
    return inTransaction != null && inTransaction.get(step);
  }

  /** Whether one of these steps belongs to a transaction. */
  boolean hasTransaction(int from, int to) {
    int next = inTransaction == null ? -1 : inTransaction.nextSetBit(from);
    return next >= 0 && next < to;
  }

  int beginOf(int command) {
    return begins[command];
  }

  int commandOf(int step) {
    int found = Arrays.binarySearch(begins, 0, commands, step);
    return found >= 0 ? found : -found - 2; // the last command that starts before this step
  }

  int endOf(int command) {
    return command + 1 < commands ? begins[command + 1] : steps.size();
  }

  /** The end of the steps from {@code first} on that all need a coordinator, or all need none. */
  int endOfRun(int first) {
    int next =
        coordinated == null
            ? -1
            : coordinated.get(first)
                ? coordinated.nextClearBit(first)
                : coordinated.nextSetBit(first);
    return next < 0 ? steps.size() : next;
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

  /**
   * The one operation for steps that go to a shard or to {@link PipelineRounds#COORDINATOR}. With a
   * transaction among them, all are one: a limit then refuses all, and they are retried in parts.
   */
  Operation operation(List<Step> all, int shard, boolean reads, boolean hasTransaction) {
    if (hasTransaction) {
      return shard == PipelineRounds.COORDINATOR
          ? options.exec(transaction(all))
          : transaction(all);
    }
    return shard == PipelineRounds.COORDINATOR
        ? atomic(all, reads)
        : reads ? read(all) : write(all);
  }

  private Operation atomic(List<Step> all, boolean reads) {
    if ((reads || arePlainReads(all)) && router.hasLeaders()) {
      return readEach(all); // mostly needs no coordinator
    }
    return options.exec(new Operation.Steps(List.of(), all));
  }

  /** Whether the coordinator may commit these steps as {@link ControlRequest.BlindSets}. */
  boolean areBlind(List<Step> all) {
    return hasOrderToKeep()
        && !options.needsRevisions()
        && ControlRequest.BlindSets.allows(all)
        && router.hasLeaders();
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
    return values ? new Operation.GetMany(keys) : readEach(reads);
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
}
