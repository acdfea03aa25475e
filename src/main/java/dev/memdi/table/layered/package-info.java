/**
 * Tables that hold more than the heap: a tree of recent changes, the <i>delta</i>, above a store of
 * a storage engine.
 *
 * <pre>
 *   LayeredTable     the keys, elements and deadlines of a shard
 *    `- LayeredStore a delta above an engine's store
 *        |- LayeredTree    the rows of one RowKind; reads look at the delta first
 *        |- Delta          the delta at one moment: a snapshot saves it, then it is flushed
 *        `- ReplicaStores  opens and deletes the stores of a replica
 * </pre>
 *
 * <p><b>Invariant:</b> the store, overlaid with the delta of the newest snapshot on disk, is the
 * state at that snapshot's index. So a delta is flushed only after its snapshot is saved, and
 * leaves the heap only after the flush. Each such rule is a method of {@link
 * dev.memdi.table.layered.FlushRules}.
 *
 * <p>Reads and writes may wait for the disk, so none of this may run on an event loop.
 */
@NullMarked
package dev.memdi.table.layered;

import org.jspecify.annotations.NullMarked;
