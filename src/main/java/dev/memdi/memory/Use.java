package dev.memdi.memory;

import java.util.Locale;

/** What a node uses its heap for, beside its data. Each use is a child of the account. */
public enum Use {
  /** Logs and histories that are kept for members and watches that lag. */
  LOGS("logs and histories are shortened"),
  TRACKING("the oldest keys of CLIENT TRACKING are invalidated"),
  /** Searches and aggregations, with the results that their commands hold. */
  SEARCHES("large searches wait"),
  /** Unsent replies and messages. */
  REPLIES("large replies wait, and slow clients are disconnected"),
  /** Requests and open transactions, from their first byte until they are answered. */
  REQUESTS("large requests wait in their sockets"),
  /** The input of clients that send a pipeline before they read its replies. */
  PIPELINES("clients that send long pipelines without reading get an error"),
  /** The copies that a leaderless keyspace makes of the values of conditional writes. */
  CONDITIONS("conditional writes of large values take turns"),
  /** The Lua heap of the scripts that run. */
  SCRIPTS("large scripts take turns, or are refused"),
  /** Writes that are not applied or not on disk yet. */
  REPLICATION("writes wait for their shards"),
  /** Tables that arrive, and the old values that a backup keeps alive. Neither can wait. */
  SNAPSHOTS("backups end, and replicas delete outdated tables"),
  /** What connections retain between requests, such as subscriptions and watched keys. */
  STATE("new subscriptions, watches and blocking commands are refused"),
  /** The heap of open connections while they are idle. */
  CONNECTIONS("new HTTP clients are rejected"),
  /** The input and the state of clients that have not authenticated. */
  ANONYMOUS("requests of clients that have not authenticated are refused"),
  /** The loan: shards that a resharding loads, or has retired. The data's tables count it. */
  RESHARDING("a copy is cancelled, and retired shards are dropped early");

  /** What an operator notices while this child has no free memory. */
  final String shortage;

  Use(String shortage) {
    this.shortage = shortage;
  }

  /** The name in metrics and logs. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
