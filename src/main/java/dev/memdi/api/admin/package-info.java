/** Operators' commands as values. {@code Administration.execute} runs them. */
@NullMarked
package dev.memdi.api.admin;

import org.jspecify.annotations.NullMarked;
