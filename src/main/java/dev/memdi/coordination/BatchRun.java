package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.api.feature.Feature;
import dev.memdi.store.BatchExecutor;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.store.transaction.PendingRevisions;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.ShardQuestion;
import dev.memdi.store.transaction.UncommittedWrites;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** One speculative execution of a batch on snapshots of the shards, with its reads and writes. */
final class BatchRun implements MergedTable.Shards {
  /** The size of an answer in a commit, besides its result. */
  private static final int ANSWER_BYTES = 64;

  /** A leader holds a logged answer six times, so a larger one counts like a value. */
  private static final long MAX_UNCOUNTED_ANSWER = 8 << 20;

  private final CoordinatorContext context;
  private final IntFunction<BatchShard> shards;
  private final BatchTime time;
  private final long startMillis;
  private final MergedTable table;
  private final BatchExecutor executor;
  private final Map<Integer, Table> snapshots = new HashMap<>();
  private final List<BatchShard> fetching = new ArrayList<>(); // shards not read from the heap
  private final @Nullable Long[] times; // by shard
  private final Set<Integer> wholeShards = new HashSet<>(); // locked before their snapshot
  private final Set<Integer> declared = new HashSet<>(); // shards of the declared keys
  private final List<BatchAnswer> answers = new ArrayList<>();
  private final List<WaitingExec> answered = new ArrayList<>();
  private final WriteBounds.Room room;
  private Optional<Integer> unusable = Optional.empty(); // a shard that the request can't use
  private final List<BatchAnswer> unlogged = new ArrayList<>();
  private WriteBounds bounds = WriteBounds.WIDEST; // of the current request
  private boolean allowsLargeData;
  private long sentAtStart; // of the current request
  private long heapAtStart;
  private Optional<Refusal> stoppedBy = Optional.empty(); // outlives the request's rollback
  private long answerBytes;
  private long waitedNanos;
  private OptionalLong moment = OptionalLong.empty();
  private boolean mustDiscard;
  private boolean isBounded;
  private long maxSteps = Long.MAX_VALUE;
  private @Nullable UncommittedWrites uncommitted;

  BatchRun(
      CoordinatorContext context,
      IntFunction<BatchShard> shards,
      BatchTime time,
      WriteBounds.Room room) {
    this.time = time;
    this.times = new Long[context.shards()];
    this.context = context;
    this.shards = shards;
    this.room = room;
    this.startMillis = context.host().millis();
    this.table = new MergedTable(this);
    this.executor = new BatchExecutor(table, context.scripts(), this::mustStop);
    executor.timer().runBy(() -> context.host().nanos() - waitedNanos);
  }

  /**
   * Runs requests in order until the batch is large or has taken long.
   *
   * @return the requests that stay in the batch
   */
  List<WaitingExec> execute(List<WaitingExec> requests) {
    for (WaitingExec request : requests) {
      if ((isBounded && mustDiscard)
          || (!answered.isEmpty() && isFull(startMillis - requests.getFirst().arrivedMillis))) {
        break;
      }
      if (request.refusal.isPresent()) {
        add(request, new Outcome.Refused(request.refusal.get()));
      } else {
        execute(request);
      }
    }
    var home = context.host().replica(context.home());
    home.ifPresent(replica -> executor.counts().add(table.counting(replica.lookups())));
    return answered;
  }

  /** Restricts the run to the home and to a budget of work. It is discarded if it needs more. */
  void limit(boolean onLoop) {
    isBounded = true;
    maxSteps = onLoop ? CoordinatorLimits.LOOP_STEPS : CoordinatorLimits.PIPELINED_STEPS;
    executor.limitTo(maxSteps, onLoop);
    if (onLoop) {
      executor.timer().runBy(null);
    }
  }

  /** The run was suspended for a fetch. The slow log must not take that for its execution. */
  void waited(long nanos) {
    waitedNanos += nanos;
  }

  /** Makes the run continue from the writes of the batches in flight. */
  void continueFrom(UncommittedWrites writes) {
    uncommitted = writes;
  }

  @Override
  public @Nullable UncommittedWrites uncommitted() {
    return uncommitted;
  }

  /** Whether it has read only this node's heap, so that a later run can use its collections. */
  boolean isInHeap() {
    return fetching.isEmpty();
  }

  /** Whether declared keys must be fetched. Checking before {@link #execute} saves a rerun. */
  boolean lacksDeclaredKeys(List<WaitingExec> requests) {
    for (WaitingExec request : requests) {
      if (declared.size() == context.shards() && isInHeap()) {
        break; // further keys can add nothing
      }
      for (Key key : request.refusal.isEmpty() ? request.exec.keys() : List.<Key>of()) {
        int shard = table.shardOf(key);
        declared.add(shard);
        Table copy = copy(shard);
        if (copy != null
            && !(copy instanceof MemoryTable)
            && !shards.apply(shard).hasOverflowed()) {
          var _ = copy.get(key);
        }
      }
    }
    return lacksData();
  }

