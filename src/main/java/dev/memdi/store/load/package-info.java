/**
 * The rows that a resharding copies from an old shard into new ones.
 *
 * <pre>
 *   old shard                                           new shard
 *   TableFeed -> TableCopy -> LoadPage -> (its log) -> LoadApplier
 * </pre>
 */
@NullMarked
package dev.memdi.store.load;

import org.jspecify.annotations.NullMarked;
