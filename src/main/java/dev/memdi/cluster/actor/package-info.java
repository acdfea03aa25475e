/** What the actors of a node have in common. */
@NullMarked
package dev.memdi.cluster.actor;

import org.jspecify.annotations.NullMarked;
