/** The requests to a shard's search index, its answers, their codec, and the merge over shards. */
@NullMarked
package dev.memdi.search.shard;

import org.jspecify.annotations.NullMarked;
