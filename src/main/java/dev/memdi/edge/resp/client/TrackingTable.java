package dev.memdi.edge.resp.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Database;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.Router;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * The keys of one keyspace that this node's clients may have cached. As in Redis, a name stands for
 * the keys of all databases. Thread-safe; its lock also guards the state of its trackers.
 */
final class TrackingTable {
  static final long TICK_MILLIS = 500;

  /** The heap for one key of one client, besides the name. */
  private static final int ITEM_BYTES = 130;

  /** The heap for a key, whatever the number of its clients. */
  private static final int KEY_BYTES = 150;

  final CompletableFuture<Void> begun = new CompletableFuture<>();
  final Set<Tracker> trackers = new HashSet<>();
  final Set<Tracker> broadcasts = new HashSet<>();
  final LinkedHashMap<Bytes, Set<Tracker>> readers = new LinkedHashMap<>(); // oldest first

  /** Waits until the feeds have reported these revisions, by shard. */
  private record Waiter(List<Long> revisions, long sinceTick, Runnable then) {}

  private final Tracking node;
  private final Router router;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private final ScheduledExecutorService thread;
  private final List<TrackingFeed> feeds = new ArrayList<>();
  private final long[] changedAt = new long[1 << 16]; // by the hash of a name
  private final long[] revisions = new long[1 << 16]; // the highest ones, likewise
  private Router view; // of the generation that the feeds follow
  private long[] reported; // by shard: its feed has reported all changes up to this revision
  private boolean switching; // the feeds of a new generation have not begun
  private long allChangedAt;
  private final Reservation paid;
  private long unsentBytes; // a part of paid
  private long ticks;
  private volatile long clock; // counts the reported changes
  private volatile boolean closed;

  TrackingTable(Tracking node, Router router, ScheduledExecutorService thread) {
    this.node = node;
    this.paid = node.account.reserve(Use.TRACKING);
    this.router = router;
    this.view = this.router.pinned();
    this.reported = new long[view.shards()];
    this.thread = thread;
    after(0, this::startFeeds);
    after(TICK_MILLIS, this::tick);
  }

  private synchronized void startFeeds() {
    feeds.forEach(TrackingFeed::stop);
    feeds.clear();
    IntStream.range(0, view.shards()).forEach(n -> feeds.add(new TrackingFeed(this, view, n)));
    var _ =
        CompletableFuture.allOf(
                feeds.stream().map(feed -> feed.begun).toArray(CompletableFuture<?>[]::new))
            .thenRun(this::feedsBegun);
    feeds.forEach(TrackingFeed::poll);
  }

  /** An earlier invalidation would let clients cache values whose changes the feeds then miss. */
  private void feedsBegun() {
    boolean isFirst = begun.complete(null);
    synchronized (this) {
      if (switching && !isFirst) {
        invalidateAll(false);
      }
      switching = false;
    }
  }

  /** A feed has read its retired shard to the end. */
  void retired(Runnable retry) {
    Runnable follow =
        () -> {
          followRouter();
          retry.run();
        };
    router.continueAfter(ShardGeneration.of(view.keyspace()), _ -> after(0, follow));
  }

  /** Moves the feeds to the present of the serving generation, if that has changed. */
  private synchronized void followRouter() {
    if (isViewOutdated()) {
      view = router.pinned();
      reported = new long[view.shards()];
      switching = true;
      List<Waiter> earlier = List.copyOf(waiters);
      waiters.clear();
      earlier.forEach(
          waiter -> waiters.add(new Waiter(applied(), waiter.sinceTick(), waiter.then())));
      startFeeds();
    }
  }

  private boolean isViewOutdated() {
    return router.keyspace().first() != view.keyspace().first();
  }

