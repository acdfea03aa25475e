/**
 * The data directory: files that can be written, synced and lost, and the names of the journal's
 * and the snapshot store's files. The real disk is {@link dev.memdi.durable.disk.FileDisk}. The
 * simulator has its own.
 */
@NullMarked
package dev.memdi.durable.disk;

import org.jspecify.annotations.NullMarked;
