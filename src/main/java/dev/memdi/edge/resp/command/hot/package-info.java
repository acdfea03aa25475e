/** The commands that find the hot keys and the heavy clients of the cluster. */
@NullMarked
package dev.memdi.edge.resp.command.hot;

import org.jspecify.annotations.NullMarked;
