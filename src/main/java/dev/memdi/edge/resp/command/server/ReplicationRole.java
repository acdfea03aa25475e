package dev.memdi.edge.resp.command.server;

import dev.memdi.config.NodeSettings;
import dev.memdi.edge.resp.cluster.RedisAddress;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.Map;

/**
 * The role of a port in {@code ROLE}, {@code INFO} and {@code HELLO}. A Redis port is a master
 * without replicas. A replica port follows the primary, and never lags: all offsets are 0.
 */
final class ReplicationRole {
  /** Redis' default. Some clients avoid a replica with the priority 0. */
  static final int PRIORITY = 100;

  private ReplicationRole() {}

  static String inHello(RespBackend backend) {
    return backend.sentinels().isOwnPort()
        ? "sentinel"
        : backend.isReplicaPort() ? "replica" : "master";
  }

  static Reply role(RespBackend backend) {
    if (!backend.isReplicaPort()) {
      return Reply.array(Reply.bulk("master"), Reply.integer(0), Reply.array());
    }
    RedisAddress master = master(backend);
    boolean isLinked = backend.outages().isInTouch();
    return Reply.array(
        Reply.bulk("slave"),
        Reply.bulk(master.host()),
        Reply.integer(master.port()),
        Reply.bulk(isLinked ? "connected" : "connect"),
        Reply.integer(isLinked ? 0 : -1));
  }

  static void info(RespBackend backend, Map<String, Object> lines) {
    lines.put("role", backend.isReplicaPort() ? "slave" : "master");
    if (backend.isReplicaPort()) {
      RedisAddress master = master(backend);
      boolean isLinked = backend.outages().isInTouch();
      lines.put("master_host", master.host());
      lines.put("master_port", master.port());
      lines.put("master_link_status", isLinked ? "up" : "down");
      lines.put("master_last_io_seconds_ago", isLinked ? 0 : -1);
      lines.put("master_sync_in_progress", 0);
      lines.put("slave_read_repl_offset", 0);
      lines.put("slave_repl_offset", 0);
      lines.put("slave_priority", PRIORITY);
      lines.put("slave_read_only", 1);
      lines.put("replica_announced", 1);
    }
    lines.put("connected_slaves", 0);
    lines.put("master_failover_state", "no-failover");
    lines.put("master_repl_offset", 0);
    lines.put("repl_backlog_active", 0);
  }

  /** Until this node knows the primary, its own Redis port stands in. */
  private static RedisAddress master(RespBackend backend) {
    NodeSettings.Resp own = backend.settings().node().resp();
    return backend
        .sentinels()
        .advertisedPrimary()
        .map(RedisNode::address)
        .orElseGet(() -> new RedisAddress(own.host(), own.port()));
  }
}
