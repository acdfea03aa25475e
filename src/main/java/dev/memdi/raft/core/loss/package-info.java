/** Finds writes that were acknowledged with {@code ack=leader} and then lost. */
@NullMarked
package dev.memdi.raft.core.loss;

import org.jspecify.annotations.NullMarked;
