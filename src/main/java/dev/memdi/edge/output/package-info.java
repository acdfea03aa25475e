/** The output of client connections, which all protocols pace and count in the same way. */
@NullMarked
package dev.memdi.edge.output;

import org.jspecify.annotations.NullMarked;
