package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Database;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Popped;
import dev.memdi.command.StringView;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.store.history.Causes;
import dev.memdi.table.StoredValue;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Executes the steps of one write, each as a whole or not at all. */
final class StepExecutor {
  /** Beyond all values: nothing is added to an offset above this, since it could overflow. */
  private static final long FAR = Long.MAX_VALUE / 2;

  /** An answer up to this size takes no more memory than its step. Replay depends on it. */
  private static final int SMALL_ANSWER = 128;

  private final StoreRules rules;
  private final WriteTransaction transaction;
  private final WriteExecutor writes;
  private final CollectionExecutor collections;
  private final Function<Step.Script, Outcome> scripts;

  StepExecutor(
      StoreRules rules,
      WriteTransaction transaction,
      WriteExecutor writes,
      Function<Step.Script, Outcome> scripts) {
    this.scripts = scripts;
    this.rules = rules;
    this.transaction = transaction;
    this.writes = writes;
    this.collections = new CollectionExecutor(transaction, this::deadline);
  }

  /**
   * All answers together have to fit in one message, and so do all written values. If the write is
   * refused halfway, the caller undoes its changes.
   *
   * @param whole false for the log entries of earlier releases, which continued after an own
   *     refusal
   * @param allowance for the answers of the steps, apart from small ones; also see {@link
   *     CommandMemory#reservation}
   */
  Outcome execute(Operation.Steps write, boolean whole, long allowance) {
    Outcome.@Nullable Refused failed = transaction.firstFailure(write.checks());
    if (failed != null && rules.holdsStepsToChecks()) {
      return failed;
    }
    transaction.memory().limitUnlessReserved(transaction.bounds(), allowance);
    transaction.expect(write.steps().size());
    List<Result> results = new ArrayList<>(write.steps().size());
    long answered = 0;
    long large = 0; // a part of these
    Step previous = null;
    for (Step step : write.steps()) {
      Optional<Result> failure = Step.failNext(write.steps(), results);
      if (failure.isPresent()) {
        results.add(failure.get());
        continue;
      }
      int before = transaction.size();
      long writtenBefore = transaction.memory().written();
      if (!(isOnStrings(step) && previous instanceof Step.Look)) { // GETEX is one use, in two steps
        transaction.endStep();
      }
      previous = step;
      transaction.beginStep(step, true);
      Result result =
          switch (checkCapacity(step, transaction.bounded(step(step, answered)), before)) {
            case Outcome.Done done -> done.result();
            case Outcome.Refused refused -> new Result.Failed(refused.refusal());
            case Outcome.Unknown unknown -> throw new IllegalStateException(unknown.why());
          };
      transaction.budget().timer.lap(results.size());
      if (result instanceof Result.Failed(Refusal.TooLarge excess)
          && excess.kind() == RefusalKind.LARGE_MEMORY) {
        long limit = transaction.memory().limit();
        if (excess.size() <= limit) { // it has only lacked a reservation
          long turn = CommandMemory.reservation(transaction.bounds());
          return new Outcome.Refused(Allowance.refusal(turn, allowance));
        }
        result = new Result.Failed(RefusalKind.LARGE_MEMORY.tooLarge(excess.size(), limit));
      }
      long size = SizeEstimate.of(result);
      long max = transaction.bounds().operation();
      if (answered + size > max && !SizeEstimate.isSmall(result)) {
        result = new Result.Failed(new Refusal.TooLarge("the answer", answered + size, max));
        size = SizeEstimate.of(result);
      }
      if (result instanceof Result.Failed && rules.undoesPartOfStep()) {
        transaction.undoDownTo(before);
        transaction.memory().setWritten(writtenBefore);
      }
      if (result instanceof Result.Failed(Refusal refusal) && refusesAll(write, refusal, whole)) {
        return new Outcome.Refused(refusal);
      }
      answered += size;
      results.add(result);
      large += size > SMALL_ANSWER ? size : 0;
      if (large > allowance) { // the size assumes that the other steps are alike
        long all = large * write.steps().size() / results.size();
        return new Outcome.Refused(Allowance.refusal(Math.min(all, max), allowance));
      }
    }
    Outcome overshoot = transaction.overshoot();
    return overshoot == null ? WriteTransaction.done(new Result.Many(results)) : overshoot;
  }

  private static boolean isOnStrings(Step step) {
    return (step instanceof Step.AsOf timed ? timed.step() : step) instanceof Step.OnStrings;
  }

  /** An edge sends a refused pipeline again in parts, so no command fails for its neighbours. */
  private static boolean refusesAll(Operation.Steps write, Refusal ofStep, boolean whole) {
    if (!write.isTransaction()) {
      return whole && write.steps().size() > 1 && OwnRefusals.isOfSharedLimit(ofStep);
    }
    return write.isAllOrNothing()
        || (ofStep instanceof Refusal.Busy busy && busy.isLackOfRoom())
        || (whole && OwnRefusals.contains(ofStep));
  }