  private boolean isFull(long waitedMillis) {
    return bytes() > context.limits().batchBytes()
        || !unlogged.isEmpty()
        || executor.totalSteps() > maxSteps / 2
        || heapBytes() > context.limits().memoryBytes(bounds) / 4
        || context.host().millis() - startMillis > CoordinatorLimits.runMillis(waitedMillis);
  }

  private void execute(WaitingExec request) {
    unusable = Optional.empty();
    stoppedBy = Optional.empty();
    bounds = request.bounds;
    allowsLargeData |= bounds.allowsLargeData();
    sentAtStart = sentBytes();
    heapAtStart = heapBytes();
    if (!request.hasScript() && !request.onlyReads()) {
      executor.nextMayNeedReservation(request.bytes);
    }
    if (request.mustNotWrite) {
      executor.nextMustNotWrite(request::scriptMayWrite);
    }
    Outcome outcome = executor.execute(request.exec.steps(), currentBounds(), request.allowance);
    List<Answers.SlowStep> slow = executor.timer().take(request.id.sequence());
    if (!slow.isEmpty()) {
      context.host().reportSlow(request.replyTo, slow);
    }
    long size = SizeEstimate.of(outcome);
    // A retry can run a read again, so its large answer need not be logged.
    boolean logs =
        size <= context.limits().batchBytes()
            || !request.onlyReads()
            || (request.exec.needsRevisions() && PendingRevisions.areIn(outcome));
    if (request.refusal.isPresent() // a script may write while writes are paused
        || (isBounded && (unusable.isPresent() || outcome instanceof Outcome.Refused))) {
      mustDiscard = true;
      return;
    }
    if (unusable.isPresent() && context.mayUse(unusable.get())) {
      request.awaited = unusable;
      mustDiscard = true;
      return;
    }
    if (unusable.isPresent() && !lacksData()) { // missing rows may have misled it
      request.refusal = Optional.of(new Refusal.CrossShard());
    } else if (!lacksData()) {
      request.refusal = stoppedBy.or(() -> excess(logs ? size : 0));
    }
    mustDiscard |= request.refusal.isPresent();
    if (logs) {
      add(request, outcome);
    } else {
      answered.add(request);
      unlogged.add(request.answer(outcome, false));
    }
  }

  /** Refreshes the bounds set on arrival, since earlier batches may have used up free memory. */
  private WriteBounds currentBounds() {
    WriteBounds current = room == WriteBounds.Room.FREE ? bounds : bounds.with(room);
    return current.allowsLargeData() && context.host().hasLittleCapacity()
        ? new WriteBounds(
            current.value(),
            current.operation(),
            current.memory(),
            current.room(),
            /* nearlyFull= */ true)
        : current;
  }

  private boolean mustStop() {
    stoppedBy = stoppedBy.isEmpty() ? excess(0) : stoppedBy;
    // A run that lists keys is valid only with all shards locked whole, so stop early otherwise.
    boolean lacksLocks = table.wasListed() && wholeShards.size() < snapshots.size();
    return unusable.isPresent() || stoppedBy.isPresent() || lacksLocks;
  }

