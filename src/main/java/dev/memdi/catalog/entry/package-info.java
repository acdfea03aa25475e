/** The entries of the catalog as values and as bytes. */
@NullMarked
package dev.memdi.catalog.entry;

import org.jspecify.annotations.NullMarked;
