package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.KeyDraw;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.command.registry.FrozenOperations;
import dev.memdi.engine.EngineException;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.store.transaction.ShardQuestion;
import dev.memdi.table.Table;
import dev.memdi.table.layered.LayeredTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Answers the reads of a store, and keeps those that wait for a lock or a stamp. It returns its
 * work as tasks for {@link LongRuns}.
 */
final class ReadExecutor {
  private static final Assurance LINEARIZABLE = new Assurance.Linearizable();
  private static final Outcome QUEUE_FULL =
      new Outcome.Refused(new Refusal.Busy("the queue of waiting reads"));

  /** The view of each scan keeps removed keys alive. Further scans wait for a view. */
  private static final int MAX_SCANS = 4;

  /** Counts read this many expired keys in one turn of the store. */
  private static final int COUNTED_AT_ONCE = 4096;

  /** A resharding treats a search like this read, and not like other fetches. */
  private static final Operation.Read LIKE_SEARCH = new Operation.Count(Bytes.EMPTY);

  /** A linearizable read that waits until the log has ended a lock or reached a deadline. */
  private record Waiting(
      ActorRef<Answers> replyTo, NumberedRead read, long shardTime, long arrivedNanos) {}

  private final StateMachine state;
  private final StoreRules rules;
  private final StoreBounds bounds;
  private final AnswerBatcher replies;
  private final ExpiryScheduler expiry;
  private final SearchReads searches;
  private final Clock clock;
  private final Table table;
  private final LongRuns longRuns;
  private final Map<NeedlessReads.ReadId, Table.View> scans = new LinkedHashMap<>();
  private final Map<NeedlessReads.ReadId, Supplier<Runnable>> postponed = new LinkedHashMap<>();
  private final NeedlessReads needless = new NeedlessReads();
  private List<Waiting> waiting = new ArrayList<>();
  private boolean resumes; // whether the postponed reads have a turn ahead
  private long sentAt; // when a long run last sent answers before its end
  private long latest = Long.MIN_VALUE; // the latest shard time that a read waits for

  ReadExecutor(
      StateMachine state,
      StoreBounds bounds,
      AnswerBatcher replies,
      ExpiryScheduler expiry,
      SearchReads searches,
      Clock clock,
      Table table,
      LongRuns longRuns) {
    this.state = state;
    this.rules = state.rules();
    this.bounds = bounds;
    this.replies = replies;
    this.expiry = expiry;
    this.searches = searches;
    this.clock = clock;
    this.table = table;
    this.longRuns = longRuns;
    this.sentAt = clock.nanos();
  }

  Runnable read(Store.Read read) {
    long now = read.shardTime();
    boolean late = takeTurn(read.arrivedNanos());
    return new InTurn<>(
        read.reads(),
        one -> {
          if (isNeedless(read.replyTo(), one) || refuses(read.replyTo(), one, now)) {
            return;
          }
          if (!isLocked(one.read())
              && (!rules.readsWaitForStamp() || !touchesDue(one.read(), now))) {
            execute(read.replyTo(), one, now, LINEARIZABLE, read.arrivedNanos(), late);
          } else if (expiry.leads() && waiting.size() < bounds.waitingReads()) {
            await(new Waiting(read.replyTo(), one, now, read.arrivedNanos()));
          } else if (expiry.leads()) {
            replies.add(read.replyTo(), one.sequence(), QUEUE_FULL);
          }
        });
  }

  Runnable readLocal(Store.ReadLocal read) {
    Assurance stale = new Assurance.Stale(read.staleness());
    boolean late = takeTurn(read.arrivedNanos());
    return new InTurn<>(
        read.reads(),
        one -> {
          if (!isNeedless(read.replyTo(), one)
              && !state.resharding().awaitsOpening(asPlain(one)) // its session retries it
              && !refuses(read.replyTo(), one, read.shardTime())) {
            execute(read.replyTo(), one, read.shardTime(), stale, read.arrivedNanos(), late);
          }
        });
  }

  private boolean isNeedless(ActorRef<Answers> replyTo, NumberedRead one) {
    return searches.isRunning(replyTo, one)
        || (hasScans() && isUnderWay(NeedlessReads.ReadId.of(replyTo, one)))
        || needless.contains(replyTo, one)
        || replies.ignores(replyTo, one);
  }

  private boolean isUnderWay(NeedlessReads.ReadId id) {
    return scans.containsKey(id) || postponed.containsKey(id);
  }

  private boolean isLocked(Operation.Read read) {
    return IndexCodec.isRequest(read) ? searches.isLocked(read) : state.isLocked(read);
  }

  private boolean touchesDue(Operation.Read read, long shardTime) {
    return IndexCodec.isRequest(read)
        ? searches.touchesDue(read, shardTime)
        : state.touchesDue(read, shardTime);
  }

