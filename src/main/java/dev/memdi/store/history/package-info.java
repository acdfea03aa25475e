/** The memory of a shard's history, in a form that makes no work for the garbage collector. */
@NullMarked
package dev.memdi.store.history;

import org.jspecify.annotations.NullMarked;
