package dev.memdi.store;

import dev.memdi.api.Assurance;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.store.eviction.Evictor;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.eviction.LookupCounter;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ShardLock;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A view of the table that any thread can read without asking the store. Publishing a view makes
 * the next writes copy nodes, so the store only does it on demand. A reader that finds the view
 * outdated asks the store itself, and that makes the store publish a new one.
 */
public final class PublishedTable {
  /** A larger answer comes from the store, since its reader may have to wait for memory. */
  public static final int LARGE_ANSWER = 64 << 10;

  /** Copying a larger value would block the reader's thread. */
  private static final int MAX_VALUE_BYTES = 1 << 20;

  static final long NO_REPLAY = Long.MAX_VALUE;

  /** For how many changes the view stays published after a coordinator has looked. */
  private static final int CHANGES_FOR_COORDINATOR = 8;

  /** The {@link LoopBudget} of direct reads. Longer ones go to the store. */
  static final long DIRECT_WORK = 5_000;

  private static final Result MISSING = new Result.Missing();
  private static final OrderedCells NO_ELEMENTS = new BPlusTree().view();

  private volatile @Nullable View view;
  private volatile boolean wanted;
  private volatile int wantedFor; // further changes; a lost update does no harm
  private volatile @Nullable BatchId lockedBy;
  private volatile boolean delaysAcks;
  private volatile ShardLifecycle lifecycle = ShardLifecycle.INITIAL;
  private volatile boolean mayLackLoads;
  private volatile long footprint;
  private volatile long keptBytes;
  private volatile long appliedIndex;
  private volatile long lastChange;
  private volatile long answeredByFollower;
  private volatile long replaysFrom = NO_REPLAY;
  private volatile @Nullable LongSupplier maxDelta;
  private volatile Runnable whenFull = () -> {};
  private volatile Consumer<Runnable> whenBusy = _ -> {};
  private volatile Consumer<ObjLongConsumer<Table>> tableTasks = _ -> {};
  private volatile Runnable whenAbandoned = () -> {};
  private volatile boolean busy;
  private volatile boolean abandoned;
  private volatile Evictor.@Nullable Demand demand;
  private volatile @Nullable WriteThrottle throttle;
  private volatile LookupCounter lookups = (_, _) -> {};

  /** The state after everything up to {@code appliedIndex} was applied. */
  public static final class View {
    private final long appliedIndex;
    private final long stamp;
    private final long lastRemoval;
    private final Table.Cached table;
    private final @Nullable ShardLock lock;
    private final Freeze freeze;
    private final boolean isOpen;
    private final StoreBounds bounds;
    private final StoreRules rules;
    private final KeyAccesses accesses;

    private View(StateMachine state, StoreBounds bounds) {
      this.appliedIndex = state.appliedIndex();
      this.stamp = state.stamp();
      this.lastRemoval = state.lastRemoval();
      this.table = state.cached();
      this.lock = state.transactions().lock().orElse(null);
      this.freeze = state.freeze();
      this.isOpen = state.lifecycle().isOpen();
      this.bounds = bounds;
      this.rules = state.rules();
      this.accesses = state.accesses();
    }

    /**
     * A table that the caller may change; empty if the data are in a storage engine, or the shard
     * is not open. A loading replica may have the revision of a key without all its elements.
     */
    public Optional<Table> copy() {
      return isOpen ? MemoryTable.copyOf(table) : Optional.empty();
    }

    public long appliedIndex() {
      return appliedIndex;
    }

    /** Whether a write would meet its keys as they are here: none is locked or has expired. */
    boolean decides(Operation.Write write, long shardTime) {
      return (lock == null || !lock.blocks(write))
          && write.keys().stream()
              .map(key -> table.keys().get(key.bytes().array()))
              .noneMatch(stored -> stored != null && stored.nextDeadline() <= shardTime);
    }

    /** Whether nothing is frozen or paused, and an entry has reached that deadline. */
    public boolean isOpenAfter(long deadline) {
      return freeze.at(stamp) == Freeze.State.OPEN
          && (deadline <= stamp || !rules.readsWaitForStamp());
    }

