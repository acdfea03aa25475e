/** Polls whether the node can serve, for the log, the metrics and {@code Memdi.whenReady}. */
@NullMarked
package dev.memdi.node.readiness;

import org.jspecify.annotations.NullMarked;
