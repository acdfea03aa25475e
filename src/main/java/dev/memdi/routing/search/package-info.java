/**
 * Sends searches to all shards and merges their answers, and changes the definitions of indexes.
 */
@NullMarked
package dev.memdi.routing.search;

import org.jspecify.annotations.NullMarked;
