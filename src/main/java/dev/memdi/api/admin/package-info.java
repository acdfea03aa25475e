/** Operators' commands as values. {@code NodeAdministration.execute} runs them. */
@NullMarked
package dev.memdi.api.admin;

import org.jspecify.annotations.NullMarked;
