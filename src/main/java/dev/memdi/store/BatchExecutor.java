package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.OwnRefusals;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.Scripts;
import dev.memdi.store.history.Causes;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.store.transaction.PendingRevisions;
import dev.memdi.store.transaction.ScriptClock;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests of a batch one after the other in a {@link MergedTable}, as a single shard
 * would. It collects their effects, which only a commit brings into the shards.
 */
public final class BatchExecutor {
  /**
   * A pipeline starts no further script once its scripts have used this many steps of Lua. Its edge
   * then sends it in parts, so other clients get their turn.
   */
  static final long MAX_STEPS = 200_000_000;

  /** Under {@link #limitTo}, commands get one unit of work for this many steps of Lua. */
  private static final int STEPS_PER_UNIT = 8;

  /** After this many changes, a script's overwrites no longer keep the values that they replace. */
  private static final int FEW_CHANGES = 16;

  /** Bounds the keys that it remembers for that. */
  private static final int MAX_MERGED_KEYS = 1 << 16;

  private static final int MAX_HIDDEN_READS = 64;

  /** A key that never exists. Its removal gives a flush a place among the changes, for an undo. */
  private static final Key FLUSH_MARK = Database.key(Database.SCRIPTS, Bytes.utf8("flush{06S}"));

  private final MergedTable table;
  private final Scripts scripts;
  private final BooleanSupplier mustStop;
  private final WriteExecutor executor;
  private final ScriptClock clock;
  private final List<Runnable> beforeCommit = new ArrayList<>();
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final List<Runnable> counts = new ArrayList<>();
  private final Map<Operation.Elements, HiddenRead> hiddenReads = new HashMap<>();
  private long requests;
  private long luaSteps; // of the current request
  private boolean isTransaction; // that request
  private @Nullable Runnable whenScriptMayWrite; // null if that request may write
  private long heldBesidesChanges; // by that request, less the heap of the table
  private OptionalLong stepsLeft = OptionalLong.empty();
  private long totalSteps;
  private boolean onEventLoop;

  /** A read of a hidden collection. Each change of an element gives its key a new value. */
  private record HiddenRead(@Nullable StoredValue key, Outcome outcome) {}

