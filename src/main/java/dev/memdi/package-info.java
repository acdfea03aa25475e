/**
 * memdi: a distributed in-memory key-value store on Apache Pekko.
 *
 * <p>This package has the public Java API and the {@code memdi} command, and nothing else. It is
 * the composition root: only this package may depend on all others.
 */
@NullMarked
package dev.memdi;

import org.jspecify.annotations.NullMarked;
