package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.store.search.IndexHandle;
import dev.memdi.store.search.PendingSearch;
import dev.memdi.table.Table;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Decides when a read of a search index may run, and tracks it while an indexer works on it. */
final class SearchReads {
  private static final int MAX_RUNNING = 16_384;

  /** How often {@link #timeOut} is due. An indexer has as long to report a timeout itself. */
  static final Duration TICK = Duration.ofMillis(250);

  /** A search that an indexer has. {@code answer} is null once it has timed out. */
  private static final class Running {
    final IndexHandle index;
    final PendingSearch search;
    @Nullable Consumer<Result> answer;

    Running(IndexHandle index, PendingSearch search, Consumer<Result> answer) {
      this.index = index;
      this.search = search;
      this.answer = answer;
    }

    void end(@Nullable Result result) {
      Consumer<Result> once = answer;
      answer = null;
      if (once != null && result != null) {
        once.accept(result);
      }
    }
  }

  private final StateMachine state;
  private final Table table;
  private final IndexFeed feed;
  private final StoreBounds bounds;
  private final Executor store;

  /** A session retries a slow search, which must run only once. */
  private final Map<NeedlessReads.ReadId, Running> running = new LinkedHashMap<>();

  SearchReads(StateMachine state, Table table, IndexFeed feed, StoreBounds bounds, Executor store) {
    this.state = state;
    this.table = table;
    this.feed = feed;
    this.bounds = bounds;
    this.store = store;
  }

  /** Whether it waits for a lock on the definitions or its prefixes, or for the shard to open. */
  boolean isLocked(Operation.Read search) {
    return isLocked(StoredIndex.PREFIX)
        || (state.rules().searchWaitsForLock()
            && prefixes(search).stream().anyMatch(this::isLocked));
  }

  private boolean isLocked(Bytes prefix) {
    return state.isLocked(new Operation.Count(prefix));
  }

  /** Whether a deadline under its prefixes may have passed that no stamp has reached yet. */
  boolean touchesDue(Operation.Read search, long shardTime) {
    return state.nextDeadline() <= shardTime
        && state.stamp() < shardTime
        && state.rules().searchWaitsForDueKeys()
        && table.mayHaveDue(prefixes(search), shardTime);
  }

  private List<Bytes> prefixes(Operation.Read search) {
    IndexHandle index = feed.find(IndexCodec.indexOf((Operation.Fetch) search));
    return index == null ? List.of() : index.prefixes();
  }

  boolean isRunning(ActorRef<Answers> edge, NumberedRead read) {
    return IndexCodec.isRequest(read.read())
        && running.containsKey(NeedlessReads.ReadId.of(edge, read));
  }

  /**
   * Starts a search of the present state or a later one. The store calls {@code answer}, unless the
   * index is closed first: the session's retry then finds out what has replaced it.
   */
  void start(
      ActorRef<Answers> edge, NumberedRead read, long arrivedNanos, Consumer<Result> answer) {
    IndexRequest request = IndexCodec.readRequest((Operation.Fetch) read.read());
    IndexHandle index = feed.find(request.index());
    if (index == null) {
      answer.accept(IndexCodec.toResult(IndexAnswer.NO_INDEX));
      return;
    }
    if (running.size() >= MAX_RUNNING) {
      answer.accept(new Result.Failed(new Refusal.Busy("the queue of searches")));
      return;
    }
    NeedlessReads.ReadId id = NeedlessReads.ReadId.of(edge, read);
    Consumer<@Nullable IndexAnswer> done =
        found -> {
          Result result = found == null ? null : encode(found, Allowance.of(read.sequence()));
          store.execute(
              () -> Optional.ofNullable(running.remove(id)).ifPresent(it -> it.end(result)));
        };
    long stamp = isLocked(read.read()) ? state.unlockedStamp() : state.stamp();
    running.put(id, new Running(index, index.ask(request, stamp, arrivedNanos, done), answer));
  }

  boolean hasRunning() {
    return !running.isEmpty();
  }

  /**
   * Ends late searches that wait behind a slow one. Their clients would take that for an outage.
   */
  void timeOut(long nanos) {
    for (Running one : running.values()) {
      if (one.answer != null && one.search.isLate(nanos - TICK.toNanos())) {
        one.end(IndexCodec.toResult(one.index.timeout(one.search)));
      }
    }
  }

  /** Runs on the indexer's thread. */
  private Result encode(IndexAnswer answer, long allowed) {
    Result result = IndexCodec.toResult(answer);
    long size = SizeEstimate.of(result);
    return size > bounds.answerBytes()
        ? new Result.Failed(new Refusal.TooLarge("the answer", size, bounds.answerBytes()))
        : Allowance.bound(result, allowed);
  }
}
