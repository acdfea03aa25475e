/** The vocabulary of resharding. Applications do not use this package. */
@Internal
@NullMarked
package dev.memdi.api.resharding;

import dev.memdi.api.Internal;
import org.jspecify.annotations.NullMarked;