    public KeyAccesses accesses() {
      return accesses;
    }

    /**
     * Reads single keys; returns null if the store has to be asked. That is so for all other reads
     * and, unless {@code hidesDue}, for locked keys and those whose deadline has passed since the
     * last entry. It is so for hashes with expired fields. With a storage engine, it is also so for
     * all but the recently changed keys. It is so for all reads that exceed the budget.
     */
    public @Nullable Outcome read(
        Operation.Read read,
        long shardTime,
        boolean hidesDue,
        Assurance assurance,
        LoopBudget budget) {
      if (!isOpen
          || freeze.at(shardTime).stopsReads()
          || (lock != null && !hidesDue && lock.blocks(read) && rules.waitsForLock(read))) {
        return null;
      }
      Result result;
      try {
        result = read(read, Math.max(shardTime, stamp), hidesDue, budget);
      } catch (LoopBudget.Exceeded e) {
        return null;
      }
      if (result != null) {
        accesses.read(read, result, table.keys(), shardTime);
      }
      return result == null ? null : Outcome.of(result, assurance);
    }

    private @Nullable Result read(
        Operation.Read read, long shardTime, boolean hidesDue, LoopBudget budget) {
      return switch (read) {
        case Operation.Get(Key key) -> look(key, true, shardTime, hidesDue);
        case Operation.Contains(Key key) -> look(key, false, shardTime, hidesDue);
        case Operation.GetMany(List<Key> keys) ->
            many(keys, key -> look(key, true, shardTime, hidesDue));
        case Operation.ReadEach(List<Operation.Read> reads) ->
            many(reads, each -> read(each, shardTime, hidesDue, budget));
        case Operation.Call(CommandCall call) -> call(call, shardTime, hidesDue, budget);
        case Operation.Elements elements -> elements(elements, shardTime, hidesDue, budget);
        case Operation.UnchangedSince asked -> {
          budget.spend(asked.keys().size());
          yield unchanged(asked, shardTime);
        }
        case Operation.GetVersions _,
            Operation.Scan _,
            Operation.Names _,
            Operation.Count _,
            Operation.Fetch _ ->
            null;
      };
    }

    /** Null unless the table shows that no key has changed. */
    private @Nullable Result unchanged(Operation.UnchangedSince read, long shardTime) {
      long since = read.since().index();
      for (Key key : since == 0 ? List.<Key>of() : read.keys()) {
        StoredValue stored = table.keys().get(key.bytes().array());
        boolean due = stored != null && stored.isDue(shardTime);
        Result now = due ? null : look(key, false, shardTime, false);
        long changed = now instanceof Result.Found found ? found.revision().index() : lastRemoval;
        if (now == null || changed > since || since > appliedIndex) {
          return null;
        }
      }
      return new Result.Counted(appliedIndex);
    }

    private <T> @Nullable Result many(List<T> parts, Function<T, @Nullable Result> reader) {
      Result all =
          Allowance.many(
              parts, reader, Allowance.ANY, Math.min(LARGE_ANSWER, bounds.answerBytes()));
      return all instanceof Result.Many ? all : null;
    }

    private @Nullable Result look(Key key, boolean withValue, long shardTime, boolean hidesDue) {
      StoredValue stored = table.keys().get(key.bytes().array());
      if (table.elements() == null && (stored == null || stored.isRemoval())) {
        return stored == null ? null : MISSING;
      }
      if (needsStore(stored, shardTime, hidesDue)
          || (withValue && stored != null && stored.stringLength() > MAX_VALUE_BYTES)) {
        return null;
      }
      if (stored != null && stored.isDue(shardTime)) {
        return MISSING;
      }
      OrderedCells elements = table.elements();
      if (withValue && elements == null && stored != null && stored.isInPieces()) {
        return null;
      }
      return TableReader.look(
          key, stored, withValue, elements == null ? NO_ELEMENTS : elements, shardTime);
    }

