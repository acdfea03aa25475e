/**
 * Writes a replica's Raft state to a {@link dev.memdi.durable.DurableLog}, and reads it back.
 *
 * <pre>
 *   write    StepResult ─► LogWriter ─► WriteAhead (batches, waiting effects) ─► DurableLog
 *   recover  DurableLog ─► DurableFold, SnapshotLoader ─► InitialState
 * </pre>
 */
@NullMarked
package dev.memdi.raft.storage;

import org.jspecify.annotations.NullMarked;
