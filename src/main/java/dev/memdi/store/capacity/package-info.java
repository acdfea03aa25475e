/** Counts what nodes and keyspaces hold, and tells whether there is room for more. */
@NullMarked
package dev.memdi.store.capacity;

import org.jspecify.annotations.NullMarked;