    private boolean needsStore(@Nullable StoredValue stored, long shardTime, boolean hidesDue) {
      return stored != null
          && (stored.hasDueField(shardTime)
              || (!hidesDue && stored.isDue(shardTime) && !stored.isDue(stamp)));
    }

    private @Nullable Result call(
        CommandCall call, long shardTime, boolean hidesDue, LoopBudget budget) {
      OrderedCells elements = table.elements();
      if (elements == null) {
        return null;
      }
      boolean[] asksStore = {false};
      Result result =
          new CommandKeys(
                  key -> {
                    StoredValue stored = table.keys().get(key.bytes().array());
                    boolean due = stored != null && stored.isDue(shardTime);
                    asksStore[0] |= needsStore(stored, shardTime, hidesDue);
                    return due || asksStore[0] ? null : stored;
                  },
                  elements,
                  appliedIndex,
                  shardTime,
                  shardTime,
                  budget,
                  bounds.commandMemory().getAsLong())
              .read(call, bounds.answerBytes(), accesses);
      return asksStore[0] ? null : result;
    }

    private @Nullable Result elements(
        Operation.Elements read, long shardTime, boolean hidesDue, LoopBudget budget) {
      OrderedCells elements = table.elements();
      if (elements == null) {
        return null;
      }
      StoredValue stored = table.keys().get(read.key().bytes().array());
      boolean due = stored != null && stored.isDue(shardTime);
      return needsStore(stored, shardTime, hidesDue)
          ? null
          : TableReader.elements(
              read,
              due ? null : stored,
              elements,
              shardTime,
              bounds.pageBytes(),
              bounds.answerBytes(),
              budget,
              bounds.commandMemory().getAsLong());
    }
  }

  /** The published view, if there is one. Also signals to the store that there are readers. */
  public @Nullable View look() {
    if (!wanted) { // written only if it changes, since readers on all cores share it
      wanted = true;
    }
    return view;
  }

  /**
   * Whether the store applies entries in a long run, or pauses, from that index or an earlier one.
   */
  public boolean isReplayingFrom(long index) {
    return replaysFrom <= index;
  }

  /** Like {@link #look}, for a coordinator, which will look again after a few changes. */
  public @Nullable View lookAgainSoon() {
    wantedFor = CHANGES_FOR_COORDINATOR;
    return look();
  }

  /** The batch that holds the shard's lock, at {@link #appliedIndex} or later. */
  public Optional<BatchId> lockedBy() {
    return Optional.ofNullable(lockedBy);
  }

  /** The state at {@link #appliedIndex} or later. */
  public ShardLifecycle lifecycle() {
    return lifecycle;
  }

  /** Tells that a resharding may have created the shard. Call it before the store starts. */
  public void expectLoads() {
    mayLackLoads = true;
  }

  /**
   * Whether the replica may have missed the start of the loading. Its empty table then looks open,
   * but is no earlier state of the keyspace. Ask before reading the view or the lifecycle.
   */
  public boolean mayLackLoads() {
    return mayLackLoads;
  }

  /** Whether a write may be held or refused, at {@link #appliedIndex} or later. */
  public boolean delaysAcks() {
    return delaysAcks;
  }

  /** The follower that the {@code Commit} at this index names has committed it by itself. */
  public void followerAnswers(long index) {
    answeredByFollower = index;
  }

  /** Knows only the latest such index. An edge ignores a second answer for an earlier one. */
  public boolean isAnsweredByFollower(long index) {
    return answeredByFollower == index;
  }

  /** The heap of the changes that the store keeps for watches, and of outcomes for retries. */
  public long keptBytes() {
    return keptBytes;
  }

