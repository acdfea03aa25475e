/** Sends messages of any size to actors of other nodes. */
@NullMarked
package dev.memdi.cluster.transport;

import org.jspecify.annotations.NullMarked;
