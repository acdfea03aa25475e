package dev.memdi.coordination;

import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.store.transaction.UncommittedWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The first phase of an {@link ExecBatch}. It alternates between running the requests and locking
 * their keys, until a run has read only locked keys at their current revisions. A batch that
 * touches only its home commits optimistically: it takes no lock, and the commit checks the
 * revisions.
 */
final class BatchPreparation {
  private static final long BYTES_PER_WORD = 16;

  /** How the phase ends. */
  sealed interface End {}

  /** The batch can be committed with these checks at its home. */
  record Prepared(BatchRun run, Map<Key, Long> checks) implements End {}

  /** The batch needs no commit. */
  record Read(ReadCheck check) implements End {}

  /** A shard did not answer, no request is left, or the batch can't be pipelined. */
  record Aborted() implements End {}

  record Fenced(long byEpoch) implements End {}

  private final CoordinatorContext context;
  private final BatchId id;
  private final boolean locksHome;
  private final BatchTime time;
  private final MissedRows missed;
  private final WriteBounds bounds; // of the first request
  private final SortedMap<Integer, BatchShard> shards = new TreeMap<>();
  private final Set<Integer> participants = new TreeSet<>(); // sent a lock, or timed out
  private List<WaitingExec> requests;
  private Consumer<End> whenDone = _ -> {};
  private int lockRounds;
  private boolean isLong; // too costly to rerun, so it waits out a shard's long command
  private boolean hasManyKeys; // too many to handle their locks on the event loop
  private int unanswered;
  private Optional<End> failure = Optional.empty();
  private final List<Key> conflicts = new ArrayList<>();
  private boolean leftLoop;

  /**
   * @param locksHome whether even a batch that touches only its home takes a lock
   */
  BatchPreparation(
      CoordinatorContext context, BatchId id, List<WaitingExec> requests, boolean locksHome) {
    this.context = context;
    this.id = id;
    this.requests = requests;
    this.locksHome = locksHome;
    this.time = new BatchTime(context);
    this.missed = new MissedRows(context.host());
    this.bounds = requests.getFirst().bounds;
  }

  BatchId id() {
    return id;
  }

  /** The requests of the last run. */
  List<WaitingExec> requests() {
    return requests;
  }

  /** The shards that need a release. */
  Set<Integer> participants() {
    return participants;
  }

  /** The keys that other writes have changed between a run and its lock. */
  List<Key> conflicts() {
    return conflicts;
  }

  /** Whether a run started on the event loop, and had to restart on another thread. */
  boolean leftLoop() {
    return leftLoop;
  }

  /** A short run stays on the event loop, since two context switches would cost more. */
  void start(boolean triesLoop, Consumer<End> whenDone) {
    this.whenDone = whenDone;
    if (triesLoop && areShortScripts()) {
      BatchRun run = new BatchRun(context, this::shard, time, room());
      leftLoop = !runsWithinBudget(run, /* onLoop= */ true);
      if (!leftLoop) {
        afterRun(run);
        return;
      }
    }
    run();
  }

  /**
   * Runs once on the writes of the batches in flight. It aborts unless it can commit
   * optimistically, since locks and fetches would not see these writes.
   */
  void startPipelined(UncommittedWrites earlier, boolean triesLoop, Consumer<End> whenDone) {
    boolean onLoop = triesLoop && areShortScripts();

    BatchRun run = new BatchRun(context, this::shard, time, room());
    run.continueFrom(earlier);
    Runnable execute =
        () -> {
          boolean isComplete = runsWithinBudget(run, onLoop);
          leftLoop = onLoop && !isComplete;
          ReadCheck check = isComplete ? asRead(run) : null;
          if (check != null) {
            whenDone.accept(new Read(check));
          } else if (isComplete && !run.isLong() && needsNoLock(run)) {
            whenDone.accept(optimistic(run));
          } else {
            // A refusal may follow from writes that never commit.
            requests.forEach(request -> request.refusal = Optional.empty());
            whenDone.accept(new Aborted());
          }
        };
    context.host().offLoopIf(!onLoop, execute);
  }

  /** Runs short scripts once. Returns null, and leaves no trace, unless they only read. */
  @Nullable ReadCheck tryAsRead() {
    if (!areShortScripts()
        || !requests.stream().allMatch(it -> it.mayBeRead() && it.refusal.isEmpty())) {
      return null;
    }
    BatchRun run = new BatchRun(context, this::shard, time, room());
    boolean isComplete = runsWithinBudget(run, /* onLoop= */ true);
    requests.forEach(request -> request.refusal = Optional.empty());
    return isComplete ? asRead(run) : null;
  }