  /** The approximate heap size of the table, which is that of its delta if it has an engine. */
  public long footprint() {
    return footprint;
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  /** The revision of the last change of a key; 0 if the history has none. */
  public long lastChange() {
    return lastChange;
  }

  /** Makes the store pause while its delta is larger. Both arguments must be thread-safe. */
  public void limitDelta(LongSupplier bytes, Runnable whenFull) {
    this.whenFull = whenFull;
    this.maxDelta = bytes;
  }

  /**
   * The argument is called again and again during long runs, on the store's thread. It gets a task
   * that reports them to this node's session.
   */
  public void onBusy(Consumer<Runnable> reporter) {
    whenBusy = reporter;
  }

  /**
   * Has the store run a short task between two entries, with its table and its applied index. Call
   * it only after the store has applied an entry. The task is lost if the store has stopped.
   */
  public void withTable(ObjLongConsumer<Table> task) {
    tableTasks.accept(task);
  }

  void runTableTasksBy(Consumer<ObjLongConsumer<Table>> store) {
    tableTasks = store;
  }

  void reportBusy(Runnable toOwnSession) {
    whenBusy.accept(toOwnSession);
  }

  /** Whether the store is in a long run. */
  public boolean isBusy() {
    return busy;
  }

  void setBusy(boolean now) {
    busy = now;
  }

  /** The replica has ended. A long run stops soon, and the store then does nothing more. */
  public void abandon() {
    abandoned = true;
    whenAbandoned.run();
  }

  void onAbandon(Runnable task) {
    whenAbandoned = task;
  }

  /** The store has stopped. This object may outlive it, and must not retain its table. */
  void release() {
    view = null;
    tableTasks = _ -> {};
    whenAbandoned = () -> {};
  }

  boolean isAbandoned() {
    return abandoned;
  }

  /** A budget for the direct reads that an edge does at once. */
  public static LoopBudget directBudget() {
    return new LoopBudget().limitTo(DIRECT_WORK);
  }

  /** Makes the store evict keys while it leads. The argument must be thread-safe. */
  public void evictOn(Evictor.Demand wanted) {
    demand = wanted;
  }

  Evictor.@Nullable Demand demand() {
    return demand;
  }

  /** Makes the replica slow its writes while it leads. Null ends that. */
  public void throttleBy(@Nullable WriteThrottle copier) {
    throttle = copier;
  }

  /** Null without a copier. A retired shard refuses at once, so that its writes are forwarded. */
  public @Nullable WriteThrottle throttle() {
    return lifecycle.isRetired() ? null : throttle;
  }

  /** Must be called before the store starts. */
  public void countLookupsIn(LookupCounter counter) {
    lookups = counter;
  }

  public LookupCounter lookups() {
    return lookups;
  }

  boolean isFull(StateMachine state) {
    LongSupplier max = maxDelta;
    return max != null && state.footprint() > max.getAsLong();
  }

  void askForFlush() {
    whenFull.run();
  }

  void replays(long firstIndex) {
    replaysFrom = firstIndex;
  }

  /** The state has changed, and no answer was sent yet. */
  void changed(StateMachine state, StoreBounds bounds) {
    footprint = state.footprint();
    keptBytes = state.keptBytes();
    lockedBy = state.transactions().lock().map(ShardLock::id).orElse(null); // before the index
    boolean isOpen = state.freeze().at(state.stamp()) == Freeze.State.OPEN;
    lifecycle = state.lifecycle();
    delaysAcks =
        !state.lifecycle().isOpen()
            || (lockedBy != null && state.rules().locksDelayAcks())
            || (!isOpen && state.rules().freezesDelayAcks());
    appliedIndex = state.appliedIndex();
    lastChange = state.lastChange();
    int further = wantedFor;
    if (further > 0) {
      wantedFor = further - 1;
    }
    if (wanted || further > 0) {
      show(state, bounds);
    } else {
      view = null;
    }
    if (mayLackLoads && !state.isUnused()) {
      mayLackLoads = false; // after the view and the lifecycle
    }
  }

  /** The store got a request, perhaps because the published view is outdated. */
  void asked(StateMachine state, StoreBounds bounds) {
    View shown = view;
    if (wanted && (shown == null || shown.appliedIndex < state.appliedIndex())) {
      show(state, bounds);
    }
  }

  private void show(StateMachine state, StoreBounds bounds) {
    wanted = false;
    view = new View(state, bounds);
  }
}
