/**
 * Runs test classes in several JVMs at once, for {@code .ci/run}. {@link Suite} selects the classes
 * and reports the results. A {@link Run} has lanes that take the classes from a {@link ClassQueue},
 * and each lane gives them to a {@link WorkerJvm}, one at a time.
 */
@org.jspecify.annotations.NullMarked
package dev.memdi.testing.suite;