  /** Ends a request whose result is of no use. */
  private static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Stopped() {
      super(null, null, false, false);
    }
  }

  /**
   * @param mustStop asked after each step of a script
   */
  public BatchExecutor(MergedTable table, Scripts scripts, BooleanSupplier mustStop) {
    this.table = table;
    this.scripts = scripts;
    this.mustStop = mustStop;
    this.clock = new ScriptClock(table);
    History history = new History(History.UNWATCHED, 0, StoreRules.SOUND);
    this.executor = new WriteExecutor(StoreRules.SOUND, table, history, this::script);
  }

  public StepTimer timer() {
    return executor.transaction().budget().timer;
  }

  /** Lets all scripts together use only these steps: see {@link ScriptKeys#stepsLeft}. */
  public void limitTo(long steps, boolean onEventLoop) {
    this.onEventLoop = onEventLoop;
    stepsLeft = OptionalLong.of(steps);
    executor.transaction().budget().limitTo(steps / STEPS_PER_UNIT);
  }

  /**
   * Makes the next request ask for a {@linkplain CommandMemory#reservation reservation} if it needs
   * much memory. A script must not, since it would get that refusal as an error.
   */
  public void nextMayNeedReservation(int requestBytes) {
    executor.transaction().memory().setRequestBytes(requestBytes);
  }

  /** Refuses the next request if one of its scripts may write, and runs the action then. */
  public void nextMustNotWrite(Runnable whenRefused) {
    whenScriptMayWrite = whenRefused;
  }

  /** Changed keys get {@link PendingRevisions}. A request that throws has changed nothing. */
  public Outcome execute(Operation.Steps steps, WriteBounds bounds, long allowance) {
    int actions = afterCommit.size();
    int counted = counts.size();
    luaSteps = 0;
    heldBesidesChanges = -table.heap();
    isTransaction = steps.isTransaction();
    Outcome outcome;
    try {
      outcome =
          executor.execute(
              steps, bounds, true, allowance, PendingRevisions.ofRequest(++requests), 0);
    } catch (RuntimeException | StackOverflowError | LoopBudget.Exceeded e) {
      executor.transaction().undoDownTo(0);
      executor.transaction().publish();
      String line =
          "ERR the request failed with an internal error (" + e + "), and changed nothing";
      outcome = new Outcome.Refused(Refusal.Invalid.ofCommand(line));
    }
    executor.transaction().memory().setRequestBytes(WriteMemory.NEEDS_NO_RESERVATION);
    whenScriptMayWrite = null;
    if (outcome instanceof Outcome.Refused) {
      afterCommit.subList(actions, afterCommit.size()).clear();
      counts.subList(counted, counts.size()).clear();
    }
    return outcome;
  }

  /**
   * What the requests have changed, by shard.
   *
   * @param packed gets the size of each value and block of elements; it may end the work by an
   *     exception
   */
  public SortedMap<Integer, List<ShardEffects.KeyWrite>> writes(LongConsumer packed) {
    SortedMap<Integer, List<ShardEffects.KeyWrite>> writes = new TreeMap<>();
    table.writes(
        packed,
        (key, write) ->
            writes.computeIfAbsent(table.shardOf(key), _ -> new ArrayList<>()).add(write));
    clock.save((shard, time) ->
        writes
            .computeIfAbsent(shard, _ -> new ArrayList<>())
            .add(ShardEffects.KeyWrite.hidden(time)));
    return writes;
  }

  /** Whether the requests have neither {@link #writes} nor {@link #afterCommit} actions. */
  public boolean hasNoEffect() {
    return !table.hasChanges() && !clock.wasRead() && afterCommit.isEmpty();
  }

  /** The steps of all scripts so far. Published bytes count too. */
  public long totalSteps() {
    return totalSteps;
  }

  /** What scripts want done first, also those that were undone. */
  public List<Runnable> beforeCommit() {
    return beforeCommit;
  }

  /** What scripts want done once the batch is committed. */
  public List<Runnable> afterCommit() {
    return afterCommit;
  }

  /** What scripts want counted then. */
  public List<Runnable> counts() {
    return counts;
  }

  /** The memory that the request keeps until its commit. */
  private long held() {
    return executor.transaction().memory().held() + table.heap() + heldBesidesChanges;
  }

  private Outcome script(Step.Script script) {
    if (!isTransaction
        && (luaSteps >= MAX_STEPS
            || (luaSteps > 0 && held() > executor.transaction().memory().limit() / 2))) {
      return new Outcome.Refused(
          Refusal.Invalid.ofCommand(
              "ERR earlier scripts of this request have used much memory or "
                  + MAX_STEPS
                  + OwnRefusals.NO_STEPS_LEFT));
    }
    int actions = afterCommit.size();
    int counted = counts.size();
    long written = executor.transaction().memory().written();
    long steps = luaSteps;
    KeysOfScript keys = new KeysOfScript(executor.transaction().size(), script);
    Outcome outcome = scripts.run(script, keys);
    if (keys.micros != 0 && clock.isOutdated(keys.micros)) { // by a key that it has not declared
      executor.transaction().undoDownTo(keys.changesBefore);
      executor.transaction().memory().setWritten(written);
      afterCommit.subList(actions, afterCommit.size()).clear();
      counts.subList(counted, counts.size()).clear();
      luaSteps = steps;
      return script(script);
    }
    if (outcome instanceof Outcome.Refused) {
      if (stepsLeft.isPresent()) {
        throw new Stopped(); // refuses the whole request
      }
      afterCommit.subList(actions, afterCommit.size()).clear();
    }
    if (keys.recorder == null || !(outcome instanceof Outcome.Done(Result reply, var assurance))) {
      return outcome;
    }
    executor.transaction().countCauses(keys.changesBefore, keys.recorder::change);
    return new Outcome.Done(
        keys.recorder.attachTo(reply, script.database(), table::shardOf), assurance);
  }

  private final class KeysOfScript implements ScriptKeys {
    private final int changesBefore;
    private final List<Key> declared;
    private final boolean touches;
    private final long heldBefore = isTransaction ? 0 : BatchExecutor.this.held();
    private long micros; // 0 until the script asks
    private final Map<Key, Integer> latestChanges = new HashMap<>();
    private final @Nullable ScriptRecorder recorder;

    KeysOfScript(int changesBefore, Step.Script script) {
      this.changesBefore = changesBefore;
      this.declared = script.keys();
      this.touches = script.touches();
      this.recorder = script.reportsReads() ? new ScriptRecorder(script) : null;
    }

    @Override
    public long epochMicros() {
      micros = micros == 0 ? clock.next(declared) : micros;
      return checked(micros);
    }

    @Override
    public void starts(int database, List<Bytes> arguments) {
      if (recorder != null) {
        recorder.command(database, arguments);
      }
    }

    /** As in Redis, full memory does not stop a script that has begun to write. */
    @Override
    public Outcome run(Step step) {
      return step instanceof Step.Inspect inspect
              && Database.of(inspect.read().key()) == Database.SCRIPTS
          ? readHidden(inspect)
          : run(step, /* needsMemory= */ !hasWritten());
    }

    /** The scripts of a batch mostly look up the same few texts, so each is read once. */
    @SuppressWarnings("ReferenceEquality") // equal keys may have different elements
    private Outcome readHidden(Step.Inspect step) {
      StoredValue key = table.get(step.read().key());
      HiddenRead known = hiddenReads.get(step.read());
      if (known != null && known.key == key) {
        return checked(known.outcome);
      }
      Outcome outcome = run(step, /* needsMemory= */ false);
      if (outcome instanceof Outcome.Done done
          && SizeEstimate.isSmall(done.result())
          && (known != null || hiddenReads.size() < MAX_HIDDEN_READS)) {
        hiddenReads.put(step.read(), new HiddenRead(key, outcome));
      }
      return outcome;
    }

    /** Only its last step or the whole script can be undone, so the values between are garbage. */
    private Outcome run(Step step, boolean needsMemory) {
      if (recorder != null) {
        recorder.step(step);
      }
      int before = executor.transaction().size();
      Outcome outcome = checked(executor.steps().stepOfScript(step, needsMemory, touches));
      if (before - changesBefore >= FEW_CHANGES && executor.transaction().size() > before) {
        if (latestChanges.size() > MAX_MERGED_KEYS) {
          latestChanges.clear();
        }
        executor.transaction().mergeOverwrites(before, latestChanges);
      }
      return outcome;
    }

    @Override
    public void mayWrite() {
      if (whenScriptMayWrite != null) {
        whenScriptMayWrite.run();
        throw new Stopped();
      }
    }

    @Override
    public boolean hasWritten() {
      return executor.transaction().size() != changesBefore;
    }

    @Override
    public Optional<Refusal.Busy> lackOfRoom() {
      WriteBounds bounds = executor.transaction().bounds();
      return bounds.room() == WriteBounds.Room.FREE || hasWritten()
          ? Optional.empty()
          : Optional.of(bounds.lackOfRoom());
    }

    @Override
    public Outcome runEvenIfFull(Step step) {
      return run(step, false);
    }

    @Override
    public List<Key> names(Bytes prefix, Optional<Key> after, int limit) {
      return checked(table.names(prefix, after, limit));
    }

    @Override
    public long count(Bytes prefix) {
      return checked(table.count(prefix));
    }

    @Override
    public DrawnKey draw(Bytes prefix, long seed) {
      return checked(table.draw(prefix, seed));
    }

    @Override
    public void flush(List<Bytes> prefixes) {
      WriteTransaction transaction = executor.transaction();
      latestChanges.clear();
      int position = transaction.size();
      transaction.remove(FLUSH_MARK, Causes.DELETE);
      for (Bytes prefix : prefixes) {
        checked(table.flush(prefix, transaction.revision().index(), position))
            .forEach(key -> transaction.remove(key, Causes.DELETE));
      }
    }

    @Override
    public long work() {
      return executor.transaction().work() + table.visited();
    }

    @Override
    public Optional<WriteBounds> bounds() {
      WriteBounds bounds = executor.transaction().bounds();
      return bounds.allowsLargeData() ? Optional.of(bounds) : Optional.empty();
    }

    @Override
    public long held() {
      return BatchExecutor.this.held() - heldBefore;
    }

    @Override
    public void hold(long bytes) {
      heldBesidesChanges += bytes;
    }

    @Override
    public void lapEnded() {
      if (table.lacksData()) {
        throw new Stopped(); // it may loop for ever on what it takes for absent
      }
    }

    @Override
    public void countSteps(long steps) {
      luaSteps += steps;
      totalSteps += steps;
      stepsLeft.ifPresent(left -> stepsLeft = OptionalLong.of(Math.max(1, left - steps)));
    }

    @Override
    public OptionalLong stepsLeft() {
      return stepsLeft;
    }

    @Override
    public boolean isOnEventLoop() {
      return onEventLoop;
    }

    @Override
    public void beforeCommit(Runnable action) {
      beforeCommit.add(action);
    }

    @Override
    public void afterCommit(Runnable action) {
      afterCommit.add(action);
    }

    @Override
    public void countAfterCommit(Runnable count) {
      counts.add(count);
    }

    private <T> T checked(T result) {
      if (mustStop.getAsBoolean()) {
        throw new Stopped();
      }
      return result;
    }
  }
}
