/** The command {@code MEMDI}, which serves the Java client. */
@NullMarked
package dev.memdi.edge.resp.command.memdi;

import org.jspecify.annotations.NullMarked;
