package dev.memdi.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/** The connections of a client, at most one for each node. Thread-safe. */
final class OpenConnections {
  private final Map<String, NodeConnection> open = new ConcurrentHashMap<>(); // by name of the node
  private final Set<NodeConnection> replaced = ConcurrentHashMap.newKeySet(); // until they are idle
  private final AtomicReference<String> sticky = new AtomicReference<>("");

  /** Adds a connection. Returns false if the node has a responsive one already. */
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

  /** A random responsive node. */
  Optional<NodeConnection> any() {
    List<NodeConnection> nodes =
        open.values().stream().filter(NodeConnection::isResponsive).toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())));
  }

  /**
   * The node for leaderless keyspaces. It stays the same while it answers, so that an application
   * reads its own writes.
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

  /** Changes the {@link #sticky} node. Returns false if there is no other one. */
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

  /**
   * Ticks all connections, and closes replaced ones when they are idle. One thread calls it
   * periodically.
   */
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
