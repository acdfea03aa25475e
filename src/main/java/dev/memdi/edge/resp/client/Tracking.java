package dev.memdi.edge.resp.client;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.ToIntFunction;

/**
 * {@code CLIENT TRACKING} on this node. A keyspace has a table, and its shards are watched, only
 * while a client tracks it. Thread-safe.
 */
public final class Tracking {
  final MemoryAccount account;
  private final Routers routers;
  private final ScheduledExecutorService thread;

  /** By the initial generation, which identifies a keyspace. */
  private final Map<ShardGeneration, TrackingTable> tables = new ConcurrentHashMap<>();

  private volatile long maxKeys;

  public Tracking(Routers routers, ScheduledExecutorService thread, MemoryAccount account) {
    this.account = account;
    this.routers = routers;
    this.thread = thread;
  }

  /** Begins to track the client's keyspace; {@link Tracker#configure} must follow. */
  public synchronized Tracker open(Client client, Clients clients) {
    ShardGeneration initial = client.router().initial();
    Router router =
        routers
            .named(client.router().keyspace().name())
            .filter(it -> it.initial().equals(initial))
            .orElse(client.router()); // if dropped, it refuses everything
    TrackingTable table =
        tables.computeIfAbsent(initial, _ -> new TrackingTable(this, router, thread));
    Tracker tracker = new Tracker(client, clients.redirects(), table);
    synchronized (table) {
      table.trackers.add(tracker);
    }
    client.setTracker(tracker);
    return tracker;
  }

  /** Ends the client's tracking, if it has any. */
  public void close(Client client) {
    Tracker tracker = client.tracker();
    if (tracker != null) {
      client.setTracker(null);
      synchronized (this) {
        if (tracker.leave()) {
          tables.values().remove(tracker.table);
          tracker.table.close();
        }
      }
    }
  }

  /** A client has emptied a database. Clients of other nodes get the deleted keys. */
  public void flushed(Client by) {
    TrackingTable table = tables.get(by.router().initial());
    if (table != null && by.router().checks().changeable().isAll()) {
      table.invalidateAll(true);
    }
  }

  int keyspaces() {
    return Math.max(1, tables.size());
  }

  /** The maximum number of keys in the table of a keyspace; 0 leaves only the limit in bytes. */
  public long maxKeys() {
    return maxKeys;
  }

  public void setMaxKeys(long chosen) {
    maxKeys = chosen;
    tables.values().forEach(TrackingTable::trim);
  }

  /** Adds the fields of {@code INFO}. */
  public void describe(Map<String, Object> clients, Map<String, Object> stats) {
    clients.put("tracking_clients", sum(table -> table.trackers.size()));
    stats.put("tracking_total_keys", sum(table -> table.readers.size()));
    stats.put("tracking_total_items", sumOfTrackers(tracker -> tracker.keys.size()));
    stats.put("tracking_total_prefixes", sumOfTrackers(tracker -> tracker.prefixes().size()));
  }

  private long sumOfTrackers(ToIntFunction<Tracker> count) {
    return sum(table -> table.trackers.stream().mapToInt(count).sum());
  }

  private long sum(ToIntFunction<TrackingTable> count) {
    long sum = 0;
    for (TrackingTable table : tables.values()) {
      synchronized (table) {
        sum += count.applyAsInt(table);
      }
    }
    return sum;
  }
}