  private Optional<Refusal> excess(long answerSize) {
    long sent = sentBytes() - sentAtStart + answerSize;
    long limit = context.limits().requestBytes(bounds);
    if (sent > limit) {
      return Optional.of(
          new Refusal.TooLarge("what the transaction reads and writes", sent, limit));
    }
    if (answerSize > MAX_UNCOUNTED_ANSWER) {
      int copies = MessageCopies.bySize(answerSize, /* oversized= */ false, /* contended= */ true);
      Optional<Refusal> refusal =
          MessageCopies.refusal(bounds, answerSize, context.host().freeBytes(), copies);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    long heap = heapBytes() - heapAtStart;
    long memory = context.limits().memoryBytes(bounds);
    return heap > memory
        ? Optional.of(RefusalKind.LARGE_MEMORY.tooLarge(heap, memory))
        : Optional.empty();
  }

  /** The commit's size so far, without compressed elements: only encoding reveals their size. */
  private long sentBytes() {
    return table.bytes() - (allowsLargeData ? table.elementBytes() : 0);
  }

  private long heapBytes() {
    long bytes = table.bytes();
    for (BatchShard shard : fetching) {
      bytes += shard.fetchedValueBytes();
    }
    return bytes;
  }

  private void add(WaitingExec request, Outcome outcome) {
    boolean provisional = request.exec.needsRevisions() && request.refusal.isEmpty();
    answered.add(request);
    answers.add(
        request.answer(
            provisional
                ? PendingRevisions.byShard(outcome, request.exec.steps(), table::shardOf)
                : outcome,
            provisional));
    answerBytes += ANSWER_BYTES + SizeEstimate.of(outcome);
  }

  @Override
  public int count() {
    return context.shards();
  }

  @Override
  public @Nullable Table copy(int shard) {
    if (!context.mayUse(shard)
        || (isBounded && shard != context.home())
        || context.messenger().unresponsive().contains(shard)) {
      unusable = Optional.of(shard);
      return null;
    }
    Table copy = snapshots.get(shard);
    if (copy == null) {
      copy = shards.apply(shard).copy();
      snapshots.put(shard, copy);
      if (!(copy instanceof MemoryTable)) {
        fetching.add(shards.apply(shard));
      }
      if (shards.apply(shard).isWhole()) {
        wholeShards.add(shard);
      }
    }
    return copy;
  }

  @Override
  public long shardTime(int shard) {
    Long known = times[shard];
    if (known == null) {
      loadSkewOf(shard);
      known = moment() + context.clocks().skewOf(shard);
      times[shard] = known;
    }
    return known;
  }

  /** The time of the run, by the home's clock. */
  long moment() {
    if (moment.isEmpty()) {
      declared.forEach(this::loadSkewOf);
      time.lockedShards().forEach(this::loadSkewOf);
      moment = OptionalLong.of(time.moment(declared));
    }
    return moment.getAsLong();
  }

  /** Needs no lock, since only this coordinator writes the key. */
  private void loadSkewOf(int shard) {
    if (shard != context.home() && context.mayUse(shard) && !context.clocks().isLoaded()) {
      Table home = copy(context.home());
      StoredValue skews = home == null ? null : home.get(ShardClocks.SKEWS);
      if (home != null && !shards.apply(context.home()).lacksData()) {
        context.clocks().load(skews);
      }
    }
  }

  @Override
  public long epochMicros() {
    return time.epochMicros;
  }

  @Override
  public CommitRules rules() {
    return context.rules();
  }

  @Override
  public boolean allowsLargeData() {
    return allowsLargeData;
  }

  /** Whether a rerun would be costly. */
  boolean isLong() {
    return bytes() > context.limits().batchBytes()
        || context.host().millis() - startMillis > CoordinatorLimits.MAX_RUN_WITH_BACKLOG_MILLIS;
  }

  /** An upper bound for the size of its commit. */
  long bytes() {
    return table.bytes() + answerBytes;
  }

  /** Like {@link #bytes}, with an upper bound for the messages that wait for its commit. */
  long bytesInFlight() {
    return bytes() + (executor.afterCommit().isEmpty() ? 0 : executor.totalSteps());
  }

  WriteBounds.Room room() {
    return room;
  }

  @Override
  public ShardQuestion.Answer ask(int shard, ShardQuestion question) {
    return copy(shard) == null
        ? ShardQuestion.Answer.NONE
        : shards.apply(shard).answers.to(question);
  }

  @Override
  public boolean lacksData() {
    for (int shard : snapshots.keySet()) {
      if (shards.apply(shard).lacksData()) {
        return true;
      }
    }
    return false;
  }

  /** Whether the run lacked a revision, or has changes of a deferred or refused request. */
  boolean mustDiscard() {
    return mustDiscard || table.lacksRevision();
  }

  /** Whether the shard was locked whole before the run took its snapshot. */
  boolean sawWhole(int shard) {
    return wholeShards.contains(shard);
  }

  MergedTable table() {
    return table;
  }

  BatchExecutor executor() {
    return executor;
  }

  List<BatchAnswer> answers() {
    return answers;
  }

  /** The large answers to reads, which the commit omits. */
  List<BatchAnswer> unloggedAnswers() {
    return unlogged;
  }

  /** The changes by shard. Call it only once. */
  SortedMap<Integer, List<ShardEffects.KeyWrite>> writes(CommitSize size) {
    SortedMap<Integer, List<ShardEffects.KeyWrite>> writes = executor.writes(size::add);
    Optional<StoredValue> skews = context.clocks().unsaved();
    if (skews.isPresent()) {
      var write = ShardEffects.KeyWrite.hidden(skews.get());
      writes.computeIfAbsent(context.home(), _ -> new ArrayList<>()).add(write);
      executor.counts().add(context.clocks()::saved);
    }
    return writes;
  }

  /** Encodes the effects for each given shard. The caller must include every changed shard. */
  SortedMap<Integer, Bytes> effects(
      Collection<Integer> of, Map<Integer, List<ShardEffects.KeyWrite>> writes) {
    SortedMap<Integer, Bytes> effects = new TreeMap<>();
    for (int shard : of) {
      List<ShardEffects.KeyWrite> own = writes.getOrDefault(shard, List.of());
      var changes = new ShardEffects(shardTime(shard), own, Optional.empty(), table.flushed());
      boolean carriesUses = Feature.KEY_USES.isIn(context.scripts().level());
      effects.put(shard, changes.with(carriesUses ? table.furtherUses(shard) : Map.of()).toBytes());
    }
    return effects;
  }
}
