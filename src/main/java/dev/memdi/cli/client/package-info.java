/** The HTTP client through which commands reach a running cluster. */
@NullMarked
package dev.memdi.cli.client;

import org.jspecify.annotations.NullMarked;
