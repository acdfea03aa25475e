/** The feature levels of nodes and commands. Applications do not use this package. */
@Internal
@NullMarked
package dev.memdi.api.feature;

import dev.memdi.api.Internal;
import org.jspecify.annotations.NullMarked;
