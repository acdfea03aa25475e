/** Operators' commands as values. {@code NodeAdministration.execute} runs them. */
@Internal
@NullMarked
package dev.memdi.api.admin;

import dev.memdi.api.Internal;
import org.jspecify.annotations.NullMarked;
