/**
 * A node's one account for its heap. {@code docs/internals/memory.md} explains it.
 *
 * <ul>
 *   <li>{@link dev.memdi.memory.MemoryRules} decides how much each {@link dev.memdi.memory.Use} may
 *       hold.
 *   <li>{@link dev.memdi.memory.MemoryAccount} has a {@link dev.memdi.memory.ChildAccount} for each
 *       use.
 *   <li>A {@link dev.memdi.memory.Reservation} pays a child for one thing.
 *   <li>A {@link dev.memdi.memory.ConnectionAccount} holds those of one connection, and its {@link
 *       dev.memdi.memory.Intake} pauses the input. {@link dev.memdi.memory.ConnectionAccounts}
 *       closes clients.
 *   <li>{@link dev.memdi.memory.HeapGuard} is the last guard, on the real heap.
 * </ul>
 */
@NullMarked
package dev.memdi.memory;

import org.jspecify.annotations.NullMarked;
