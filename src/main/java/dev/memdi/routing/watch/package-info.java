/** What the watches of all protocols share: resume tokens, polling the shards, and rights. */
@NullMarked
package dev.memdi.routing.watch;

import org.jspecify.annotations.NullMarked;
