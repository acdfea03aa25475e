/** Rebuilds a lost catalog from the cached ones, as a new generation. */
@NullMarked
package dev.memdi.catalog.rebuild;

import org.jspecify.annotations.NullMarked;