  /** Consumers must continue while memory is full, although a group notes what they have read. */
  private Outcome checkCapacity(Step step, Outcome outcome, int since) {
    if (step instanceof Step.Script) {
      return outcome; // its steps were checked
    }
    Outcome checked = transaction.checkCapacity(outcome, since);
    return checked instanceof Outcome.Refused
            && outcome instanceof Outcome.Done
            && step instanceof Step.Call(CommandCall call, _)
            && (Popped.isReturn(call)
                || !DataCommands.of(call.words()).has(DataCommand.Trait.DENYOOM))
        ? outcome
        : checked;
  }

  private Outcome step(Step step, long answered) {
    transaction.useTimeOf(step);
    return switch (step) {
      case Step.Script script -> scripts.apply(script);
      case Step.Look(Key key) -> look(key, true);
      case Step.Peek(Key key) -> look(key, false);
      case Step.Make(Operation.Change change) -> writes.change(change);
      case Step.Together(Operation.Batch batch) -> writes.batch(batch);
      case Step.Retime(Key key, Optional<Duration> ttl, Step.When when) ->
          retime(key, ttl.orElse(null), when);
      case Step.Splice splice -> splice(splice);
      case Step.AddDecimal(Key key, BigDecimal delta) -> addDecimal(key, delta);
      case Step.Call call ->
          Popped.isReturnWithDeadline(call.call())
              ? pushBack(Popped.ofReturn(call.call()), answered)
              : run(call.call(), Popped.wantsDeadline(call), answered);
      case Step.Copy copy -> copy(copy);
      case Step.Inspect(Operation.Elements read) ->
          collections.read(read, transaction.bounds().operation() - answered);
      case Step.Alter(Key key, CollectionType type, ElementEdit edit) ->
          collections.edit(key, type, edit, transaction.bounds().operation() - answered);
      case Step.OnStrings(Step inner) -> {
        Outcome wrong = collections.refuseCollections(inner.keys());
        yield wrong == null ? step(inner, answered) : wrong;
      }
      case Step.AsOf(long epochMillis, Step inner) -> {
        transaction.countTtlsFrom(epochMillis);
        Outcome outcome = step(inner, answered);
        transaction.countTtlsFromStamp();
        yield outcome;
      }
    };
  }

  /** A pop takes from the first of its keys that exists, and may delete it with its deadline. */
  private Outcome run(CommandCall call, boolean wantsDeadline, long answered) {
    CommandKeys keys = new CommandKeys(transaction, inner -> stepOfCall(inner, answered));
    Result result = keys.run(call);
    return TableReader.outcome(
        wantsDeadline
                && keys.firstDeadline() != StoredValue.NO_DEADLINE
                && result instanceof Result.Replied(ReplyValue reply)
            ? new Result.Replied(Popped.withDeadline(reply, keys.firstDeadline()))
            : result);
  }

  /** A key that exists keeps its own deadline, so that no other element expires early. */
  private Outcome pushBack(Popped popped, long answered) {
    if (popped.deadline() <= transaction.stamp()) {
      return new Outcome.Refused(Refusal.Invalid.ofCommand("ERR their key has expired"));
    }
    boolean creates = transaction.getUnlessDue(popped.key()) == null;
    Outcome outcome = run(popped.push(), /* wantsDeadline= */ false, answered);
    StoredValue stored = transaction.get(popped.key());
    if (creates && stored != null && outcome instanceof Outcome.Done) {
      transaction.put(popped.key(), stored, popped.deadline(), Causes.of(Cause.EXPIRE));
    }
    return outcome;
  }

  /** Executes a step for a script, all or nothing. */
  Outcome stepOfScript(Step step, boolean needsMemory, boolean touches) {
    int before = transaction.size();
    transaction.beginStep(step, touches);
    Outcome outcome = stepOfCall(step, 0);
    transaction.endStep();
    if (needsMemory && checkCapacity(step, outcome, before) instanceof Outcome.Refused refused) {
      transaction.undoDownTo(before);
      return refused;
    }
    return outcome;
  }

  private Outcome stepOfCall(Step step, long answered) {
    Key unnamed = KeyUses.unnamedTarget(step);
    if (unnamed != null) {
      transaction.useTimeOf(unnamed);
      writes.removeIfDue(unnamed);
    }
    int before = transaction.size();
    long writtenBefore = transaction.memory().written();
    Outcome outcome = transaction.bounded(step(step, answered));
    if (outcome instanceof Outcome.Refused) {
      transaction.undoDownTo(before);
      transaction.memory().setWritten(writtenBefore);
    }
    return outcome;
  }

  private Outcome look(Key key, boolean withValue) {
    StoredValue stored = withValue ? transaction.get(key) : transaction.peek(key);
    transaction.budget().spendOn(withValue ? stored : null);
    long from = transaction.ttlsFrom();
    if (stored != null && from > transaction.stamp()) {
      from = Math.min(from, stored.deadline() - 1); // the TTL of a key that exists is positive
    }
    return TableReader.outcome(
        TableReader.look(key, stored, withValue, transaction.elements().cells(), from));
  }

