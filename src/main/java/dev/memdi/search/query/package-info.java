/** Parses Redis' query language into a tree that is checked against an index's definition. */
@NullMarked
package dev.memdi.search.query;

import org.jspecify.annotations.NullMarked;
