/** Small functions that the JDK lacks, and that several layers need. */
@Internal
@NullMarked
package dev.memdi.api.jdk;

import dev.memdi.api.Internal;
import org.jspecify.annotations.NullMarked;