  private boolean runsWithinBudget(BatchRun run, boolean onLoop) {
    run.limit(onLoop);
    List<WaitingExec> staying = run.lacksDeclaredKeys(requests) ? requests : run.execute(requests);
    if (run.mustDiscard() || run.lacksData()) {
      return false;
    }
    requests = staying;
    return true;
  }

  /** Cancels a run that is suspended for a fetch. Any thread may call it. */
  void abandon() {
    missed.abandon();
  }

  /** Frees the requests and fetched rows of a committed batch, whose releases can take long. */
  void freeData() {
    shards.clear();
    requests = List.of();
  }

  private boolean areShortScripts() {
    long bytes = 0;
    for (WaitingExec request : requests) {
      bytes += request.exec.steps().checks().size() > 1 ? request.bytes : 0; // no budget has these
      for (Step step : request.exec.steps().steps()) {
        if (!(step instanceof Step.Script script) || bytes > CoordinatorLimits.LOOP_BYTES) {
          return false;
        }
        bytes += BYTES_PER_WORD * script.keys().size();
        for (int i = 0; i < script.words().size(); i++) {
          bytes += BYTES_PER_WORD + script.words().get(i).length();
        }
      }
    }
    return bytes <= CoordinatorLimits.LOOP_BYTES;
  }

  private void run() {
    context.host().offLoop(this::runOffLoop);
  }

