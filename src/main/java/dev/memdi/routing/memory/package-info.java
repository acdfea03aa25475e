/**
 * Bounds the heap that a node's clients take with their requests. {@link
 * dev.memdi.routing.ClientMemory} holds one of each class, and bounds replies itself.
 *
 * <ul>
 *   <li>{@link dev.memdi.routing.memory.InputBudget}: requests, from their first byte.
 *   <li>{@link dev.memdi.routing.memory.WriteBudget}: large writes in flight, with their copies.
 *   <li>{@link dev.memdi.routing.memory.StateBudget}: what connections retain between requests.
 *   <li>{@link dev.memdi.routing.memory.HeapGuard}: the last guard, on the real heap.
 * </ul>
 */
@NullMarked
package dev.memdi.routing.memory;

import org.jspecify.annotations.NullMarked;
