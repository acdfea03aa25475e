/**
 * The Java client over the network. Applications use it only through {@code dev.memdi.MemdiClient};
 * this package may change at any time. It needs Java 21 and the JDK only.
 *
 * <pre>
 *   KeyValues ─► ClusterClient ─► ClusterMaps: shard → node ─► NodeConnection ═► MEMDI DO
 *                  ▲  │                                            │
 *                  │  └─ RetryRules: may it be sent again? ◄── lost connection, silence
 *                  └──────────── outcome ◄──────────────────── push
 * </pre>
 *
 * <p>Messages, subscriptions and the commands that no shard runs use {@code RedisConnections}
 * instead. An embedded node uses that class too, without sockets.
 */
@NullMarked
package dev.memdi.client;

import org.jspecify.annotations.NullMarked;
