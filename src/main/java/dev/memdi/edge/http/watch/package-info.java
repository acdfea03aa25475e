/** The HTTP route that streams changes as server-sent events. */
@NullMarked
package dev.memdi.edge.http.watch;

import org.jspecify.annotations.NullMarked;
