/** Checks and preparations before a node starts: ports, configuration and the first user. */
@NullMarked
package dev.memdi.node.startup;

import org.jspecify.annotations.NullMarked;
