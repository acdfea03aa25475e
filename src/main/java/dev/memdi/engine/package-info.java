/**
 * The interface of a storage engine: an ordered store of bytes that holds more data than the heap.
 * It imports only the JDK.
 *
 * <p>An engine needs no transactions and no log of its own. memdi writes to it only what is already
 * on disk in a snapshot, and replays those writes after a crash.
 */
@NullMarked
package dev.memdi.engine;

import org.jspecify.annotations.NullMarked;
