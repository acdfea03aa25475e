/** Finds and plans the command of a request, and keeps each client's state. */
@NullMarked
package dev.memdi.edge.resp.dispatch;

import org.jspecify.annotations.NullMarked;