  private static Operation.Read asPlain(NumberedRead one) {
    return IndexCodec.isRequest(one.read()) ? LIKE_SEARCH : one.read();
  }

  /** Answers a read that a retirement, a freeze or a pause stops. Returns whether it is one. */
  private boolean refuses(ActorRef<Answers> replyTo, NumberedRead one, long shardTime) {
    if (state.resharding().refuses(asPlain(one))) {
      replies.add(replyTo, one.sequence(), state.resharding().refusal());
      return true;
    }
    Freeze.State present = state.freeze().at(shardTime);
    boolean stops = FrozenOperations.stops(present, one.read());
    if (stops) {
      replies.add(replyTo, one.sequence(), new Outcome.Refused(present.refusal()));
    }
    return stops;
  }

  /** Returns whether reads that arrived at that time have waited long. */
  private boolean takeTurn(long arrivedNanos) {
    needless.turnOf(arrivedNanos);
    return clock.nanos() - arrivedNanos > NeedlessReads.SLOW_NANOS;
  }

  /** These reads wait behind a long run, which may use this object at the same time. */
  void queued(ActorRef<Answers> replyTo, List<NumberedRead> reads) {
    needless.queued(replyTo, reads);
  }

  boolean haveToWait() {
    return !waiting.isEmpty();
  }

  /** The state has changed: answers the reads that need not wait any more. */
  Runnable review() {
    return new InTurn<>(
        takeWaiting(),
        one -> {
          if (isLocked(one.read.read()) || touchesDue(one.read.read(), one.shardTime)) {
            await(one);
          } else {
            answer(one);
          }
        });
  }

  /** Handles reads in their order. After an interruption, it continues with the same read. */
  private final class InTurn<T> implements Runnable {
    private final List<T> reads;
    private final Consumer<T> handler;
    private int next;

    InTurn(List<T> reads, Consumer<T> handler) {
      this.reads = reads;
      this.handler = handler;
    }

    @Override
    public void run() {
      for (; next < reads.size(); next++) {
        handler.accept(reads.get(next));
      }
      replies.send();
    }
  }

  /** Those whose reads wait. */
  Stream<ActorRef<Answers>> requesters() {
    return waiting.stream().map(Waiting::replyTo);
  }

  /** Requests an entry with the time for which reads wait. */
  void hurry() {
    if (latest != Long.MIN_VALUE) {
      expiry.hurry(latest);
    }
  }

  /** The leadership has ended, so the reads that wait get no answer. */
  void drop() {
    List<Waiting> dropped = takeWaiting();
    if (!rules.dropsReadsWithLeadership()) {
      dropped.forEach(this::answer);
      replies.send();
    }
  }

  private void await(Waiting read) {
    waiting.add(read);
    if (!isLocked(read.read.read())) {
      latest = Math.max(latest, read.shardTime);
    }
  }

  private List<Waiting> takeWaiting() {
    List<Waiting> taken = waiting;
    waiting = new ArrayList<>();
    latest = Long.MIN_VALUE;
    return taken;
  }

  private void answer(Waiting one) {
    if (!isNeedless(one.replyTo, one.read) && !refuses(one.replyTo, one.read, one.shardTime)) {
      execute(one.replyTo, one.read, one.shardTime, LINEARIZABLE, one.arrivedNanos, true);
    }
  }

  /**
   * A read that was neither late nor long can't have a duplicate, unless it has waited for a disk.
   */
  private void answer(
      ActorRef<Answers> replyTo, NumberedRead one, Outcome outcome, long arrived, boolean late) {
    replies.add(replyTo, one.sequence(), outcome);
    if ((late || table instanceof LayeredTable || !state.budget().isOnLoop())
        && rules.dropsCopiesOfReads()) {
      long now = clock.nanos();
      if (now - arrived > NeedlessReads.SLOW_NANOS) {
        needless.answered(replyTo, one, outcome, now);
      }
      if (now - sentAt > NeedlessReads.SLOW_NANOS && !state.budget().isOnLoop()) {
        sentAt = now;
        replies.send(); // the next read may be long too
      }
    }
  }

  private void execute(
      ActorRef<Answers> replyTo,
      NumberedRead one,
      long at,
      Assurance assurance,
      long arrived,
      boolean late) {
    if (IndexCodec.isRequest(one.read())) {
      searches.start(
          replyTo,
          one,
          arrived,
          result -> {
            answer(replyTo, one, Outcome.of(result, assurance), arrived, true);
            replies.send();
          });
    } else if ((one.read() instanceof Operation.Scan || one.read() instanceof Operation.Names)
        && table.hasBacklog(Math.max(at, state.stamp()))) {
      scan(replyTo, one, at, assurance, arrived);
    } else if (countsDatabase(one.read()) && !prepareCount(Math.max(at, state.stamp()))) {
      postpone(replyTo, one, at, assurance, arrived);
      askForTurn();
    } else {
      StepTimer timer = state.budget().timer;
      timer.start();
      Outcome outcome = outcome(one, at, assurance);
      timer.lap(0); // of a read without parts
      replies.reportSlow(replyTo, timer.take(one.sequence()));
      answer(replyTo, one, outcome, arrived, late);
    }
  }

