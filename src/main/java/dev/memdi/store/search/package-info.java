/**
 * Derives a replica's search indexes from its table, outside the state machine.
 *
 * <p>On the store's thread, {@code IndexFeed} follows the definitions, and an {@code IndexHandle}
 * for each collects dirty keys and requests. It posts them with a view of the table, as an {@code
 * IndexUpdate}. Off the event loops, the {@code Indexer} brings its {@code DerivedIndex} up to that
 * view, and then answers the requests from it.
 */
@NullMarked
package dev.memdi.store.search;

import org.jspecify.annotations.NullMarked;
