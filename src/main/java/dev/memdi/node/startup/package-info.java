/**
 * Prepares a node's start: builds Pekko's configuration, checks ports and users, and warms up the
 * JVM.
 */
@NullMarked
package dev.memdi.node.startup;

import org.jspecify.annotations.NullMarked;
