package dev.memdi.edge.resp.pubsub;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Database;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Publishes keyspace notifications to this node's clients. While notifications are on, it watches
 * all shards of the keyspace in which connections start. So every node publishes each change once,
 * in the order of the shard, wherever it was made. A client receives events only for keys that its
 * user may read. Changes that the history no longer holds are left out.
 */
public final class KeyspaceEvents {
  private static final List<Bytes> KEYSPACE = channels("__keyspace@");
  private static final List<Bytes> KEYEVENT = channels("__keyevent@");

  private final Router router;
  private final Subscriptions subscriptions;
  private volatile EventClasses classes = EventClasses.NONE;
  private int generation; // number of the current watch; changes when it starts or ends

  public KeyspaceEvents(Router router, Subscriptions subscriptions) {
    this.router = router;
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
      generation++;
      whenWatching.run();
    } else if (watched) {
      whenWatching.run();
    } else {
      int begun = ++generation;
      AtomicInteger shards = new AtomicInteger(router.shards());
      for (int shard = 0; shard < router.shards(); shard++) {
        router.changes(
            shard,
            Bytes.EMPTY,
            0,
            present -> {
              poll(begun, present);
              if (shards.decrementAndGet() == 0) {
                whenWatching.run();
              }
            });
      }
    }
  }

  private void poll(int begun, Changes last) {
    if (isStale(begun)) {
      return;
    }
    router.changedKeys(
        last.shard(),
        last.next(),
        changes -> {
          if (!isStale(begun)) {
            changes.events().forEach(this::publish);
            poll(begun, changes);
          }
        });
  }

  private synchronized boolean isStale(int begun) {
    return begun != generation;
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
          subscriptions.audience(false, KEYSPACE.get(database).concat(key), reads).tell(name);
        }
        if (now.byEvent()) {
          subscriptions.audience(false, KEYEVENT.get(database).concat(name), reads).tell(key);
        }
      }
    }
  }
}
