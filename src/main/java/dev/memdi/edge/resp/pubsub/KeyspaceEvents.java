package dev.memdi.edge.resp.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Database;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.pubsub.Channels.Origin;
import dev.memdi.routing.Router;
import dev.memdi.routing.watch.ChangePolls;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Publishes keyspace notifications to this node's clients. While notifications are on, it watches
 * all shards of the keyspace in which connections start. So every node publishes each change once,
 * in the order of the shard, wherever it was made. A client receives events only for keys that its
 * user may read. If the history no longer holds a change, the subscribers are disconnected.
 */
public final class KeyspaceEvents {
  private static final Bytes ALL_CHANNELS = Bytes.utf8("__key");
  private static final List<Bytes> KEYSPACE = channels("__keyspace@");
  private static final List<Bytes> KEYEVENT = channels("__keyevent@");
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

  private final Router router;
  private final ChangePolls polls;
  private final Subscriptions subscriptions;
  private volatile EventClasses classes = EventClasses.NONE;
  private CompletableFuture<Void> watching = new CompletableFuture<>(); // all shards have answered
  private int watchNumber; // number of the current watch; changes when it starts or ends

  public KeyspaceEvents(Router router, Subscriptions subscriptions) {
    this.router = router;
    this.polls = ChangePolls.forNotifications(router);
    this.subscriptions = subscriptions;
  }

  /** The start of the channels' names, by database. */
  private static List<Bytes> channels(String kind) {
    return IntStream.range(0, Database.COUNT).mapToObj(n -> Bytes.utf8(kind + n + "__:")).toList();
  }

  public EventClasses classes() {
    return classes;
  }

  /**
   * Selects the classes to publish. {@code whenWatching} runs when no later change can be missed.
   */
  public synchronized void configure(EventClasses chosen, Runnable whenWatching) {
    boolean watched = classes.any();
    classes = chosen;
    if (!chosen.any()) {
      watchNumber++;
      watching.complete(null);
      whenWatching.run();
    } else if (watched) {
      var _ = watching.thenRun(whenWatching);
    } else {
      watching = new CompletableFuture<>();
      var _ = watching.thenRun(whenWatching);
      continueAt(watchNumber, Continuation.atPresent(ShardGeneration.of(router.keyspace())));
    }
  }

  /** Replaces the watch with the number {@code begun}, unless that has ended. */
  private synchronized void continueAt(int begun, Continuation start) {
    if (!isStale(begun)) {
      GenerationWatch watch = new GenerationWatch(++watchNumber, start.generation(), watching);
      for (int shard = 0; shard < start.generation().shards(); shard++) {
        watch.poll(shard, start.position(shard));
      }
    }
  }

  /**
   * Polls the shards of one generation, each independently of the others. A {@code ChangeFeed}
   * would publish nothing while one shard has not answered, and would need a lock for all shards.
   */
  private final class GenerationWatch {
    private final int number;
    private final ShardGeneration generation;
    private final CompletableFuture<Void> watching;
    private final Set<Integer> answered = ConcurrentHashMap.newKeySet();
    private final AtomicInteger ended = new AtomicInteger();

    GenerationWatch(int number, ShardGeneration generation, CompletableFuture<Void> watching) {
      this.number = number;
      this.generation = generation;
      this.watching = watching;
    }

    /** Changes stay in the history while the threads of the subscribers are behind. */
    void poll(int shard, long from) {
      if (subscriptions.isCongested(Origin.CHANGE, 1) && !isStale(number)) {
        LATER.execute(() -> poll(shard, from));
      } else {
        polls.poll(generation, shard, from, this::arrived, this::continued);
      }
    }

    private void continued(Continuation next) {
      if (next.isAtPresent() && !isStale(number)) {
        subscriptions.missed(ALL_CHANNELS);
      }
      continueAt(number, next);
    }

    private void arrived(Changes page) {
      if (isStale(number)) {
        return;
      }
      if (page.gap() && router.hasLeaders()) { // a partition also has one when its replica moves
        subscriptions.missed(ALL_CHANNELS);
      }
      page.events().forEach(KeyspaceEvents.this::publish);
      if (!Continuation.isLastPage(page) || ended.incrementAndGet() >= generation.shards()) {
        poll(page.shard(), page.next());
      }
      if (answered.add(page.shard())
          && answered.size() == generation.shards()
          && !isStale(number)) {
        watching.complete(null);
      }
    }
  }

  private synchronized boolean isStale(int begun) {
    return begun != watchNumber;
  }

  private void publish(Changes.Event event) {
    EventClasses now = classes;
    for (Cause cause : event.causes()) {
      if (now.includes(cause) && Database.of(event.key()) != Database.SCRIPTS) {
        Bytes key = Database.name(event.key());
        int database = Database.of(event.key());
        Predicate<Client> reads = client -> client.node().mayRead(router.keyspace(), event.key());
        Bytes name = Bytes.utf8(cause.event());
        if (now.byKey()) {
          subscriptions
              .audience(false, KEYSPACE.get(database).concat(key), reads)
              .tell(name, Origin.CHANGE);
        }
        if (now.byEvent()) {
          subscriptions
              .audience(false, KEYEVENT.get(database).concat(name), reads)
              .tell(key, Origin.CHANGE);
        }
      }
    }
  }
}
