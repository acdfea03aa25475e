/** The shared parts of all protocols' watches: resume tokens, polling and permissions. */
@NullMarked
package dev.memdi.routing.watch;

import org.jspecify.annotations.NullMarked;
