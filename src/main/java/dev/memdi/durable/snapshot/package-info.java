/**
 * The embedded snapshot store, {@code memdi-snapshot-store}, which keeps each snapshot in a file of
 * its own. For other stores, {@link dev.memdi.durable.snapshot.ChunkedSerializer} writes a snapshot
 * in one piece.
 */
@NullMarked
package dev.memdi.durable.snapshot;

import org.jspecify.annotations.NullMarked;
