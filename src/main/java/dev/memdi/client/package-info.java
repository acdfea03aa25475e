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
 */
@NullMarked
package dev.memdi.client;

import org.jspecify.annotations.NullMarked;
