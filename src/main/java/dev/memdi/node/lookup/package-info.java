/** Looks up the addresses of other nodes in a registry or in DNS, for {@code cluster.discovery}. */
@NullMarked
package dev.memdi.node.lookup;

import org.jspecify.annotations.NullMarked;
