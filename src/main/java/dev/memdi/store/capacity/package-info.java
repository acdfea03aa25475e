/** Counts what nodes and keyspaces hold, and tells whether there is capacity for more. */
@NullMarked
package dev.memdi.store.capacity;

import org.jspecify.annotations.NullMarked;
