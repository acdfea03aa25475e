package dev.memdi.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/** The connections of a client, one that works to each node. Thread-safe. */
final class OpenConnections {
  private final Map<String, NodeConnection> open = new ConcurrentHashMap<>(); // by name of the node
  private final Set<NodeConnection> replaced = ConcurrentHashMap.newKeySet(); // until they are idle
  private final AtomicReference<String> sticky = new AtomicReference<>("");

  /** Returns false if the node has a connection that works. */
  boolean add(NodeConnection connection) {
    NodeConnection there = open.putIfAbsent(connection.node(), connection);
    if (there == null) {
      return true;
    }
    if (there.isResponsive() || !open.replace(connection.node(), there, connection)) {
      return false;
    }
    replaced.add(there); // it may still answer what it was sent
    return true;
  }

  void remove(NodeConnection connection) {
    open.remove(connection.node(), connection);
  }

  /** The connection to a node, whether it answers or not. */
  Optional<NodeConnection> to(String node) {
    return Optional.ofNullable(open.get(node));
  }

  /** A node that answers; a different one each time. */
  Optional<NodeConnection> any() {
    return any(0);
  }

  /** Any node that answers and has at least this {@linkplain NodeConnection#level level}. */
  Optional<NodeConnection> any(int level) {
    List<NodeConnection> nodes =
        open.values().stream()
            .filter(node -> node.isResponsive() && node.level() >= level)
            .toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())));
  }

  /**
   * The same node each time while it answers, and then another one. In a keyspace without leaders,
   * an application reads there what it has written.
   */
  Optional<NodeConnection> sticky() {
    String name = sticky.get();
    Optional<NodeConnection> there = to(name).filter(NodeConnection::isResponsive);
    if (there.isPresent()) {
      return there;
    }
    Optional<NodeConnection> next = any();
    return next.isEmpty() || sticky.compareAndSet(name, next.get().node()) ? next : sticky();
  }

  /** Uses another node from now on. Returns false if there is none. */
  boolean leave(String node) {
    Optional<NodeConnection> other =
        open.values().stream()
            .filter(each -> each.isResponsive() && !each.node().equals(node))
            .findAny();
    other.ifPresent(next -> sticky.compareAndSet(node, next.node()));
    return other.isPresent();
  }

  /** The number of nodes that answer. */
  int count() {
    return (int) open.values().stream().filter(NodeConnection::isResponsive).count();
  }

  /** Looks after all connections; to be called by one thread, again and again. */
  void tick(long now) {
    open.values().forEach(connection -> connection.tick(now));
    replaced.forEach(connection -> connection.tick(now));
    for (NodeConnection idle : replaced.stream().filter(NodeConnection::isIdle).toList()) {
      replaced.remove(idle);
      idle.close("there is a newer one");
    }
  }

  void close(String why) {
    open.values().forEach(connection -> connection.close(why));
    replaced.forEach(connection -> connection.close(why));
  }
}
