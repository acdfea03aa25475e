/**
 * A node provides these to its replicas: time, randomness, settings, shared budgets and a listener.
 */
@NullMarked
package dev.memdi.raft.environment;

import org.jspecify.annotations.NullMarked;
