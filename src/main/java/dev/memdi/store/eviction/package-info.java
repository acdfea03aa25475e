/** Chooses the keys that a shard's leader evicts. All replicas then remove them through the log. */
@NullMarked
package dev.memdi.store.eviction;

import org.jspecify.annotations.NullMarked;
