package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.feature.Feature;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.routing.Router;
import dev.memdi.routing.watch.ChangeFeed;
import dev.memdi.routing.watch.ChangePolls;
import dev.memdi.routing.watch.LegacyWatches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the watches of Java clients that know no generations. Thread-safe.
 *
 * <p>Such a client polls as many shards as its cached map has, and does not tell that number. After
 * a split it would silently miss the other shards. So in a resharded keyspace, its shard 0 carries
 * the changes of all shards from a {@link ChangeFeed}, and its other shards are idle. Its positions
 * are then the handles of {@link LegacyWatches}.
 */
public final class LegacyPolls {
  /** Above all revisions. Handles must grow, since the client keeps the highest position. */
  private static final long FIRST_HANDLE = 1L << 61;

  /** Steps are random, so that two nodes that answer the same poll choose different handles. */
  private static final long MAX_STEP = 1L << 26;

  /** How long a poll waits for changes, and a feed for the next poll. */
  private static final long WAIT_SECONDS = 5;

  private static final int MAX_IDLE_FEEDS = 1024;
  private static final long MAX_IDLE_BYTES = 16 << 20;

  /**
   * A poll of a client.
   *
   * @param isAllowed whether the keyspace still exists, and the client may read the prefix
   */
  public record Poll(
      long client,
      Router router,
      ChangesQuestion question,
      BooleanSupplier isAllowed,
      Consumer<Changes> whenDone) {
    private void answerNothing() {
      whenDone.accept(ChangePolls.nothing(question.shard(), question.from()));
    }

    private FeedId feedAt(long handle) {
      return new FeedId(client, router.keyspace().name(), question.prefix(), handle);
    }
  }

  /** A feed has the permissions of its client, so no other client may take it over. */
  private record FeedId(long client, String keyspace, Bytes prefix, long handle) {}

  private final LegacyWatches shared;
  private final ScheduledExecutorService thread;
  private final Map<FeedId, MergedFeed> idle = new HashMap<>(); // only used on that thread
  private long idleBytes;

  public LegacyPolls(LegacyWatches shared, ScheduledExecutorService thread) {
    this.shared = shared;
    this.thread = thread;
  }

  /** Answers a poll of a shard of the keyspace's initial generation. */
  public void poll(Poll poll) {
    ChangesQuestion question = poll.question();
    Router router = poll.router();
    Router view = router.pinned();
    Keyspace keyspace = view.keyspace();
    boolean hasHandle =
        isHandle(question.from()) && !keyspace.isLeaderless() && view.has(Feature.RESHARDING);
    if (hasHandle || !ShardGeneration.of(keyspace).equals(router.initial())) {
      execute(() -> pollMerged(poll));
      return;
    }
    shared.polled(keyspace.name());
    view.changes(
        question.shard(),
        question.prefix(),
        question.from(),
        page -> {
          if (Continuation.isLastPage(page) && question.from() != Continuation.END) {
            execute(() -> pollMerged(poll));
          } else {
            poll.whenDone().accept(page);
          }
        });
  }

  private static boolean isHandle(long position) {
    return position >= FIRST_HANDLE && position < Long.MAX_VALUE - MAX_STEP;
  }

  private void pollMerged(Poll poll) {
    int shard = poll.question().shard();
    long from = poll.question().from();
    MergedFeed feed = shard == 0 ? idle.get(poll.feedAt(from)) : null;
    if (shard > 0 && isHandle(from)) {
      var _ = afterWait(poll::answerNothing);
    } else if (shard > 0) {
      poll.whenDone().accept(new Changes(shard, FIRST_HANDLE, FIRST_HANDLE, from > 0, List.of()));
    } else if (feed != null) {
      feed.await(poll);
    } else if (isHandle(from)) {
      shared.find(from, token -> execute(() -> new MergedFeed(poll, token).await(poll)));
    } else {
      new MergedFeed(poll, Optional.empty()).await(poll);
    }
  }

  private void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException _) {
      // the node has stopped, and its connections with it
    }
  }

  private Future<?> afterWait(Runnable task) {
    return thread.schedule(task, WAIT_SECONDS, TimeUnit.SECONDS);
  }

  /** The feed of one watch. It outlives a poll, which would otherwise ask all shards again. */
  private final class MergedFeed {
    private final ChangeFeed feed;
    private boolean startsAtPresent;
    private @Nullable Poll waiting;
    private @Nullable FeedId idleId;
    private long countedBytes; // its part of idleBytes
    private Future<?> timer = CompletableFuture.completedFuture(false);

    MergedFeed(Poll first, Optional<String> token) {
      Bytes prefix = first.question().prefix();
      Optional<ChangeFeed> resumed =
          token.flatMap(it -> ChangeFeed.unfiltered(first.router(), prefix, it));
      this.feed = resumed.or(() -> ChangeFeed.unfiltered(first.router(), prefix, "")).orElseThrow();
      this.startsAtPresent = resumed.isEmpty();
    }

    void await(Poll poll) {
      endIdling();
      waiting = poll;
      timer = afterWait(() -> answer(poll));
      proceed();
    }

    private void proceed() {
      Poll poll = waiting;
      if (poll == null) {
        return;
      }
      if (feed.hasNext()
          || (startsAtPresent && feed.token().isPresent())
          || !poll.isAllowed().getAsBoolean()) {
        answer(poll);
      } else {
        feed.ask(answer -> execute(() -> arrived(answer)));
      }
    }

    private void arrived(ChangeFeed.Answer answer) {
      if (waiting != null) {
        feed.arrived(answer);
        proceed();
      } else if (idleId != null) {
        feed.arrived(answer);
        enforceLimits();
      }
    }

    private void enforceLimits() {
      long bytes = feed.waitingBytes();
      idleBytes += bytes - countedBytes;
      countedBytes = bytes;
      if (idleBytes > MAX_IDLE_BYTES || idle.size() > MAX_IDLE_FEEDS) {
        discard();
      }
    }

    /** The next poll then resumes from the token. */
    private void discard() {
      endIdling();
      feed.discard();
    }

    private void endIdling() {
      timer.cancel(false);
      idle.remove(idleId);
      idleId = null;
      idleBytes -= countedBytes;
      countedBytes = 0;
    }

    private void answer(Poll poll) {
      waiting = null;
      timer.cancel(false);
      long from = poll.question().from();
      Changes page = feed.hasNext() ? feed.nextPage() : ChangePolls.nothing(0, from);
      Optional<String> token = feed.token();
      if (token.isEmpty() || !poll.isAllowed().getAsBoolean()) {
        discard();
        poll.answerNothing();
        return;
      }
      long handle =
          isHandle(from)
              ? from + ThreadLocalRandom.current().nextLong(1, MAX_STEP)
              : FIRST_HANDLE + ThreadLocalRandom.current().nextLong(FIRST_HANDLE);
      boolean gap = page.gap() || (startsAtPresent && from > 0);
      startsAtPresent = false;
      idleId = poll.feedAt(handle);
      idle.put(idleId, this);
      timer = afterWait(this::discard);
      enforceLimits();
      Changes merged = new Changes(0, gap ? handle : from, handle, gap, page.events());
      shared.save(handle, from, token.get(), () -> poll.whenDone().accept(merged));
    }
  }
}