  /** Runs {@code work} on the table's thread, unless the table is closed by then. */
  void after(long millis, Runnable work) {
    try {
      var _ =
          thread.schedule(
              () -> {
                if (!closed) {
                  work.run();
                }
              },
              millis,
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      closed = true;
    }
  }

  void close() {
    closed = true;
    paid.close();
    begun.complete(null);
  }

  private synchronized void tick() {
    after(TICK_MILLIS, this::tick);
    followRouter();
    feeds.forEach(TrackingFeed::tick);
    ticks++;
    releaseWaiters();
    trim(); // other children may have grown
    trackers.forEach(Tracker::tick);
  }

  /** Whether all changes that this node's replicas have applied are reported. */
  boolean isCurrent() {
    return hasReported(view::lastChange);
  }

  /** Runs {@code then} when the changes applied so far are reported, or after two ticks. */
  void whenCurrent(Runnable then) {
    waiters.add(new Waiter(applied(), ticks, then));
    releaseWaiters();
  }

  private List<Long> applied() {
    return IntStream.range(0, reported.length).mapToObj(view::lastChange).toList();
  }

  private boolean hasReported(IntToLongFunction revisionOfShard) {
    return !switching
        && !isViewOutdated()
        && IntStream.range(0, reported.length)
            .allMatch(shard -> reported[shard] >= revisionOfShard.applyAsLong(shard));
  }

  /** A feed that is stuck must not stop the commands of clients. */
  private void releaseWaiters() {
    while (waiters.peek() instanceof Waiter(var revisions, long sinceTick, Runnable then)
        && (ticks - sinceTick > 1 || hasReported(revisions::get))) {
      waiters.remove();
      then.run();
    }
  }

  /** A client of this node has written a key. Its feed may report that only after the reply. */
  synchronized void written(Bytes name, Tracker writer) {
    for (Tracker reader : readers.getOrDefault(name, Set.of())) {
      if (!reader.equals(writer) || !writer.has(Tracker.Option.NOLOOP)) {
        reader.invalidate(name, OwnWrites.Write.UNKNOWN);
      }
    }
  }

  long clock() {
    return clock;
  }

  /** Whether a change above the revision {@code seen} may have been reported since that clock. */
  boolean hasChanged(Bytes name, long since, long seen) {
    return allChangedAt > since || (changedAt[slot(name)] > since && revisions[slot(name)] > seen);
  }

  private int slot(Bytes name) {
    return (name.hashCode() * 0x9E3779B9) >>> 16;
  }

  /**
   * The shard has no further changes before the revision {@code next}. Returns how many events it
   * has taken. The others must wait until invalidations have been sent.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // only written under the lock
  synchronized int changed(int shard, List<Changes.Event> events, long next) {
    for (int i = 0; i < events.size(); i++) {
      if (hasTooManyUnsent()) {
        return i;
      }
      Changes.Event event = events.get(i);
      if (Database.of(event.key()) != Database.SCRIPTS) {
        Bytes name = Database.name(event.key());
        int causes = event.causes().size() - Collections.frequency(event.causes(), Cause.NEW);
        var write = new OwnWrites.Write(event.revision(), causes);
        changedAt[slot(name)] = ++clock;
        revisions[slot(name)] = Math.max(revisions[slot(name)], event.revision().index());
        readers.getOrDefault(name, Set.of()).forEach(reader -> reader.changed(name, write));
        broadcasts.forEach(tracker -> tracker.broadcast(name, write));
      }
    }
    reported[shard] = Math.max(0, next - 1);
    releaseWaiters();
    return events.size();
  }

  /** Any key may have changed; {@code flushed} if the reason is a flush. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // only written under the lock
  synchronized void invalidateAll(boolean flushed) {
    allChangedAt = ++clock;
    trackers.forEach(flushed ? Tracker::flushed : tracker -> tracker.invalidateAll(false));
  }

  void add(Bytes name, Tracker tracker, long seen) {
    if (tracker.keys.putIfAbsent(name, seen) == null) {
      Set<Tracker> all = readers.computeIfAbsent(name, _ -> HashSet.newHashSet(1));
      all.add(tracker);
      paid.set(paid.bytes() + bytesOf(name, all.size() == 1));
      trim();
    }
  }

  void remove(Bytes name, Tracker tracker) {
    if (tracker.keys.remove(name) != null) {
      Set<Tracker> rest =
          readers.computeIfPresent(
              name, (_, all) -> all.remove(tracker) && all.isEmpty() ? null : all);
      paid.set(paid.bytes() - bytesOf(name, rest == null));
    }
  }

  /** Changes the memory of the names that are broadcast, and not yet sent. */
  void pay(long bytes) {
    paid.set(paid.bytes() + bytes);
    unsentBytes += bytes;
  }

  /** The tracked keys may take the whole limit, so unsent names get a quarter more. */
  private boolean hasTooManyUnsent() {
    return unsentBytes > 0 && paid.child().used() > paid.child().limit() / 4 * 5;
  }

  private static long bytesOf(Bytes name, boolean isOnlyReader) {
    return (long) ITEM_BYTES + name.length() + (isOnlyReader ? KEY_BYTES : 0);
  }

  /** Invalidates the oldest keys until the others fit. */
  synchronized void trim() {
    long max = node.maxKeys();
    while (!readers.isEmpty() && ((max > 0 && readers.size() > max) || lacksMemory())) {
      var oldest = readers.firstEntry();
      List.copyOf(oldest.getValue()).forEach(reader -> reader.drop(oldest.getKey()));
    }
  }

  /** A small table does not yield to the large table of another keyspace. */
  private boolean lacksMemory() {
    boolean lacks = !paid.child().fits(0) && paid.bytes() > paid.child().limit() / node.keyspaces();
    if (lacks) {
      paid.child().refused();
    }
    return lacks;
  }
}
