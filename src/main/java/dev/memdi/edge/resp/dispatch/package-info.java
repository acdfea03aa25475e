/**
 * Finds the command of a request in the command table and checks it. Then it plans the command, or
 * queues it until {@code EXEC}.
 */
@NullMarked
package dev.memdi.edge.resp.dispatch;

import org.jspecify.annotations.NullMarked;
