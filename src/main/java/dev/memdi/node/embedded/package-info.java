/** Serves {@code KeyValues} from the node in the same JVM. */
@NullMarked
package dev.memdi.node.embedded;

import org.jspecify.annotations.NullMarked;
