package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Follows the changes of one shard for a {@link TrackingTable}, on the table's thread.
 *
 * <p>A replica that lags or is cut off looks like an idle one. So the feed keeps asking the leader
 * for the shard's revision, and must reach it in time. Otherwise all keys count as changed.
 */
final class TrackingFeed {
  /** The ticks for which the feed may be behind the leader. */
  private static final int MAX_LAG = 6;

  /** The ticks within which even a poll without changes is answered. */
  private static final int MAX_POLL = 120;

  private static final int PAUSE_MILLIS = 5;

  private static final long UNKNOWN = Long.MAX_VALUE;

  /** Completes when no later change can be missed, or when waiting for that has taken too long. */
  final CompletableFuture<Void> begun = new CompletableFuture<>();

  private final TrackingTable table;
  private final Router router;
  private final int shard;
  private final Request probe;
  private long next; // the first revision that was not reported; 0 before the first page
  private long target = UNKNOWN; // the leader's revision after the tick probedAt
  private boolean stopped;
  private boolean isWithinPage; // its remaining changes wait for memory
  private long polls;
  private long ticks;
  private long probedAt;
  private long currentAt; // the changes before this tick are reported
  private long movedAt; // the last tick at which next has changed, or had no reason to

  TrackingFeed(TrackingTable table, Router router, int shard) {
    this.table = table;
    this.router = router;
    this.shard = shard;
    List<Key> any =
        Stream.iterate(0, n -> n + 1)
            .map(n -> Key.utf8(n.toString()))
            .filter(key -> router.shardOf(key) == shard)
            .limit(1)
            .toList();
    Operation revision = new Operation.UnchangedSince(any, Revision.NONE);
    Duration timeout = Duration.ofMillis(MAX_LAG * TrackingTable.TICK_MILLIS);
    this.probe = Router.ownRequest(revision, timeout);
  }

  /** Asks for the next page. An earlier poll may still answer first. */
  void poll() {
    if (stopped) {
      return;
    }
    long from = next;
    long number = ++polls;
    router.changedKeys(
        shard,
        from,
        ChangeDetail.KEYS_AND_CREATIONS,
        page -> {
          boolean moves = page.gap() || page.next() > from;
          // a dropped keyspace answers at once, again and again
          table.after(moves ? 0 : 50, () -> arrived(page, from, moves || number == polls));
        });
  }

  private void arrived(Changes page, long from, boolean counts) {
    if (stopped || isWithinPage || from != next || !counts) {
      return;
    }
    if (Continuation.isLastPage(page)) {
      table.retired(this::poll); // which invalidates all keys, also those of this page
      return;
    }
    long end = Math.max(page.gap() ? page.from() : from, page.next());
    if (page.gap() || (from == 0 && end > 0 && !begun.complete(null))) {
      table.invalidateAll(false);
    }
    report(page.events(), end);
  }

  private void report(List<Changes.Event> events, long end) {
    if (stopped) {
      return;
    }
    int taken = table.changed(shard, events, end);
    isWithinPage = taken < events.size();
    if (isWithinPage) {
      List<Changes.Event> rest = List.copyOf(events.subList(taken, events.size()));
      table.after(PAUSE_MILLIS, () -> report(rest, end));
    } else {
      movedAt = end == next ? movedAt : ticks;
      next = end;
      poll();
    }
  }

  void stop() {
    stopped = true;
  }

  void probe() {
    long now = ticks;
    probedAt = now;
    target = UNKNOWN;
    router.submit(
        probe,
        outcome -> {
          if (outcome instanceof Outcome.Done(Result.Counted(long revision), _)) {
            table.after(0, () -> target = probedAt == now ? revision : target);
          }
        });
  }

  void tick() {
    ticks++;
    if (next > target) {
      movedAt = ticks;
      confirm();
    } else if (ticks - currentAt >= MAX_LAG) {
      table.invalidateAll(false);
      begun.complete(null);
      currentAt = ticks;
      probe();
    } else if (target == UNKNOWN) {
      probe();
    } else if (isStill() && ticks - movedAt < MAX_POLL) {
      long wanted = target;
      router.changes(shard, Bytes.EMPTY, 0, now -> table.after(0, () -> compare(now, wanted)));
    }
  }

  /**
   * Entries without changes end no poll. If the replica has the leader's revision, either they are
   * all that is missing, or the poll waits at a node that has failed. A new one covers both cases.
   */
  private void compare(Changes present, long wanted) {
    if (target == wanted
        && present.next() > wanted
        && !Continuation.isLastPage(present)
        && isStill()) {
      poll();
      confirm();
    }
  }

  private boolean isStill() {
    return !isWithinPage && ticks - movedAt > 1;
  }

  private void confirm() {
    currentAt = probedAt;
    probe();
  }
}
