package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.Allowance;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexCodec;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.store.search.IndexHandle;
import dev.memdi.store.search.PendingSearch;
import dev.memdi.table.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Decides when a read of a search index may run, and tracks it while an indexer works on it. */
final class SearchReads {
  private static final int MAX_RUNNING = 16_384;

  private final StateMachine state;
  private final Table table;
  private final IndexFeed feed;
  private final StoreBounds bounds;
  private final Executor store;

  /** A session retries a slow search, which must run only once. */
  private final Set<NeedlessReads.ReadId> running = new HashSet<>();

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

  /** Whether the log has yet to remove an expired key or field under its prefixes. */
  boolean touchesDue(Operation.Read search, long shardTime) {
    return state.nextDeadline() <= shardTime
        && state.rules().searchWaitsForDueKeys()
        && table.hasDeadline(prefixes(search), shardTime);
  }

  private List<Bytes> prefixes(Operation.Read search) {
    IndexHandle index = feed.find(IndexCodec.indexOf((Operation.Fetch) search));
    return index == null ? List.of() : index.prefixes();
  }

  boolean isRunning(ActorRef<Answers> edge, NumberedRead read) {
    return IndexCodec.isRequest(read.read())
        && running.contains(NeedlessReads.ReadId.of(edge, read));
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
    running.add(id);
    Consumer<@Nullable IndexAnswer> done =
        found -> {
          Result result = found == null ? null : encode(found, Allowance.of(read.sequence()));
          store.execute(() -> {
            running.remove(id);
            if (result != null) {
              answer.accept(result);
            }
          });
        };
    index.ask(new PendingSearch(request, index.stored(), arrivedNanos, done));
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
