/** The listening sockets, which accept clients in the same way for all protocols. */
@NullMarked
package dev.memdi.edge.listen;

import org.jspecify.annotations.NullMarked;