  private static boolean countsDatabase(Operation.Read read) {
    return switch (read) {
      case Operation.Count(Bytes prefix) ->
          prefix.equals(Database.prefix(Database.of(new Key(prefix))));
      case Operation.ReadEach(List<Operation.Read> reads) ->
          !reads.isEmpty() && countsDatabase(reads.getFirst());
      case Operation.Fetch(Bytes query) -> ShardQuestion.isIn(query) && !KeyDraw.isIn(read);
      default -> false;
    };
  }

  /** All counts share one step in each turn. */
  private boolean prepareCount(long due) {
    return !table.hasBacklog(due) || table.prepareCount(due, resumes ? 0 : COUNTED_AT_ONCE);
  }

  /** The read will begin again, since a lock or a freeze may have come by then. */
  private void postpone(
      ActorRef<Answers> replyTo, NumberedRead one, long at, Assurance assurance, long arrived) {
    if (postponed.size() >= bounds.waitingReads()) {
      replies.add(replyTo, one.sequence(), QUEUE_FULL);
      return;
    }
    postponed.put(
        NeedlessReads.ReadId.of(replyTo, one),
        () ->
            assurance instanceof Assurance.Stale(var staleness)
                ? readLocal(new Store.ReadLocal(replyTo, List.of(one), at, staleness, arrived))
                : read(new Store.Read(replyTo, List.of(one), at, arrived)));
  }

  private void askForTurn() {
    if (!resumes && !postponed.isEmpty()) {
      resumes = true;
      longRuns.resumeReads();
    }
  }

  Runnable resume() {
    List<Runnable> reads = postponed.values().stream().map(Supplier::get).toList();
    postponed.clear();
    resumes = false;
    return new InTurn<>(reads, Runnable::run);
  }

  /** A page can't end among expired keys. So a long scan uses a view, and the store goes on. */
  private void scan(
      ActorRef<Answers> replyTo, NumberedRead one, long at, Assurance assurance, long arrived) {
    try {
      if (state.budget().isOnLoop()) {
        answer(replyTo, one, outcome(one, at, assurance), arrived, true);
        return;
      }
    } catch (LoopBudget.Exceeded e) {
      // It starts again below.
    }
    if (scans.size() >= MAX_SCANS) {
      postpone(replyTo, one, at, assurance, arrived);
      return;
    }
    long due = Math.max(at, state.stamp());
    Table.View view = table.view(state.appliedIndex());
    scans.put(NeedlessReads.ReadId.of(replyTo, one), view);
    longRuns.scan(budget -> {
      Runnable end =
          () -> {
            scans.remove(NeedlessReads.ReadId.of(replyTo, one));
            view.release();
            askForTurn();
          };
      Result page;
      try {
        page =
            TableReader.scan(
                one.read(), view.keys(), view.elements(), at, due, bounds.pageBytes(), budget);
      } catch (EngineException e) {
        if (e.isDamage()) {
          throw e;
        }
        return end; // An installed snapshot closes the view. The edge retries.
      }
      Result result = Allowance.bound(page, Allowance.of(one.sequence()));
      return () -> {
        end.run();
        answer(replyTo, one, Outcome.of(result, assurance), arrived, true);
        replies.send();
      };
    });
  }

  boolean hasScans() {
    return !scans.isEmpty() || !postponed.isEmpty();
  }

  /** Keeps the patient requests among the scans and postponed reads from timing out. */
  void reportScans() {
    replies.reportLock(
        Stream.concat(scans.keySet().stream(), postponed.keySet().stream()).map(id -> id.edge()));
  }

  /** The store has stopped, and its children before it. */
  void stopped() {
    scans.values().forEach(Table.View::release);
  }

  private Outcome outcome(NumberedRead one, long at, Assurance assurance) {
    if (one.control() instanceof ControlRequest.QueryFreeze) {
      return new Outcome.Done(state.freeze().answer(at), assurance);
    }
    long allowed = Allowance.of(one.sequence());
    state.limitMemory(bounds.commandMemory().getAsLong()); // a resharding's loan lowers it
    return Outcome.of(
        state.read(one.read(), at, bounds.pageBytes(), bounds.answerBytes(), allowed), assurance);
  }
}
