/** Discovery: finds a cluster through seeds, a registry or DNS, and joins or forms it. */
@NullMarked
package dev.memdi.cluster.discovery;

import org.jspecify.annotations.NullMarked;