  /** Sends a shard a keep-alive for its lock. The shard ignores it if the batch has ended. */
  private void renewLock(int shard) {
    var empty = TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), false));
    CoordinatorHost host = context.host();
    host.submit(shard, empty, CoordinatorLimits.LOCK_TIMEOUT, /* waits= */ false, _ -> {});
  }

  private void runOffLoop() {
    BatchRun run = new BatchRun(context, this::shard, time, room());
    if (run.lacksDeclaredKeys(requests)) {
      fetchAndRerun();
    } else {
      missed.begin(() -> requests = run.execute(requests), requests.size());
      advance(run);
    }
  }

  private void advance(BatchRun run) {
    boolean ended = missed.advance();
    isLong |= run.isLong();
    if (!ended) {
      long pausedAt = context.host().nanos();
      Runnable resume =
          () -> {
            run.waited(context.host().nanos() - pausedAt);
            advance(run);
          };
      load(() -> context.host().offLoop(resume));
    } else if (missed.isAbandoned()) {
      return; // the run may be incomplete
    } else if (shards.values().stream().anyMatch(BatchShard::lacksData)) {
      fetchAndRerun();
    } else if (run.mustDiscard()) {
      runOffLoop();
    } else {
      afterRun(run);
    }
  }

  private void afterRun(BatchRun run) {
    ReadCheck check = requests.isEmpty() ? null : asRead(run);
    if (requests.isEmpty()) {
      whenDone.accept(new Aborted());
    } else if (check != null) {
      whenDone.accept(new Read(check));
    } else if (needsNoLock(run)) {
      whenDone.accept(optimistic(run));
    } else {
      lockOrEnd(run);
    }
  }

  private @Nullable ReadCheck asRead(BatchRun run) {
    return run.executor().hasNoEffect() && participants.isEmpty()
        ? ReadCheck.of(context, requests, run, shard(context.home()).view())
        : null;
  }

  private boolean needsNoLock(BatchRun run) {
    return participants.isEmpty()
        && !locksHome
        && !isLong // a rejected commit would cost two more runs, and a lock at most one
        && !run.table().wasListed()
        && time.lag(run.table(), context.home()) == 0
        && Set.of(context.home()).containsAll(run.table().revisions().keySet());
  }

  private Prepared optimistic(BatchRun run) {
    return new Prepared(run, run.table().revisions().getOrDefault(context.home(), Map.of()));
  }

  private BatchShard shard(int number) {
    return shards.computeIfAbsent(number, _ -> new BatchShard(number, context, missed, bounds));
  }

  /** A script may exceed the quota, so a full heap or disk of any shard takes precedence. */
  private WriteBounds.Room room() {
    WriteBounds.Room room = WriteBounds.Room.FREE;
    for (BatchShard shard : shards.values()) {
      if (shard.room() == WriteBounds.Room.OVER_QUOTA) {
        room = shard.room();
      } else if (shard.room() != WriteBounds.Room.FREE) {
        return shard.room();
      }
    }
    return room;
  }

  private void fetchAndRerun() {
    missed.restarted();
    load(this::run);
  }

  private void load(Runnable then) {
    List<BatchShard> lacking = shards.values().stream().filter(BatchShard::lacksData).toList();
    unanswered = lacking.size();
    ShardMessenger messenger = context.messenger();
    for (BatchShard shard : lacking) {
      Consumer<Boolean> whenLoaded =
          answered -> {
            if (!answered) {
              noAnswerFrom(shard.number);
            }
            countDown(then);
          };
      shard.load(messenger.adaptTimeout(timeout()), isLong, messenger.unlessCancelled(whenLoaded));
    }
  }

  /** Locks the remaining keys of a run that is valid under the locks so far, or ends the phase. */
  private void lockOrEnd(BatchRun run) {
    boolean whole = run.table().wasListed() || lockRounds + 1 >= CoordinatorLimits.LAST_LOCK_ROUND;
    SortedMap<Integer, CommitMessage.Lock> locks = new TreeMap<>();
    run.table()
        .revisions()
        .forEach((number, keys) -> {
          List<Key> unlocked = shard(number).unlocked(keys.keySet());
          if (!shard(number).isWhole() && (run.table().wasListed() || !unlocked.isEmpty())) {
            locks.put(number, new CommitMessage.Lock(id, unlocked, whole));
          }
        });
    if (locks.isEmpty() || (lockRounds > 0 && !context.rules().locksNewKeys())) {
      endWhenExpired(run);
      return;
    }
    for (int number = 0; whole && number < context.shards(); number++) {
      if (context.mayUse(number)
          && !context.messenger().unresponsive().contains(number)
          && !shard(number).isWhole()) {
        locks.putIfAbsent(number, new CommitMessage.Lock(id, List.of(), true));
      }
    }
    lockRounds++;
    unanswered = locks.size();
    hasManyKeys =
        run.table().revisions().values().stream().mapToInt(Map::size).sum()
            > CoordinatorLimits.LOOP_KEYS;
    isLong |= hasManyKeys;
    locks.forEach((number, lock) -> lock(shard(number), lock, () -> validate(run)));
  }

  /**
   * Ends the phase when each shard's clock has passed the deadlines of the keys that the run
   * treated as expired. An empty lock reads that clock through the shard's log.
   */
  private void endWhenExpired(BatchRun run) {
    SortedMap<Integer, Long> lagging = time.lagging(run.table());
    if (lagging.isEmpty()) {
      whenDone.accept(new Prepared(run, Map.of()));
      return;
    }
    unanswered = lagging.size();
    var empty = new CommitMessage.Lock(id, List.of(), false);
    lagging.forEach((number, lag) -> {
      Runnable ask = () -> lock(shard(number), empty, () -> endWhenExpired(run));
      if (lag == 0) {
        ask.run();
      } else {
        context.messenger().later(Duration.ofMillis(lag), ask);
      }
    });
  }

  private void lock(BatchShard shard, CommitMessage.Lock lock, Runnable whenAllReplied) {
    if (participants.add(shard.number)) {
      List<Integer> locked = List.copyOf(participants);
      context.host().keepAlive(() -> locked.forEach(this::renewLock));
    }
    long sentAt = context.host().millis();
    Consumer<Optional<CommitReply>> whenReplied =
        reply -> {
          switch (reply.orElse(null)) {
            case CommitReply.Locked locked -> {
              shard.locked(lock, locked);
              boolean addsKeys = lock.whole() || !lock.keys().isEmpty();
              time.locked(shard.number, locked.shardTime(), sentAt, addsKeys);
            }
            case CommitReply.Fenced(long epoch) -> failure = Optional.of(new Fenced(epoch));
            case null, default -> noAnswerFrom(shard.number);
          }
          countDown(whenAllReplied);
        };
    ShardMessenger messenger = context.messenger();
    messenger.sendOnce(
        shard.number,
        TransactionCodec.operation(lock),
        timeout(),
        isLong,
        reply -> context.host().offLoopIf(hasManyKeys, () -> whenReplied.accept(reply)));
  }

  private void validate(BatchRun run) {
    boolean valid = run.room() == room() && time.holds(run);
    for (Map.Entry<Integer, Map<Key, Long>> read : run.table().revisions().entrySet()) {
      BatchShard shard = shard(read.getKey());
      if (context.rules().runsAgainAfterChange()
          && conflicts.addAll(shard.differences(read.getValue()))) {
        valid = false;
      }
      valid &= !run.table().wasListed() || run.sawWhole(shard.number);
    }
    if (valid) {
      lockOrEnd(run);
    } else {
      context.host().count(CoordinatorEvent.RERUN, 1);
      run();
    }
  }

  private Duration timeout() {
    return isLong ? CoordinatorLimits.LONG_TIMEOUT : CoordinatorLimits.LOCK_TIMEOUT;
  }

  private void noAnswerFrom(int shard) {
    participants.add(shard);
    context.messenger().unresponsive().add(shard);
    failure = failure.or(() -> Optional.of(new Aborted()));
  }

  private void countDown(Runnable next) {
    if (--unanswered == 0) {
      failure.ifPresentOrElse(whenDone, next);
    }
  }
}