  private Outcome retime(Key key, @Nullable Duration ttl, Step.When when) {
    StoredValue stored = transaction.get(key);
    long deadline = ttl == null ? StoredValue.NO_DEADLINE : deadline(ttl.toMillis());
    if (stored == null || !holds(when, stored, deadline)) {
      return WriteTransaction.conditionFailed(key, stored);
    }
    if (deadline <= transaction.stamp()) {
      transaction.remove(key, Causes.DELETE);
      return WriteTransaction.done(new Result.Deleted(transaction.revision(), true));
    }
    transaction.put(key, stored, deadline, Causes.of(ttl == null ? Cause.PERSIST : Cause.EXPIRE));
    return WriteTransaction.done(new Result.Written(transaction.revision(), false));
  }

  private long deadline(long ttlMillis) {
    return ttlMillis > 0
        ? transaction.deadline(ttlMillis, rules)
        : Math.max(transaction.stamp() + ttlMillis, Long.MIN_VALUE + 1);
  }

  private static boolean holds(Step.When when, StoredValue stored, long deadline) {
    return switch (when) {
      case ALWAYS -> true;
      case NONE -> !stored.hasDeadline();
      case SOME -> stored.hasDeadline();
      case LATER -> deadline > stored.deadline();
      case EARLIER -> deadline < stored.deadline();
      case SOME_EARLIER -> stored.hasDeadline() && deadline < stored.deadline();
    };
  }

  private Outcome splice(Step.Splice splice) {
    StoredValue stored = transaction.get(splice.key());
    if (stored != null && stored.isCollection()) {
      return CollectionExecutor.wrongType(splice.key(), stored);
    }
    int length = stored == null ? 0 : stored.stringLength();
    boolean atEnd = splice.offset() == Step.Splice.END;
    if (splice.bytes().isEmpty() && (!atEnd || stored != null)) {
      return WriteTransaction.done(new Result.Counted(length));
    }
    long offset = atEnd ? length : splice.offset();
    long size = Math.max(length, Math.addExact(Math.min(offset, FAR), splice.bytes().length()));
    Outcome.@Nullable Refused tooLarge = transaction.tooLarge(splice.key(), size);
    if (tooLarge != null) {
      return tooLarge;
    }
    var patches = List.of(new StringView.Patch((int) offset, splice.bytes()));
    List<Cause> causes = Causes.of(atEnd ? Cause.APPEND : Cause.OVERWRITE);
    transaction.strings().edit(splice.key(), stored, (int) size, patches, causes);
    return WriteTransaction.done(new Result.Counted(size));
  }

  private Outcome addDecimal(Key key, BigDecimal delta) {
    StoredValue stored = transaction.get(key);
    if (stored != null && stored.isCollection()) {
      return CollectionExecutor.wrongType(key, stored);
    }
    return switch (Sums.add(key, transaction.stringOf(stored), delta)) {
      case Sums.Sum(Bytes text) ->
          transaction.update(key, text, stored, Causes.of(Cause.ADD_DECIMAL));
      case Sums.None(Refusal refusal) -> new Outcome.Refused(refusal);
    };
  }

  private Outcome copy(Step.Copy copy) {
    StoredValue from = transaction.get(copy.from());
    if (from == null) {
      return WriteTransaction.conditionFailed(copy.from(), null);
    }
    StoredValue to = transaction.get(copy.to());
    if (to != null && !copy.replace()) {
      return WriteTransaction.conditionFailed(copy.to(), to);
    }
    OptionalLong shift = transaction.shiftBetween(copy.from(), copy.to());
    if (!copy.from().equals(copy.to())) {
      if (copy.move() && shift.isEmpty()) {
        boolean renames = Database.of(copy.from()) == Database.of(copy.to());
        transaction.remove(copy.from(), Causes.of(renames ? Cause.RENAME_FROM : Cause.MOVE_FROM));
        transaction.put(
            copy.to(), from, from.deadline(), Causes.of(renames ? Cause.RENAME_TO : Cause.MOVE_TO));
      } else {
        Outcome.@Nullable Refused tooLarge = copyContent(copy, from, shift.orElse(0));
        if (tooLarge != null) {
          return tooLarge;
        }
      }
    }
    return WriteTransaction.done(new Result.Written(transaction.revision(), to == null));
  }

  /** Elements can't change their shard, so a rename to another one copies them too. */
  private Outcome.@Nullable Refused copyContent(Step.Copy copy, StoredValue from, long shift) {
    List<Cause> causes = Causes.of(copy.move() ? Cause.RENAME_TO : Cause.COPY_TO);
    if (!from.isCollection()) {
      transaction.strings().copy(copy.to(), from, from.shiftedDeadline(shift), causes);
    } else {
      Outcome.@Nullable Refused tooLarge = collections.copy(copy.to(), from, shift, causes);
      if (tooLarge != null) {
        return tooLarge;
      }
    }
    if (copy.move()) {
      transaction.remove(copy.from(), Causes.of(Cause.RENAME_FROM));
    }
    return null;
  }
}
