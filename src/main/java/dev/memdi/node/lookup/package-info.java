/** The sources in which {@code cluster.discovery} finds other nodes: registries and DNS. */
@NullMarked
package dev.memdi.node.lookup;

import org.jspecify.annotations.NullMarked;
