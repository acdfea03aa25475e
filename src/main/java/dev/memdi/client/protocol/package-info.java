/**
 * The messages between Java clients and nodes, in the command {@code MEMDI} of the Redis protocol.
 * They are internal, and may change with {@link dev.memdi.client.protocol.ClusterMap#VERSION}.
 *
 * <pre>
 *   MEMDI HELLO version [keyspace]  → ClusterMap. An older version is refused.
 *   MEMDI DO bytes [bytes …]        → no reply. The bytes are joined, and hold one ClientMessage
 *                                     after the other.
 *   push: memdi [NodeAnswer …]      ← in any order. A push without answers comes last before the
 *                                     node stops: unanswered requests were not executed.
 * </pre>
 */
@NullMarked
package dev.memdi.client.protocol;

import org.jspecify.annotations.NullMarked;
